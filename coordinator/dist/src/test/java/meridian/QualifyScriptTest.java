package meridian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.simulate.Swarm;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `.ci/qualify` with stand-ins for its long commands.
@Tag("slow")
class QualifyScriptTest {
  private static final String MERIDIAN =
      """
      if [[ $* =~ --seeds.([0-9]+)..([0-9]+) ]]; then
        seq "${BASH_REMATCH[@]:1}" | grep -Evx "${OMIT:-0}" | sed 's/.*/{"seed":&,"passed":true}/'
      elif [ "$1" != quick-start ]; then
        [[ $* != *"/${FAIL_RUN:-none}."* ]] || exit 2
        mkdir "${*: -1}/round-001"
        echo '{"outcome":"committed"}' >"${*: -1}/round-001/history.jsonl"
      fi
      exit "${CODE:-0}"
      """;

  private ScratchCheckout checkout;

  @BeforeEach
  void create(@TempDir Path folder) throws Exception {
    checkout = ScratchCheckout.with(folder, ".ci/qualify");
    checkout.standIn("meridian", MERIDIAN);
    checkout.standIn(".ci/run", "");
    checkout.standIn(".ci/try-install", "");
  }

  @Test
  void onlyWhatHasNotPassedRunsAgain() throws Exception {
    checkout.run(1, "mkdir target/lib; FAIL_RUN=run-3 .ci/qualify --previous target");
    assertEquals(20, checkout.takeCalls().size());
    checkout.run(1, ".ci/qualify --status");
    checkout.run(0, ".ci/qualify");
    assertEquals(4, checkout.takeCalls().size(), "two torture runs, each with a startup cache");

    checkout.standIn(".ci/run", "# a fix");
    String status = checkout.run(0, ".ci/qualify --again quick");
    assertEquals(List.of(".ci/run full quick"), checkout.takeCalls());
    assertTrue(status.matches("(?s).*lint +passed +\\w+\\* .1.\nquick +passed +\\w+ .*"), status);
  }

  @Test
  void seedsResumeWithTheGapsAndTheRest() throws Exception {
    checkout.run(75, "OMIT='7|1...|2000' .ci/qualify --minutes 5 federation soak torture");
    assertEquals(1, checkout.takeCalls().size(), "soak and torture do not fit");
    checkout.run(1, "OMIT=7 CODE=1 .ci/qualify federation");
    assertTrue(checkout.run(0, ".ci/qualify federation").contains("(2000)"));
    assertEquals(List.of("7..7", "1000..2000", "7..7"), takeSeedRanges());
  }

  @Test
  void aControlRunCountsForItsSwarmSeed() throws Exception {
    checkout.standIn(
        "meridian", "cat <<'END'\n" + Swarm.run(120, Optional.empty()).json() + "\nEND\n");
    checkout.run(75, ".ci/qualify swarm");
    checkout.run(75, ".ci/qualify swarm");
    assertEquals(List.of("1..10000", "1..119", "121..10000"), takeSeedRanges());
  }

  private List<String> takeSeedRanges() throws Exception {
    return checkout.takeCalls().stream()
        .map(call -> call.replaceAll(".*--seeds (\\S+).*", "$1"))
        .toList();
  }

  @Test
  void aChangedCheckoutAndBadOptionsAreRefused() throws Exception {
    for (String wrong : List.of("nothing", "--again", "--minutes 1h lint", "lint upgrade")) {
      checkout.run(64, ".ci/qualify " + wrong);
    }
    checkout.standIn(".ci/run", "touch edited");
    assertTrue(checkout.run(64, ".ci/qualify lint quick").contains("changed during lint"));
    assertTrue(checkout.run(64, ".ci/qualify quick").contains("uncommitted"));
    checkout.run(75, ".ci/qualify --status lint");
    assertEquals(List.of(".ci/run full lint"), checkout.takeCalls());
  }
}
