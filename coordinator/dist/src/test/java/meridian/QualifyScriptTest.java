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
      out=${*: -1}
      if [[ $* =~ --seeds.([0-9]+)..([0-9]+) ]]; then
        seq "${BASH_REMATCH[@]:1}" | grep -Evx "${OMIT:-0}" |
          sed 's/.*/{"seed":&,"passed":true,"counts":{"often":1}}/'
      elif [[ $* = *--coverage-points* ]]; then
        echo "${POINT:-often}"
      elif [ "$1" = soak ]; then
        echo '{"commits":36000}' >"$out/report.json"
      elif [ "$1" = torture ]; then
        [[ $* != *"${FAILING:-none}"* ]] || exit 2
        yes '{"outcome":"committed"}' | head -n "${COMMITS:-99000}" >"$out/history.jsonl"
      fi
      exit "${CODE:-0}"
      """;
  private static final String COMMIT =
      "git add -A && git -c user.name=a -c user.email=a@example.com commit -qm change";

  private ScratchCheckout checkout;

  @BeforeEach
  void create(@TempDir Path folder) throws Exception {
    checkout = ScratchCheckout.with(folder, ".ci/qualify .ci/runner");
    checkout.standIn("meridian", MERIDIAN);
    checkout.standIn(".ci/run", "");
    checkout.standIn(".ci/try-install", "");
  }

  @Test
  void anotherCloneContinuesWithWhatHasNotPassed() throws Exception {
    checkout.run(1, "mkdir target/lib; FAILING=--network .ci/qualify --previous target");
    assertEquals(23, checkout.takeCalls().size());
    checkout.run(0, "mkdir docs && touch docs/page.md README.md && " + COMMIT);
    checkout.run(0, "git clone -q . target/other && mkdir target/other/target");
    var other = new ScratchCheckout(checkout.root().resolve("target/other"));

    other.run(1, ".ci/qualify --status");
    String status = other.run(0, ".ci/qualify");

    assertEquals(2, other.takeCalls().size(), "the last torture run, with a startup cache");
    assertTrue(status.contains("torture: FAILED on"), status);
  }

  @Test
  void passesCarryOverToAnotherCommitOnlyAfterAFix() throws Exception {
    checkout.run(1, "OMIT='.*7' CODE=1 .ci/qualify lint push federation");
    checkout.standIn(".ci/run", "# a fix");
    checkout.takeCalls();

    assertTrue(checkout.run(64, ".ci/qualify lint").contains("--after-fix"));
    checkout.run(75, ".ci/qualify --status lint");
    String status = checkout.run(0, ".ci/qualify --after-fix lint push federation");

    List<String> calls = checkout.takeCalls();
    assertEquals(".ci/run", calls.getFirst().strip());
    assertEquals(List.of(seeds(1, 300)), ranges(calls.subList(1, calls.size())));
    assertTrue(status.matches("(?s).*lint +passed +\\w+\\*\\n.*push +passed +\\w+\\n.*"), status);
    checkout.run(0, ".ci/qualify --start lint");
    assertEquals(List.of(".ci/run full lint"), checkout.takeCalls());
  }

  @Test
  void seedsResumeWithTheGapsAndTheRest() throws Exception {
    checkout.run(75, "OMIT='.*0007|.*02..|.*0300' .ci/qualify --minutes 5 federation soak torture");
    assertEquals(1, checkout.takeCalls().size(), "soak and torture do not fit");
    assertTrue(checkout.run(0, ".ci/qualify federation").contains("(300)"));
    assertEquals(List.of(seeds(7, 7), seeds(200, 300)), ranges(checkout.takeCalls()));
  }

  @Test
  void aControlRunCountsForItsSwarmSeed() throws Exception {
    String control = Swarm.run(120, Optional.empty()).json();
    checkout.standIn(
        "meridian",
        "[[ $* =~ --seeds.([0-9]+) ]] && seed=$((BASH_REMATCH[1] / 10000 * 500 + 6))\n"
            + "cat <<END\n%s\nEND\n"
                .formatted(control.replace("{\"seed\":6,", "{\"seed\":$seed,")));
    checkout.run(75, ".ci/qualify swarm");
    checkout.run(75, ".ci/qualify swarm");
    assertEquals(
        List.of(seeds(1, 1500), seeds(1, 119), seeds(121, 1500)), ranges(checkout.takeCalls()));
  }

  @Test
  void aRareCoveragePointOrAnIdleClusterFails() throws Exception {
    checkout.run(75, ".ci/qualify coverage");
    String status =
        checkout.run(
            1, "POINT=rare COMMITS=10560 .ci/qualify swarm leaderless federation coverage torture");
    assertTrue(status.contains("reached fewer than 20 times: rare"), status);
    assertTrue(status.contains("only 16 commits per second"), status);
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

  /// Returns a range among the seeds of the last commit.
  private String seeds(int first, int last) throws Exception {
    long base = 10_000 * Long.parseLong(checkout.run(0, "git rev-parse HEAD").substring(0, 5), 16);
    return (base + first) + ".." + (base + last);
  }

  private static List<String> ranges(List<String> calls) {
    return calls.stream().map(call -> call.replaceAll(".*--seeds (\\S+).*", "$1")).toList();
  }
}
