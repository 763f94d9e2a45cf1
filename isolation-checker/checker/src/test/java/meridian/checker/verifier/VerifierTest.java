package meridian.checker.verifier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import meridian.checker.Checker;
import meridian.checker.History;
import meridian.checker.HistoryBuilder;
import meridian.checker.certificate.Certificate;
import meridian.checker.format.Json;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;

/// Tests the false certificates that the verifier must reject. A verifier that accepted everything
/// would pass all other tests.
class VerifierTest {
  private static final String SKEW =
      "{'rule':'rw','from':0,'to':1,'read':1},{'rule':'rw','from':1,'to':0,'read':3}";

  /// Returns a history with write skew. Transaction 0 has operations 0 to 2, transaction 1 has 3 to
  /// 5, and transaction 2 has 6 and 7.
  private static History writeSkew() {
    return new HistoryBuilder()
        .begin("t1", 1, 0)
        .readAbsent("x")
        .readAbsent("y")
        .write("x", 1)
        .commit(9)
        .begin("t2", 2, 0)
        .readAbsent("x")
        .readAbsent("y")
        .write("y", 1)
        .commit(9)
        .begin("t3", 1, 10)
        .read("x", 1)
        .read("y", 1)
        .commit(19)
        .build();
  }

  private static String verdict(String level, boolean holds, String executions, String lines)
      throws JacksonException {
    return verdict(writeSkew(), level, holds, executions, refutation("", lines));
  }

  private static String refutation(String counts, String lines) {
    return "{'counts':[" + counts + "],'read':-1,'writers':{},'lines':[" + lines + "]}";
  }

  private static String verdict(
      History history, String level, boolean holds, String executions, String refutation)
      throws JacksonException {
    var certificate =
        "{'internalReads':true,'levels':{'"
            + level
            + "':{'holds':"
            + holds
            + ",'proof':0}},'executions':["
            + executions
            + "],'refutations':["
            + refutation
            + "]}";
    return Verifier.verify(history, certificate.replace('\'', '"'))
        .getOrDefault(level + (holds ? " holds" : " is violated"), "not there");
  }

  private static String executed(String level, String order, String snapshot)
      throws JacksonException {
    return verdict(
        level, true, "{'txns':" + order + ",'snapshot':" + snapshot + ",'writers':{}}", "");
  }

  private static String refuted(String level, String... lines) throws JacksonException {
    return verdict(level, false, "", String.join(",", lines));
  }

  private static String line(String not, int read, String cycle, String premises) {
    return "{'not':[%s],'read':%d,'cycle':[%s],'premises':[%s]}"
        .formatted(not, read, cycle, premises);
  }

  private static String cycle(String not, String edges) {
    return line(not, -1, edges, "");
  }

  private static String read(int operation) {
    return line("", operation, "", "");
  }

  private static String edge(String rule, int from, int to, int read) {
    return "{'rule':'%s','from':%d,'to':%d,'read':%d}".formatted(rule, from, to, read);
  }

  @Test
  void acceptsWhatTheCheckerSays() throws JacksonException {
    var certificate = Json.text(Certificate.of(Checker.check(writeSkew())));
    var verified = Verifier.verify(writeSkew(), certificate);
    assertEquals(11, verified.size());
    assertEquals(Set.of(""), Set.copyOf(verified.values()));
  }

  @Test
  void refusesAnExecutionThatFailsTheTest() throws JacksonException {
    assertEquals("", executed("snapshot", "[0,1,2]", "[0,0,2]"));
    assertNotEquals("", executed("serializable", "[0,1,2]", "[0,0,2]"));
    assertNotEquals("", executed("snapshot", "[0,1,2]", "[0,1,2]"));
    assertNotEquals("", executed("strong-snapshot", "[0,2,1]", "[0,0,0]"));
  }

  @Test
  void refusesAnExecutionThatLeavesACommittedTransactionOutOrTakesItTwice()
      throws JacksonException {
    assertNotEquals("", executed("snapshot", "[0,1]", "[0,0]"));
    assertNotEquals("", executed("snapshot", "[0,0,1,2]", "[0,0,0,2]"));
  }

  @Test
  void refusesACycleThatTheLevelAllows() throws JacksonException {
    assertEquals("", refuted("serializable", cycle("", SKEW)));
    for (var level :
        Set.of("strong-snapshot", "parallel-snapshot", "causal", "read-atomic", "read-committed")) {
      assertNotEquals("", refuted(level, cycle("", SKEW)), level);
    }
  }

  @Test
  void refusesEdgesThatTheHistoryDoesNotShow() throws JacksonException {
    var forward = edge("wr", 0, 2, 6);
    var back = edge("wr", 2, 0, 0);
    assertNotEquals("", refuted("read-committed", cycle("", forward + "," + back)));
    assertNotEquals("", refuted("read-committed", cycle("", forward)));
    assertNotEquals("", refuted("read-committed", cycle("", "")));
    var later = edge("session", 2, 0, -1);
    assertNotEquals("", refuted("strict-serializable", cycle("", forward + "," + later)));
    var time = edge("real-time", 2, 0, -1);
    assertNotEquals("", refuted("strict-serializable", cycle("", forward + "," + time)));
    var list = edge("list", 2, 0, 6);
    assertNotEquals("", refuted("strict-serializable", cycle("", forward + "," + list)));
  }

  @Test
  void refusesAnOrderThatIsNeitherAssumedNorShown() throws JacksonException {
    var assumed = edge("ww", 0, 1, -1);
    var back = edge("rw", 1, 0, 3);
    assertNotEquals("", refuted("serializable", cycle("[0,1]", assumed + "," + back)));
  }

  @Test
  void refusesAProofThatLeavesSomethingOpen() throws JacksonException {
    assertNotEquals("", refuted("serializable", cycle("[0,1]", SKEW)));
    var step = line("", -1, "", "0");
    assertNotEquals("", refuted("serializable", cycle("[0,1]", SKEW), step));
    var both = line("", -1, "", "0,1");
    assertEquals("", refuted("serializable", cycle("[0,1]", SKEW), cycle("[1,0]", SKEW), both));
    assertNotEquals("", refuted("serializable", line("", -1, "", "")));
    assertNotEquals("", refuted("serializable"));
  }

  @Test
  void refusesAReadThatHasAnExplanation() throws JacksonException {
    assertNotEquals("", refuted("read-committed", read(6)));
  }

  /// A case analysis over writers is complete only for a register read, and must refute every case.
  @Test
  void refusesCasesThatAreNotAll() throws JacksonException {
    var history =
        new HistoryBuilder()
            .begin("t1", 1, 0)
            .write("x", 1)
            .commit(9)
            .begin("t2", 2, 0)
            .write("x", 1)
            .commit(9)
            .begin("t3", 1, 10)
            .read("x", 1)
            .readList("l")
            .write("y", 1)
            .read("y", 1)
            .commit(19)
            .build();
    for (var writers : List.of("", "'0':" + refutation("", read(2)))) {
      for (int read : new int[] {0, 2, 3, 4, 5}) {
        var cases = "{'counts':[],'read':" + read + ",'writers':{" + writers + "},'lines':[]}";
        assertNotEquals("", verdict(history, "serializable", false, "", cases));
      }
    }
  }

  @Test
  void refusesToCountWhoNeverCommitted() throws JacksonException {
    var history =
        new HistoryBuilder()
            .begin("t1", 1, 0)
            .write("x", 1)
            .read("x", 9)
            .unknown()
            .begin("t2", 2, 0)
            .read("x", 2)
            .commit(9)
            .begin("t3", 2, 0)
            .write("x", 1)
            .read("x", 1)
            .unknown()
            .build();
    var bad = refutation("", read(1));
    assertNotEquals("", verdict(history, "read-committed", false, "", bad));
    var byAnother = refutation("2", read(1));
    assertNotEquals("", verdict(history, "read-committed", false, "", byAnother));
    var byOwnWrite = refutation("4", read(1));
    assertNotEquals("", verdict(history, "read-committed", false, "", byOwnWrite));
    assertEquals("", verdict(history, "read-committed", false, "", refutation("", read(2))));
  }

  /// The verifier must stay small enough to audit. The count excludes blank lines, comments,
  /// imports and lines with only closing brackets.
  @Test
  void isShort() throws IOException {
    var folder = Path.of("src/main/java/meridian/checker/verifier");
    long lines = 0;
    try (var files = Files.list(folder)) {
      for (var file : files.toList()) {
        lines +=
            Files.readAllLines(file).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("//"))
                .filter(line -> !line.startsWith("import") && !line.startsWith("package"))
                .filter(line -> !line.matches("[\\])}]+;?"))
                .count();
      }
    }
    assertTrue(lines <= 450, lines + " lines");
  }
}
