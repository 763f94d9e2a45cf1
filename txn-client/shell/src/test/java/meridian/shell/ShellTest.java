package meridian.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ShellTest {
  private final InMemoryTransport transport = InMemoryTransport.ofTwoRegions();
  private final Database database =
      Meridian.connect(transport, Options.defaults().withTimeout(Duration.ofMillis(400)));
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private Shell shell = shell(Format.TABLE, ClusterCommands.NONE);

  @AfterEach
  void close() {
    shell.close();
    database.close();
  }

  @Test
  void everyFormatPrintsItsRecordedOutput() throws IOException {
    shell.run(
        "put a ' x,\"y\"\\n'; put b '=1'; put c ''; put d 0x00ff; put 表 " + "w".repeat(70),
        "",
        false);
    out.getBuffer().setLength(0);
    for (Format format : Format.values()) {
      shell.close();
      shell = shell(format, ClusterCommands.NONE);
      for (String command :
          List.of("scan a", "scan 0xff", "get b", "get none", "put e 1", "bogus")) {
        shell.run(command, "line 1: ", false);
      }
    }
    RecordedOutput.assertEquals("key-value.txt", out + "errors:\n" + err);
  }

  @Test
  void countsListsAndEstimates() {
    assertPrints("ok", "batch put a/1 x, put a/b/1 x, put a/b/2 x, put z x");
    assertPrints("3", "count prefix a/");
    assertPrints("2", "count limit 2");
    assertPrints("18", "estimate z");
    assertPrints("5", "begin; increment n 2; increment n 3; count");
    assertPrints("5", "commit; get n");
    shell.run("\\format csv", "", false);
    out.getBuffer().setLength(0);
    shell.run("list a/ reverse; keys a/b limit 1; estimate prefix a/b/ parts 2", "", false);
    assertEquals(
        List.of("key", "a/b/", "a/1", "key", "a/b/1", "split point", "a/b/2"),
        out.toString().lines().toList());
  }

  @Test
  void writesAndReads() {
    assertPrints("ok", "put a 1");
    assertPrints("1", "get a");
    assertPrints("(no value)", "get b");
    assertPrints("6", "add a 5");
    assertPrints("set", "cas b nil x");
    assertPrints("not set: it holds x", "cas b nil y");
    assertPrints("ok", "batch put c 1, add a 1, delete b");
    assertPrints("7", "get a nearest");
    assertPrints("0xff00", "put raw 0xff00; get raw");
    assertPrints("\"0xff00\"", "put raw '0xff00'; get raw");
    assertPrints("set", "cas c 1 nil");
    assertPrints("(no value)", "get c");
  }

  @Test
  void aScriptThatIsStoppedDuringAWritePrintsItsTokenAndRunsNoMore() throws Exception {
    CountDownLatch sent = new CountDownLatch(1);
    for (int endpoint = 0; endpoint < transport.endpoints(); endpoint++) {
      transport.lose(
          endpoint,
          request -> false,
          reply -> {
            if (reply instanceof ClientMessage.Ended) {
              sent.countDown();
              return true;
            }
            return false;
          });
    }
    var errors = new PrintWriter(err);
    shell =
        new Shell(
            database.withTimeout(Duration.ofSeconds(50)),
            ClusterCommands.NONE,
            Format.TABLE,
            new AnsiStyle(false),
            new PrintWriter(out),
            errors,
            errors);
    Thread script = Thread.ofPlatform().start(() -> shell.run("put a 1; put b 2", "", true));
    sent.await();
    shell.stop(Duration.ofSeconds(20));
    assertTrue(err.toString().contains("outcome "), err::toString);
    script.join();
    assertEquals(Optional.empty(), transport.withStore(store -> store.value(Key.utf8("b"))));
  }

  @Test
  void takesAndShowsKeysOfTuples() {
    Key key = Key.tuple("order", "gala \"1\"\n", -42);
    assertPrints("ok", "put (\"order\", 'gala \"1\"\\n', -42) 1");
    assertEquals(Optional.of(Value.utf8("1")), database.get(key));
    shell.run("put (draft) (1,2); put '(\"order\",1)' text", "", false);
    assertPrints("(1,2)", "get (draft)");

    // A printed key is valid input.
    String shown = "(\"order\",\"gala \\\"1\\\"\\n\",-42)";
    assertPrints(shown, "scan prefix (\"order\")");
    assertPrints("1", "get " + shown);
    assertPrints("\"(\\\"order\\\",1)\"", "scan '('");
    assertPrints("text", "get \"(\\\"order\\\",1)\"");
    assertPrints("ok", "batch add (\"a\",1) 1, delete " + shown + ", put b 1");
    assertEquals(Optional.empty(), database.get(key));
    assertFails(ExitCode.USAGE, "64 bits", "get (99999999999999999999)");
  }

  /// Command substitution with `$(...)` should capture only the value.
  @Test
  void printsTheBareValue() {
    shell = shell(Format.RAW, ClusterCommands.NONE);
    shell.run("put a '0x12'; add n 5; get a; get none; scan a; cas a 1 2; \\token", "", false);
    List<String> lines = out.toString().lines().toList();
    assertEquals(List.of("5", "0x12", "0x12", "5", "false\t0x12"), lines.subList(0, 5));
    assertEquals(database.sessionToken(), lines.getLast());
    assertEquals(6, lines.size());
  }

  @Test
  void aTextThatLooksLikeBytesComesBackAsItWas() {
    for (Format format : List.of(Format.JSON, Format.CSV)) {
      shell = shell(format, ClusterCommands.NONE);
      shell.run("put '0x12' '0x34'; \\timing off", "", false);
      out.getBuffer().setLength(0);
      shell.run("get '0x12'", "", false);
      String wanted = format == Format.CSV ? "\n0x12,0x34," : "\"key\":\"0x12\",\"value\":\"0x34\"";
      assertTrue(out.toString().contains(wanted), out.toString());
    }
  }

  @Test
  void runsPrograms() {
    assertPrints("ok", "execute { put \"a\" 5; put \"b\" (get \"a\" * 2) }");
    assertPrints("10", "get b");
    shell.run("\\timing off", "", false);
    out.getBuffer().setLength(0);
    shell.run(
        "execute {\n  for k in [\"a\", \"b\"] { add k 1 } # not }\n  return b = get \"b\"\n}",
        "",
        false);
    assertEquals(
        List.of("returned  value", "b         11"), out.toString().lines().limit(2).toList());
    assertEquals(ExitCode.USAGE, shell.run("execute { putt \"a\" 1 }", "", false));
    assertTrue(err.toString().contains("line 1, column 2 at 'putt'"), err::toString);
    assertNotEquals(ExitCode.OK, shell.run("execute { require 1 > 2 else \"no way\" }", "", false));
    assertTrue(err.toString().contains("no way"), err::toString);
  }

  @Test
  void keepsProceduresAndCallsThem() {
    String pay = "pay(from text, to text, amount number)";
    String text =
        "create procedure pay(from text,\n    to text, amount number) {\n"
            + "  add from (0 - amount) # }\n  add to amount\n  return left = get from\n}";
    assertPrints("pay@1" + pay.substring(3), text);
    assertPrints("left      -10", "\\timing off; call pay from alice to bob amount 10");
    assertPrints("pay@2" + pay.substring(3), "\\timing on; " + text.replace("left", "rest"));
    assertPrints("rest      -20", "\\timing off; call pay from alice to bob amount 10");
    assertPrints("left      -30", "call pay@1 from alice to bob amount 10");
    assertPrints("pay   2        from text, to text, amount number", "procedures");

    // The printed procedure is valid input, and defines the same procedure.
    out.getBuffer().setLength(0);
    shell.run("procedures pay", "", false);
    assertPrints("pay@2" + pay.substring(3), out.toString());
    assertPrints("dropped pay@1" + pay.substring(3), "drop procedure pay@1");
    assertPrints("at@1(place bytes)", "create procedure at(place bytes) { put place 1 }");
    assertPrints("ok", "call at place (\"visit\", 7)");
    assertPrints("1", "get (\"visit\", 7)");
  }

  @Test
  void saysWhatIsWrongWithProceduresAndCalls() {
    shell.run("create procedure f(n number) { add \"a\" n }", "", false);
    assertFails(ExitCode.USAGE, "line 1, column 7 at 'ad'", "create procedure g() { ad \"a\" 1 }");
    assertFails(ExitCode.USAGE, "expected NAME(PARAMETER TYPE", "create procedure g");
    assertFails(ExitCode.USAGE, "only a procedure", "create table t");
    assertFails(ExitCode.USAGE, "usage: call NAME", "call f n");
    assertFails(ExitCode.USAGE, "'n' is there twice", "call f n 1 n 2");
    assertFails(ExitCode.USAGE, "'x' is not a version", "call f@x n 1");
    assertFails(ExitCode.FAILED, "expects a 64-bit integer", "call f n ten");
    assertFails(ExitCode.FAILED, "there is no procedure 'g'", "call g");
    assertFails(ExitCode.FAILED, "transaction by itself", "begin; call f n 1");
    shell.run("rollback", "", false);
    assertFalse(Shell.isComplete("create procedure f(n number,"));
    assertFalse(Shell.isComplete("create procedure f(n number) { add \"a\" n"));
  }

  @Test
  void showsRowsInColumns() {
    shell.run("batch put a 1, put bb 22, put n 'two\nlines'; \\timing off", "", false);
    out.getBuffer().setLength(0);
    shell.run("scan a z", "", false);

    List<String> lines =
        out.toString().lines().map(line -> line.replaceAll("\\d+\\.\\d+$", "TS")).toList();
    assertEquals("key  value       version", lines.get(0));
    assertEquals("a    1           TS", lines.get(1));
    assertEquals("bb   22          TS", lines.get(2));
    assertEquals("n    two\\nlines  TS", lines.get(3));
    assertEquals("(3 rows)", lines.get(4));
  }

  @Test
  void saysAfterEachTransactionWhatItCost() {
    shell.run("batch put a 1, put z 1", "", false);
    assertTrue(
        out.toString()
            .matches(
                "ok\ncommitted at \\d+\\.\\d+; 1 attempt; shards s1,s2 via oregon; [\\d.]+ ms\n"),
        out.toString());
    out.getBuffer().setLength(0);
    shell.run("get a", "", false);
    assertTrue(
        out.toString().contains("read, strictly serializable; 1 attempt; shards s1"),
        out.toString());
    out.getBuffer().setLength(0);
    shell.run("get a nearest", "", false);
    assertTrue(out.toString().contains("from the nearest replica"), out.toString());
    out.getBuffer().setLength(0);
    shell.run("begin; get a; add z 1", "", false);
    assertFalse(out.toString().contains("committed at"), out.toString());
    shell.run("commit", "", false);
    assertTrue(out.toString().contains("committed at"), out.toString());
  }

  @Test
  void carriesOutATransactionOverSeveralCommands() {
    assertEquals(Interpreter.State.NONE, shell.state());
    assertEquals(ExitCode.OK, shell.run("begin; put a 1; put z 2; get a", "", false));
    assertEquals(Interpreter.State.OPEN, shell.state());
    assertTrue(database.get(meridian.model.Key.utf8("a")).isEmpty());
    assertEquals(ExitCode.OK, shell.run("commit", "", false));
    assertPrints("2", "get z");

    shell.run("begin; delete a; rollback", "", false);
    assertPrints("1", "get a");
    assertFails(ExitCode.FAILED, "no transaction is open", "commit");
    assertFails(ExitCode.FAILED, "open already", "begin; begin");
    for (String how : List.of("nearest", "session", "now", "stale 5s")) {
      assertFails(ExitCode.FAILED, "session, stale and at are for reads outside", "get a " + how);
    }
  }

  /// Typing the commands between `begin` and `commit` takes seconds, which must not be reported as
  /// the store's latency.
  @Test
  void showsHowLongACommitTookAndNotTheTransaction() {
    shell = shell(Format.JSON, ClusterCommands.NONE);
    shell.run("begin", "", false);
    for (int i = 0; i < 1_000; i++) {
      shell.run("put a " + i, "", false);
    }
    out.getBuffer().setLength(0);
    long before = System.nanoTime();
    shell.run("commit", "", false);
    double millisMost = (System.nanoTime() - before) / 1e6;

    double shown =
        Double.parseDouble(out.toString().replaceAll("(?s).*\"millis\":([^}]+)}.*", "$1"));
    assertTrue(shown <= millisMost, shown + " ms, and it took at most " + millisMost);
  }

  @Test
  void endsWithTheCodeForAConflictAndNamesTheKey() {
    shell.run("put a 1; begin; get a; put z 1", "", false);
    database.put(meridian.model.Key.utf8("a"), meridian.model.Value.utf8("2"));

    assertFails(ExitCode.ABORTED, "READ_CONFLICT at key a", "commit");
    assertEquals(Interpreter.State.NONE, shell.state());
    assertPrints("(no value)", "get z");
  }

  @Test
  void endsWithTheCodeForAnUnknownOutcomeAndFindsOut() {
    transport.lose(0, request -> false, reply -> reply instanceof ClientMessage.Ended);
    transport.lose(1, request -> false, reply -> reply instanceof ClientMessage.Ended);
    assertFails(ExitCode.OUTCOME_UNKNOWN, "ask again with: outcome ", "put a 1");
    String message = err.toString();
    String ask = message.substring(message.indexOf("outcome "), message.length() - 1);

    transport.lose(0, request -> false, reply -> false);
    out.getBuffer().setLength(0);
    assertEquals(ExitCode.OK, shell.run(ask, "", false), err.toString());
    assertTrue(out.toString().contains("committed"), out.toString());
  }

  @Test
  void letsNothingMoreHappenInATransactionThatFailed() {
    shell.run("begin; put a 1", "", false);
    transport.kill(0);
    transport.kill(1);
    // An explicit transaction has a deadline of one minute, so it stays open while no coordinator
    // is reachable.
    assertEquals(Interpreter.State.OPEN, shell.state());
    assertEquals(ExitCode.OK, shell.run("rollback", "", false));
  }

  @Test
  void refusesWhatIsBeyondALimitAndKeepsTheTransaction() {
    shell.run("begin; put a 1", "", false);
    assertFails(ExitCode.FAILED, "the limit is 4096", "put " + "k".repeat(5_000) + " 1");
    assertEquals(ExitCode.OK, shell.run("commit", "", false));
  }

  @Test
  void stopsAtTheFirstErrorUnlessToldToGoOn() throws IOException {
    String script = "put a 1\nnonsense\nput b 1\n";
    assertEquals(ExitCode.USAGE, script(script, false));
    assertTrue(err.toString().contains("line 2: there is no command 'nonsense'"), err.toString());
    assertPrints("(no value)", "get b");

    assertEquals(ExitCode.USAGE, script(script, true));
    assertPrints("1", "get b");
  }

  @Test
  void readsAScriptWhoseQuotesSpanLines() throws IOException {
    assertEquals(ExitCode.OK, script("put a 'two\nlines'\n# done\n", false));
    assertPrints("two\nlines", "get a");
    assertEquals(ExitCode.USAGE, script("put a 'open\n", false));
  }

  @Test
  void leavesWhereItIsToldTo() throws IOException {
    assertEquals(ExitCode.OK, script("put a 1\n\\q\nput a 2\n", false));
    assertTrue(shell.isOver());
    assertPrintsAfterwards("1", "get a");
  }

  /// The process that supplies the script may be waiting for the shell to exit.
  @Test
  void readsNoFurtherThanWhereItIsToldToLeave() throws IOException {
    var script =
        new BufferedReader(new StringReader("\\q\n")) {
          @Override
          public String readLine() throws IOException {
            assertFalse(shell.isOver());
            return super.readLine();
          }
        };
    assertEquals(ExitCode.OK, shell.runScript(script, false));
  }

  /// Some editors start a file with this mark. It is not part of the first command.
  @Test
  void aByteOrderMarkNamesTheEncoding() throws IOException {
    for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      byte[] script = ("\uFEFFput a é" + encoding + "\r\n").getBytes(encoding);
      assertEquals(ExitCode.OK, shell.runScript(new ByteArrayInputStream(script), false));
      assertPrintsAfterwards("é" + encoding, "get a");
    }
  }

  @Test
  void rollsBackWhatIsOpenAtTheEnd() throws IOException {
    script("begin\nput a 1\n", false);
    shell.close();
    shell = shell(Format.TABLE, ClusterCommands.NONE);
    assertPrints("(no value)", "get a");
  }

  @Test
  void printsOneObjectOfJsonForEachCommand() {
    shell = shell(Format.JSON, ClusterCommands.NONE);
    shell.run("put a '\"1\"'; get a; \\timing off; get none; scan; begin", "", false);
    shell.run("nonsense", "", false);

    List<String> lines =
        out.toString()
            .lines()
            .map(line -> line.replaceAll("\"version\":\"[\\d.]+\"", "\"version\":V"))
            .toList();
    assertTrue(
        lines
            .get(0)
            .matches(
                "\\{\"command\":\"put\",\"message\":\"ok\",\"transaction\":\\{\"id\":\"[^\"]+\","
                    + "\"committed\":\"[\\d.]+\",\"attempts\":1,\"shards\":\\[1],\"regions\":\\[\"oregon\"],"
                    + "\"millis\":[\\d.E-]+}}"),
        lines.get(0));
    String row = "{\"key\":\"a\",\"value\":\"\\\"1\\\"\",\"version\":V}";
    assertTrue(
        lines.get(1).startsWith("{\"command\":\"get\",\"rows\":[" + row + "],"), lines.get(1));
    assertEquals("{\"command\":\"get\",\"rows\":[]}", lines.get(3));
    assertEquals("{\"command\":\"scan\",\"rows\":[" + row + "]}", lines.get(4));
    assertEquals(
        "{\"error\":{\"kind\":\"usage\",\"message\":\"there is no command 'nonsense'; see"
            + " \\\\help\"}}",
        lines.getLast());
    assertEquals("", err.toString());
  }

  @Test
  void printsCsvThatAnybodyCanRead() {
    shell = shell(Format.CSV, ClusterCommands.NONE);
    shell.run("put a 'x,\"y\"'; put b ''; get a; get b", "", false);

    List<String> lines = out.toString().lines().toList();
    assertEquals("key,value,version", lines.get(0));
    assertTrue(lines.get(1).startsWith("a,\"x,\"\"y\"\"\","), lines.get(1));
    assertTrue(lines.get(3).startsWith("b,\"\","), lines.get(3));
    assertEquals(4, lines.size(), "what has no rows prints nothing");
  }

  @Test
  void helpsWithExamples() {
    assertPrints("scan [LOW [HIGH]]", "\\help");
    assertPrints("cas lock nil me", "\\help cas");
    assertPrints("cas lock nil me", "help cas");
    assertPrints("\\timing [on|off]", "\\help timing");
    assertFails(ExitCode.USAGE, "no command 'xyz'", "\\help xyz");
  }

  @Test
  void runsTheCommandsOfTheClusterAroundIt() {
    shell = shell(Format.TABLE, new OneNode());
    assertPrints("stopped us-1", "\\kill us-1");
    assertPrints("\\kill NODE", "\\help");
    assertPrints("stops a node", "\\help kill");
    assertFails(ExitCode.FAILED, "there is no node 'x'; there is: us-1", "\\kill x");

    var completer = new ShellCompleter(new OneNode());
    assertTrue(completer.choices(List.of()).toList().containsAll(List.of("put", "\\kill", "\\q")));
    assertEquals(List.of("us-1"), completer.choices(List.of("\\kill")).toList());
    assertTrue(completer.choices(List.of("scan")).toList().contains("limit"));
  }

  private static final class OneNode implements ClusterCommands {
    @Override
    public List<Command> commands() {
      return List.of(new Command("\\kill", "\\kill NODE", "stops a node at once"));
    }

    @Override
    public Table run(String name, List<String> arguments) {
      if (!arguments.equals(List.of("us-1"))) {
        throw new ShellError(
            ExitCode.FAILED, "there is no node '" + arguments.getFirst() + "'; there is: us-1");
      }
      return Table.line("stopped us-1");
    }

    @Override
    public List<String> choices(String name, List<String> argumentsSoFar) {
      return List.of("us-1");
    }
  }

  private Shell shell(Format format, ClusterCommands cluster) {
    return new Shell(
        database,
        cluster,
        format,
        new AnsiStyle(false),
        new PrintWriter(out, true),
        new PrintWriter(err, true),
        new PrintWriter(out, true));
  }

  private int script(String text, boolean keepsGoing) throws IOException {
    return shell.runScript(new BufferedReader(new StringReader(text)), keepsGoing);
  }

  private void assertPrints(String expected, String commands) {
    out.getBuffer().setLength(0);
    assertEquals(ExitCode.OK, shell.run(commands, "", false), err.toString());
    assertTrue(out.toString().contains(expected), out.toString());
  }

  private void assertPrintsAfterwards(String expected, String commands) {
    shell = shell(Format.TABLE, ClusterCommands.NONE);
    assertPrints(expected, commands);
  }

  private void assertFails(int code, String part, String commands) {
    err.getBuffer().setLength(0);
    assertEquals(code, shell.run(commands, "", false), out.toString());
    assertTrue(err.toString().contains(part), err.toString());
  }

  @Test
  void printsTimelinesWhileTracingIsOn() {
    shell.run("\\trace on; begin; get a; put a 1; commit; \\trace off; put a 2", "", false);
    // The first read request obtains the snapshot.
    Map.of("read request", 2L, "commit request", 1L)
        .forEach(
            (step, times) ->
                assertEquals(
                    times,
                    out.toString().lines().filter(line -> line.contains(step)).count(),
                    out::toString));
  }

  @Test
  void aCasThatSucceedsOnRetryIsNoMismatch() {
    transport.withStore(
        store -> {
          store.set("a", "old");
          store.set("a", "new");
          return true;
        });
    transport.lagAndCatchUp(1);
    assertPrints("set", "cas a new newer");
    assertEquals(
        Optional.of(Value.utf8("newer")), transport.withStore(store -> store.value(Key.utf8("a"))));
    assertFalse(shell.hasMissed());
    assertPrints("not set", "cas a old x; cas a newer y");
    assertTrue(shell.hasMissed());
  }
}
