package meridian.checker.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.checker.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

@Isolated("replaces standard input")
class CheckCommandTest {
  @TempDir private Path folder = Path.of("");

  private final StringWriter out = new StringWriter();
  private String skew = "";

  @BeforeEach
  void writeAHistoryWithWriteSkew() throws IOException {
    skew =
        write(
            "skew",
            """
            {:type :invoke, :process 0, :f :txn, :value [[:r :x nil] [:append :y 1]]}
            {:type :invoke, :process 1, :f :txn, :value [[:r :y nil] [:append :x 1]]}
            {:type :ok, :process 0, :f :txn, :value [[:r :x []] [:append :y 1]]}
            {:type :ok, :process 1, :f :txn, :value [[:r :y []] [:append :x 1]]}
            """);
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text).toString();
  }

  private int check(String... arguments) {
    return run(new CheckCommand(), arguments);
  }

  private int run(Object command, String... arguments) {
    return new CommandLine(command)
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(out))
        .execute(arguments);
  }

  @Test
  void exitCodesTellWhatIsTheMatter() throws IOException {
    assertEquals(0, check("--level", "snapshot", skew));
    assertEquals(1, check("--level", "serializable", skew));
    assertEquals(1, check(skew));
    assertEquals(0, check("--expect", "si", skew));
    assertEquals(3, check(write("bad", "what is this")));
    assertEquals(3, check(folder.resolve("missing").toString()));
    assertTrue(out.toString().contains("missing: no such file"), out.toString());
    assertEquals(64, check("--level", "nonsense", skew));
    assertEquals(64, check());
  }

  @Test
  void registerHistoriesMustBeLinearizableByDefault() throws IOException {
    var stale =
        write(
            "stale",
            """
            {:type :invoke, :process 0, :f :write, :value 1}
            {:type :ok, :process 0, :f :write, :value 1}
            {:type :invoke, :process 1, :f :read, :value nil}
            {:type :ok, :process 1, :f :read, :value nil}
            """);
    assertEquals(1, check(stale));
    assertEquals(0, check("--expect", "serializable", stale));
  }

  @Test
  void jsonNamesAllElevenLevels() throws IOException {
    check("--format", "json", skew);
    var json = new JsonMapper().readTree(out.toString());
    var levels = json.required("levels");
    assertEquals(
        Level.weakestFirst().stream().map(Level::label).toList(),
        levels.propertyStream().map(Map.Entry::getKey).toList());
    assertEquals("violated", levels.required("serializable").stringValue());
    assertEquals("[\"strong-snapshot\"]", json.required("strongest").toString());
  }

  @Test
  void tellsWhetherEachTransactionGotWhatItAskedFor() throws IOException {
    var text =
        """
        {"session":1,"outcome":"committed","level":"LEVEL","ops":[["read","x",null],["read","y",null],["write","x",1]]}
        {"session":2,"outcome":"committed","level":"serializable","ops":[["read","x",null],["read","y",null],["write","y",1]]}
        """;
    var got = write("got", text.replace("LEVEL", "snapshot-isolation"));
    var denied = write("denied", text.replace("LEVEL", "serializable"));
    assertEquals(0, check("--expect", "asked", "--format", "json", got));
    var json = new JsonMapper().readTree(out.toString());
    assertEquals("holds", json.required("asked").stringValue());
    assertEquals(1, check("--level", "asked", denied));
    assertTrue(out.toString().contains("what each transaction asked for was not given"));
    assertTrue(out.toString().contains("    T1 (session 2, line 2): read(x)"), out.toString());
    assertEquals(2, check("--expect", "asked", skew));
    assertEquals(3, check(write("none", text.replace("LEVEL", "highest"))));
    assertTrue(out.toString().contains("expected one of the levels"), out.toString());
    assertTrue(out.toString().contains("none: line 1, column "), out.toString());
    var certificate = folder.resolve("certificate").toString();
    check("--certificate", certificate, denied);
    assertEquals(0, run(new VerifyCertificateCommand(), denied, certificate));
    assertTrue(out.toString().contains("asked is violated: proved"), out.toString());
  }

  /// A transaction's number alone does not let a user find it in the history file.
  @Test
  void reportsShowTheTransactionsAndWhereTheyAre() throws IOException {
    var stale =
        write(
            "stale",
            """
            {"session":"a","invoke":10,"complete":20,"outcome":"committed","ops":[["write","x",1]]}

            {"session":"b","invoke":30,"complete":40,"outcome":"committed","ops":[["read","x",null]]}
            """);
    var page = folder.resolve("page.html");
    assertEquals(1, check("--expect", "strict-serializable", "--report", page.toString(), stale));
    var shown = "T1 (session b, line 3, from 30 to 40): read(x) = nothing";
    assertTrue(out.toString().contains(shown), out.toString());
    assertTrue(out.toString().contains("    1  stale read (G-single-realtime)"), out.toString());
    assertTrue(Files.readString(page).contains(shown));
    out.getBuffer().setLength(0);
    check("--format", "json", stale);
    var json = new JsonMapper().readTree(out.toString());
    assertEquals("stale read (G-single-realtime)", json.at("/anomalies/0/name").stringValue());
    assertEquals(1, json.at("/anomalies/0/count").intValue());
    var lines = json.at("/anomalies/0/transactions").findValuesAsString("line");
    assertEquals(List.of("1", "3"), lines.stream().sorted().toList());
    var evidence = json.at("/evidence/strict-serializable/transactions");
    assertEquals(2, evidence.size(), evidence.toString());
  }

  @Test
  void itsCertificatesAreVerified() {
    var certificate = folder.resolve("certificate").toString();
    check("--certificate", certificate, skew);
    assertEquals(0, run(new VerifyCertificateCommand(), skew, certificate));
    assertTrue(out.toString().contains("\nsnapshot holds: proved"), out.toString());
    assertTrue(out.toString().contains("\nserializable is violated: proved"), out.toString());
  }

  /// A workload that commits nothing violates no level, but must not be reported as a pass.
  @Test
  void nothingIsSaidOfAHistoryInWhichNothingCommitted() throws IOException {
    var failed = write("failed", "{:type :fail, :process 0, :f :txn, :value [[:append :x 1]]}");
    assertEquals(2, check(failed));
    assertTrue(out.toString().contains("unknown: no transaction committed"), out.toString());
    assertEquals(2, check("--level", "read-committed", "--format", "json", failed));
    assertTrue(out.toString().contains("\"committed\":0"), out.toString());
  }

  @Test
  void whatRealTimeAHistoryHasIsSaid() throws IOException {
    assertEquals(0, check(write("untimed", "w(1,1,0,0)\nr(1,1,1,1)\n")));
    assertTrue(out.toString().contains("judged by sessions alone"), out.toString());
    assertTrue(out.toString().contains("holds (by sessions alone: no times)"), out.toString());
    out.getBuffer().setLength(0);
    check(skew);
    assertFalse(out.toString().contains("real time:"), out.toString());
  }

  /// A stronger level that was not checked may hold too.
  @Test
  void theStrongestLevelIsToldOnlyIfAllWereDecided() throws IOException {
    var backwards = write("backwards", "r(1,1,0,0)\nw(1,1,1,1)\n");
    assertEquals(0, check("--level", "read-committed", backwards));
    assertFalse(out.toString().contains("strongest"), out.toString());
    check(skew);
    assertTrue(out.toString().contains("strongest that holds: strong-snapshot"), out.toString());
  }

  @Test
  void aCertificateOfAnotherHistoryIsRefuted() throws IOException {
    var certificate = folder.resolve("certificate").toString();
    check("--certificate", certificate, skew);
    var other = write("other", "[{:type :ok, :process 0, :f :txn, :value [[:append :x 1]]}]");
    assertEquals(1, run(new VerifyCertificateCommand(), other, certificate));
  }

  @Test
  void whatIsNoCertificateIsBadInput() throws IOException {
    for (var text : List.of("x", "{}", "null", "{\"levels\":", "{\"x\":" + "[".repeat(600))) {
      assertEquals(3, run(new VerifyCertificateCommand(), skew, write("no-certificate", text)));
      assertTrue(out.toString().contains("invalid certificate: "), out.toString());
    }
    var unknown = write("unknown", "{\"levels\":{},\"x\":1}");
    assertEquals(3, run(new VerifyCertificateCommand(), skew, unknown));
    assertTrue(out.toString().contains(unknown + ": invalid certificate: "), out.toString());
    var missing = folder.resolve("missing").toString();
    assertEquals(3, run(new VerifyCertificateCommand(), skew, missing));
    assertTrue(out.toString().contains("missing: no such file"), out.toString());
  }

  @Test
  void progressIsToldOnlyIfAskedFor() {
    check("--level", "snapshot", skew);
    assertFalse(out.toString().contains("deciding"), out.toString());
    check("--level", "serializable", "--progress", skew);
    assertTrue(out.toString().contains("reading " + skew), out.toString());
    assertTrue(out.toString().contains("deciding serializable"), out.toString());
  }

  @Test
  void theSecondOpinionAgrees() {
    assertEquals(0, check("--expect", "snapshot", "--second-opinion", skew));
    assertTrue(out.toString().contains("second opinion: agrees"), out.toString());
  }

  /// Judging by values alone, the read may have seen either write, or the initial state.
  @Test
  void noSecondOpinionIsAskedForWhereValuesDoNotTellWhoWroteThem() throws IOException {
    for (var history :
        List.of("w(1,1,0,0)\nr(1,1,0,1)\nw(1,1,0,2)", "w(1,0,0,0)\nr(1,0,0,1)\nw(1,2,0,2)")) {
      assertEquals(0, check("--second-opinion", write("values", history)), out::toString);
      assertTrue(out.toString().contains("second opinion: none"), out.toString());
      out.getBuffer().setLength(0);
    }
  }

  @Test
  void whatCannotBeWrittenIsNoViolation() {
    var nowhere = folder.resolve("missing").resolve("file").toString();
    assertEquals(74, check("--report", nowhere, skew));
    assertEquals(74, check("--certificate", nowhere, skew));
    assertEquals(74, check("--report", folder.toString(), skew));
    assertTrue(out.toString().contains("no such directory"), out.toString());
    assertFalse(out.toString().contains("violated"), "checked before it was known");
  }

  @Test
  void outputToAFullDeviceIsNoViolation() {
    var certificate = folder.resolve("certificate").toString();
    check("--certificate", certificate, skew);
    for (var command :
        List.of(
            new CommandLine(new CheckCommand()).setOut(new PrintWriter(new FullDevice())),
            new CommandLine(new VerifyCertificateCommand())
                .setOut(new PrintWriter(new FullDevice())))) {
      command.setErr(new PrintWriter(out));
      boolean verifies = command.getCommand() instanceof VerifyCertificateCommand;
      assertEquals(74, verifies ? command.execute(skew, certificate) : command.execute(skew));
      assertTrue(out.toString().contains("the output could not be written"), out.toString());
      out.getBuffer().setLength(0);
    }
  }

  private static final class FullDevice extends Writer {
    @Override
    public void write(char[] text, int from, int length) throws IOException {
      throw new IOException("No space left on device");
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  @Test
  void theReportIsOnePageThatNeedsNothingElse() throws IOException {
    var page = folder.resolve("page.html");
    check("--report", page.toString(), skew);
    var html = Files.readString(page);
    assertTrue(html.contains("write skew (G2-item)"), html);
    assertTrue(!html.contains("http") && !html.contains("src="), html);
  }

  @Test
  void severalHistoriesShareOneReport() throws IOException {
    var page = folder.resolve("page.html").toString();
    var fine = write("fine", "[{:type :ok, :process 0, :f :txn, :value [[:append :x 1]]}]");
    assertEquals(1, check("--report", page, skew, fine));
    var html = Files.readString(Path.of(page));
    assertTrue(html.contains("write skew (G2-item)"), html);
    assertTrue(html.contains("<td>strict-serializable</td>"), html);
    assertEquals(64, check("--certificate", page, skew, fine));
  }

  @Test
  void aHistoryMayComeThroughAPipe() throws IOException {
    var before = System.in;
    try (var in = Files.newInputStream(Path.of(skew))) {
      System.setIn(in);
      assertEquals(0, check("--expect", "snapshot", "-"), out::toString);
    } finally {
      System.setIn(before);
    }
  }

  @Test
  void whatAVerdictLacksIsSaid() throws IOException {
    check("--level", "asked", skew);
    assertTrue(
        out.toString().contains("no transaction specifies an isolation level"), out.toString());
    assertEquals(64, check("--level", "REPEATABLE READ", skew));
    assertTrue(out.toString().contains("PostgreSQL's is snapshot"), out.toString());
    out.getBuffer().setLength(0);
    var halves = "w(1,1,1,1)\nw(2,1,1,1)\nw(1,2,2,2)\nw(2,2,2,2)\nr(1,1,3,3)\nr(2,2,3,3)";
    check("--level", "serializable", "--format", "json", write("halves", halves));
    var json = new JsonMapper().readTree(out.toString());
    assertEquals("unknown", json.at("/levels/read-atomic").stringValue());
    assertEquals("not asked for", json.at("/evidence/read-atomic/text").stringValue());
  }

  @Test
  void theSelfTestFindsEveryAnomaly() {
    assertEquals(0, check("--self-test"), out::toString);
  }

  @Test
  void generatedHistoriesAreWhatTheyAreSaidToBe() throws IOException {
    for (var expected :
        Map.of(
                "list-append", "strict-serializable",
                "list-append-si", "strong-snapshot",
                "registers", "strict-serializable",
                "registers-si", "strong-snapshot",
                "shuffled", "strict-serializable",
                "shuffled-si", "session-snapshot",
                "shuffled-psi", "parallel-snapshot",
                "shuffled-lost", "causal")
            .entrySet()) {
      out.getBuffer().setLength(0);
      check("--generate", expected.getKey(), "--txns", "300", "--keys", "60");
      var file = write(expected.getKey(), out.toString());
      assertEquals(0, check("--expect", expected.getValue(), file), expected.getKey());
    }
  }

  @Test
  void expectAlsoAppliesWithLevel() {
    assertEquals(1, check("--level", "snapshot", "--expect", "serializable", skew));
    assertEquals(0, check("--level", "read-committed", "--expect", "snapshot", skew));
    assertEquals(64, check("--level", "snapshot", "--expect", "nonsense", skew));
  }

  @Test
  void aCertificateThatIgnoresOwnWritesSaysSo() throws IOException {
    var history =
        write(
            "own",
            "{\"session\":1,\"outcome\":\"committed\",\"ops\":[[\"write\",\"a\",1],[\"scan\",\"a\",null,[]]]}");
    var proof = folder.resolve("proof").toString();
    assertEquals(0, check("--no-internal-reads", "--certificate", proof, history));
    assertEquals(0, run(new VerifyCertificateCommand(), history, proof));
    assertTrue(out.toString().contains("holds: proved, with --no-internal-reads"), out.toString());
  }

  @Test
  void anInitialValueIsRefusedOnlyIfAScanOmitsAnInitialRow() throws IOException {
    String scans =
        """
    {"session":1,"outcome":"committed","ops":[["scan","a","z",[["a",0],["c",0]]]]}
    {"session":2,"outcome":"committed","ops":[["scan","b","END",[]]]}
    """;
    assertEquals(
        0,
        check(
            "--level",
            "serializable",
            "--initial",
            "0",
            write("between", scans.replace("END", "c"))),
        out::toString);
    assertEquals(3, check("--initial", "0", write("omitted", scans.replace("END", "d"))));
    assertTrue(out.toString().contains("record the initial rows"), out::toString);
  }
}
