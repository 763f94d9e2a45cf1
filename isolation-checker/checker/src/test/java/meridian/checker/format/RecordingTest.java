package meridian.checker.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.zip.GZIPOutputStream;
import meridian.checker.BadHistory;
import meridian.checker.Checker;
import meridian.checker.History;
import meridian.checker.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordingTest {
  private static Recording read(String text) throws IOException {
    return Recording.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void reads(String format, String expected, String text) throws IOException {
    var recording = read(text);
    assertEquals(format, recording.format());
    assertEquals(expected, summary(recording.history()));
  }

  private static String summary(History history) {
    var transactions = new StringJoiner(" | ");
    for (int txn = 0; txn < history.transactions(); txn++) {
      var operations = new StringJoiner(", ");
      for (int op = history.firstOperation(txn); op < history.endOfOperations(txn); op++) {
        operations.add(history.text(op));
      }
      var outcome = history.outcome(txn).name().substring(0, 1);
      transactions.add(outcome + history.sessionName(history.session(txn)) + " " + operations);
    }
    return transactions.toString();
  }

  private static String call(String f, String invoked, String type, String completed) {
    return "{:type :invoke :process 0 :f :%s :value %s}\n{:type :%s :process 0 :f :%s :value %s}\n"
        .formatted(f, invoked, type, f, completed);
  }

  @Test
  void comparesCompletionsWithInvocations() throws IOException {
    var invoked = "[[:r 4 nil] [:w 4 1]]";
    reads("Jepsen", "U0 write(4, 1)", call("txn", invoked, "info", "[[:r 4 nil]]"));
    reads("Jepsen", "U0 write(4, 1), write(5, 2)", call("txn", invoked, "info", "[[:w 5 2]]"));
    reads("Jepsen", "C0 write(4, 9)", call("txn", "[[:w 4 nil]]", "ok", "[[:w 4 9]]"));
    refuses(call("txn", invoked, "ok", "[[:r 4 nil]]"), "completion on line 2 omits");
    refuses(call("txn", invoked, "ok", "[[:w 4 2]]"), "completion on line 2 omits");
    reads("Jepsen", "U0 write(4, 1)", call("txn", invoked, "info", "[[:w 4 nil]]"));
    refuses(call("txn", invoked, "info", "[[:w 4 2]]"), "changes a write");
    refuses(call("write", "1", "ok", "2"), "matches its invocation on line 1");
    refuses(call("read", "[1 nil]", "ok", "[2 0]"), "matches its invocation on line 1");
  }

  @Test
  void aCompletionFillsInPlaceholders() throws IOException {
    reads("Jepsen", "C0 write(4, 9)", call("txn", "[[:w nil nil]]", "ok", "[[:w 4 9]]"));
    reads("Jepsen", "C0 write(4, 9)", call("txn", "[[:w 4]]", "ok", "[[:w 4 9]]"));
    refuses(call("txn", "[[:w nil nil]]", "ok", "[]"), "omits");
  }

  @Test
  void doesNotConfuseOverlappingOperationsOfAProcess() throws IOException {
    var inner = call("txn", "[[:w 2 2]]", "fail", "[[:w 2 2]]");
    var outer = call("txn", "[[:w 1 1]]", "ok", "[[:w 1 1]]");
    reads("Jepsen", "A0 write(2, 2) | C0 write(1, 1)", outer.replaceFirst("\n", inner));
    refuses(
        "{:type :invoke :process 0 :f :write :value 1}" + call("write", "2", "fail", "2"),
        "several register operations");
  }

  @Test
  void readsPlainRegisters() throws IOException {
    reads(
        "Jepsen register",
        "A0 write(1, 3) | C0 read(2) = 4 | U0 read(2) = 4, write(2, 0)",
        call("write", "[1 3]", "fail", "[1 3]")
            + "{:type :info :process :nemesis :f :start :value [:cut {}]}"
            + call("read", "[2 nil]", "ok", "[2 4]")
            + call("cas", "[2 [4 0]]", "info", ":timed-out"));
    reads(
        "Jepsen register",
        "C0 read(register) = nothing, write(register, 2)",
        "{\"type\":\"ok\",\"process\":0,\"f\":\"cas\",\"value\":[null,2]}");
    refuses(call("write", "1", "ok", "1") + call("write", "[1 2]", "ok", "[1 2]"), "or in none");
    refuses(call("cas", "1", "ok", "1"), "[old new]");
    refuses(call("read", "nil", "ok", "#{1 2}"), "the value of a register");
  }

  @Test
  void readsDbcopYaml() throws IOException {
    var yaml =
        """
        ---
        - - events:
            - write: true # a comment
              variable: 0
              value: 1
            success: false
        - - events:
            - !Read {variable: 0, version: 1}
            committed: true
        """;
    reads("dbcop YAML", "A0 write(0, 1) | C1 read(0) = 1", yaml);
    refuses(yaml.replace("false", "maybe"), "line 6: expected true or false");
    refuses(yaml.replace("}", ""), "invalid YAML");
    reads(
        "dbcop YAML",
        "A0 write(0, 1) | C1 read(0) = 1",
        yaml.replace("true", "True").replace("value: 1", "value: '1'"));
    refuses(yaml.substring(0, yaml.indexOf("value")), "line 4: the event has no \"value\"");
    refuses(yaml.replace("write", "wirte"), "no \"write\"");
    refuses(yaml.replaceFirst("events", "event"), "no \"events\"");
    refuses(yaml.replace("value: 1", "value: 0x1"), "line 5: expected a decimal integer");
    refuses(yaml.replace("committed: true", ""), "no \"success\" or \"committed\"");
    refuses(yaml.replace("value: 1", "value: 1\n      write: false"), "duplicate field");
    for (var same :
        List.of("#run {1\n" + yaml, "#_ {\n" + yaml, yaml.replace("events", "\"events\""))) {
      reads("dbcop YAML", "A0 write(0, 1) | C1 read(0) = 1", same);
    }
  }

  private static String dbcop(String event) {
    return ("[[{'events':[" + event + "]}]]").replace('\'', '"');
  }

  @Test
  void refusesIncompleteDbcopJson() throws IOException {
    refuses(dbcop("{'wirte':true,'variable':0,'value':1}"), "no \"write\"");
    refuses(dbcop("{'write':true,'variable':0}"), "no \"value\"");
    refuses(dbcop("{'Read':{'variable':0,'val':1}}"), "no \"value\"");
    refuses(
        dbcop("{'Read':{'variable':0},'Write':{'variable':1,'version':1}}"), "more than one kind");
    refuses(dbcop("['W',0,1]"), "the kind of event");
    assertEquals(1, read(dbcop("{'Read':{'variable':0}}")).history().transactions());
    assertEquals(
        "ok", read(dbcop("{'write':true,'variable':0,'value':'a','ok':false}")).unread().first());
  }

  @Test
  void aCompletionSuppliesTheValueOfARegisterWrite() throws IOException {
    reads("Jepsen register", "U0 write(register, 3)", call("write", "nil", "info", "3"));
    reads("Jepsen register", "U0 write(1, 3)", call("write", "[1 nil]", "info", "[1 3]"));
    reads("Jepsen register", "C0 write(1, 3)", call("write", "nil", "ok", "[1 3]"));
    refuses(call("write", "[1 nil]", "ok", "[2 3]"), "matches its invocation");
    refuses(call("write", "nil", "info", ":timed-out"), "its value or an error");
  }

  @Test
  void namesTheFieldThatIsWrong() throws IOException {
    refuses("{\"session\":1,\"ops\":[]}", "the field \"outcome\"");
    refuses("{\"session\":1,\"outcome\":\"aborted\"}", "the field \"ops\"");
    refuses("{\"session\":null,\"outcome\":\"aborted\",\"ops\":[]}", "a string as \"session\"");
    assertEquals(10, read(timed("10.0", "11.00")).history().invoked(0));
  }

  @Test
  void readsItsOwnRecordings() throws IOException {
    reads(
        "Meridian",
        "C3 append(k, 5), read(k) = [1, 5], write(x, 7), read(y) = nothing | U4 write(x, 8)",
        """
        {"session":3,"txn":"a","invoke":1,"complete":2,"outcome":"committed","ts":"ff",
         "ops":[["append","k",5],["read","k",[1,5]],["write","x",7],["read","y",null]]}
        {"ops":[["write","x",8]],"complete":null,"invoke":3,"session":4,"outcome":"unknown"}
        """);
  }

  @Test
  void knowsTheLineOfEachTransaction() throws IOException {
    for (var text :
        List.of(
            """
            {"session":1,"outcome":"committed","ops":[["write","x",7]]}

            {"session":1,"outcome":"committed","ops":[["write","x",8]]}
            """,
            """
            {:type :ok, :process 0, :f :txn, :value [[:append :x 1]]}
            {:type :invoke, :process 0, :f :txn, :value [[:append :x 2]]}
            {:type :ok, :process 0, :f :txn, :value [[:append :x 2]]}
            """,
            "w(1,1,0,0)\nr(1,1,0,0)\nw(1,2,0,1)",
            "w 1 1\n---\nw 1 2",
            "[x:=1]\n// a comment\n[x:=2]")) {
      var history = read(text).history();
      assertEquals(1, history.line(0), text);
      assertEquals(3, history.line(1), text);
    }
  }

  @Test
  void readsWhichVersionAReadSaw() throws IOException {
    var text =
        """
        {"session":1,"outcome":"committed","ts":"a","ops":[["write","x",7]]}
        {"session":1,"outcome":"committed","ts":"b","ops":[["write","x",7]]}
        {"session":1,"outcome":"committed","ops":[["read","x",7,"a"],["read","x",7]]}
        """;
    var history = read(text).history();
    assertTrue(history.canHaveWritten(0, 2));
    assertFalse(history.canHaveWritten(1, 2));
    assertTrue(history.canHaveWritten(0, 3));
    assertTrue(history.canHaveWritten(1, 3));
    var bad = assertThrows(BadHistory.class, () -> read(text.replace("\"a\"]", "\"x\"]")));
    assertTrue(bad.getMessage().contains("hexadecimal"), bad.getMessage());
  }

  @Test
  void comparesHexadecimalTimestampsOf128Bits() throws IOException {
    var history =
        read("""
        {"session":1,"outcome":"committed","ts":"10000000000000000","ops":[]}
        {"session":1,"outcome":"committed","ts":"ffffffffffffffff","ops":[]}
        """)
            .history();
    assertTrue(history.hasTimestamps());
    assertTrue(history.compareTimestamps(0, 1) > 0);
  }

  @Test
  void readsJepsensMapsOneAfterAnother() throws IOException {
    reads(
        "Jepsen",
        "C0 append(x, 1), read(y) = [2, 3] | A1 write(z, 1) | U2 append(x, 2)",
        """
        {:index 0 :type :invoke, :process 0, :f :txn, :value [[:append :x 1] [:r :y nil]]}
        {:type :invoke, :process 1, :f :txn, :value [[:w :z 1]]}
        {:type :info, :process :nemesis, :f :kill, :value {"n1" :killed}}
        #jepsen.history.Op{:index 3, :type :ok, :process 0, :f :txn,
          :value [[:append :x 1] [:r :y [2 3]]]} ; read it
        {:type :fail, :process 1, :f :txn, :value [[:w :z 1]]}
        {:type :invoke, :process 2, :f :txn, :value [[:append :x 2] [:r :y nil]]}
        {:type :info, :process 2, :f :txn, :value nil, :error [:timeout "a } in a string"]}
        """);
  }

  @Test
  void readsJepsensVectorAndItsJsonTwin() throws IOException {
    var expected = "C0 write(x, 2) | C0 read(x) = 2";
    reads(
        "Jepsen",
        expected,
        "[{:type :ok, :process 0, :value ([:w :x 2])} {:type :ok :process 0 :value [[:r :x 2]]}]");
    reads(
        "Jepsen",
        expected,
        """
        [{"type":"ok","f":"txn","value":[["w","x",2]],"process":0,"index":2},
         {"type":"ok","f":"txn","value":[["r","x",2]],"process":0,"index":4}]
        """);
  }

  @Test
  void readsPlumesText() throws IOException {
    reads(
        "Plume",
        "C5 write(1, 10), read(2) = 0 | A5 write(1, 11) | C6 read(1) = 10",
        "w(1,10,5,0)\nr(2,0,5,0)\nw(1,11,5,-1)\nr(1,10,6,1)\n");
  }

  @Test
  void readsAwditsText() throws IOException {
    reads(
        "AWDIT",
        "C0 write(0, 1) | C0 read(0) = 1 | C1 write(0, 2), write(1, 2)",
        "w 0 1\n-----\nr 0 1\n=====\nw 0 2\nw 1 2\n");
  }

  @Test
  void readsDbcopsText() throws IOException {
    reads(
        "dbcop text",
        "C0 write(x, 1), read(y) = nothing | A0 write(x, 2) | C1 read(x) = 1",
        "[x:=1 y==?] [x:=2]!\n---\n// a comment\n[x==1]\n");
  }

  @Test
  void readsDbcopsJsonOldAndNew() throws IOException {
    var expected = "C0 write(1, 5) | A1 read(1) = 5";
    reads(
        "dbcop JSON",
        expected,
        """
        {"params":{"id":0},"info":"x","data":[
          [{"events":[{"write":true,"variable":1,"value":5,"success":true},
                      {"write":true,"variable":1,"value":6,"success":false}],"success":true}],
          [{"events":[{"write":false,"variable":1,"value":5,"success":true}],"success":false}]]}
        """);
    reads(
        "dbcop JSON",
        expected,
        """
        [[{"events":[{"Write":{"variable":1,"version":5}}],"committed":true}],
         [{"events":[["r",1,5]],"committed":false}]]
        """);
  }

  @Test
  void readsDbcopsBincode() throws IOException {
    var out = ByteBuffer.allocate(200).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(7).putLong(1).putLong(1).putLong(1).putLong(1);
    for (int text = 0; text < 3; text++) {
      out.putLong(2).put((byte) 'a').put((byte) 'b');
    }
    out.putLong(1).putLong(1).putLong(1);
    out.put((byte) 1).putLong(3).putLong(9).put((byte) 1).put((byte) 1);
    var bytes = java.util.Arrays.copyOf(out.array(), out.position());
    var recording = Recording.of(bytes);
    assertEquals("dbcop bincode", recording.format());
    assertEquals("C0 write(3, 9)", summary(recording.history()));
  }

  @Test
  void readsAFolderOfCobraLogs(@TempDir Path folder) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeByte('S');
    out.writeLong(1);
    out.writeByte('W');
    out.writeLong(77);
    out.writeLong(5);
    out.writeLong(0);
    out.writeByte('R');
    out.writeLong(0xbebeebeeL);
    out.writeLong(0xbebeebeeL);
    out.writeLong(6);
    out.writeLong(0);
    out.writeByte('C');
    out.writeLong(1);
    Files.write(folder.resolve("T0.log"), bytes.toByteArray());
    var recording = Recording.read(folder);
    assertEquals("Cobra", recording.format());
    assertEquals("C0 write(5, 77), read(6) = nothing", summary(recording.history()));
  }

  @Test
  void readsAllOfThemCompressed() throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write("w(1,10,5,0)\n".getBytes(StandardCharsets.UTF_8));
    }
    assertEquals("Plume", Recording.of(bytes.toByteArray()).format());
    var cutOff = java.util.Arrays.copyOf(bytes.toByteArray(), bytes.size() - 9);
    assertThrows(BadHistory.class, () -> Recording.of(cutOff));
  }

  @Test
  void saysWhereBadInputIsAndWhatWasExpected() {
    var e = assertThrows(BadHistory.class, () -> read("w(1,10,5,0)\nr(1,x,5,0)\n"));
    assertEquals("line 2, column 5: expected an integer, found 'x,5,0)'", e.getMessage());
    assertThrows(BadHistory.class, () -> read(""));
    assertThrows(BadHistory.class, () -> read("hello"));
    assertThrows(
        BadHistory.class, () -> read("{:type :ok, :process 0, :f :txn, :value [[:frob :x 1]]}"));
  }

  @Test
  void timesOfJepsenAreTheOrderOfItsOperations() throws IOException {
    var report =
        Checker.check(
            read("""
            {:type :invoke, :process 0, :f :txn, :value [[:append :x 1]]}
            {:type :ok, :process 0, :f :txn, :value [[:append :x 1]]}
            {:type :invoke, :process 1, :f :txn, :value [[:r :x nil]]}
            {:type :ok, :process 1, :f :txn, :value [[:r :x []]]}
            """)
                .history());
    assertEquals(List.of(Level.SESSION_SERIALIZABLE), report.strongest());
  }

  private static void refuses(String text, String why) {
    var e = assertThrows(BadHistory.class, () -> read(text), text);
    assertTrue(e.getMessage().contains(why), e.getMessage());
  }

  /// Skipping unsupported operations could make an invalid history pass.
  @Test
  void refusesClientsThatRunNoTransactions() {
    refuses("{:type :ok :process 0 :f :add :value 7}", "a list of micro-operations");
    refuses("{:type :invoke :process 0 :f :transfer :value [1 2]}", "a list of micro-operations");
    refuses("{:type :ok :process 0 :f :acquire :value nil}", "a list of micro-operations");
  }

  @Test
  void refusesAHistoryWithoutTransactions() {
    refuses("{:type :info :process :nemesis :f :kill :value {\"n1\" :killed}}", "no transactions");
    refuses("=====\n", "no transactions");
    refuses("[]", "");
  }

  @Test
  void processesOfJepsenMayHaveNames() throws IOException {
    reads(
        "Jepsen",
        "Cc1 write(x, 1) | Cc2 read(x) = 1 | Cc1 write(x, 2)",
        """
        {"type":"ok","f":"txn","process":"c1","value":[["w","x",1]]}
        {"type":"info","f":"kill","process":"nemesis","value":"n1"}
        {"type":"ok","f":"txn","process":"c2","value":[["r","x",1]]}
        {"type":"ok","f":"txn","process":"c1","value":[["w","x",2]]}
        """);
  }

  /// A failed operation need not repeat its micro-operations, but it still completes its
  /// invocation.
  @Test
  void aFailureOfJepsenEndsItsInvocationWhateverItTells() throws IOException {
    for (var value : List.of("nil", ":conflict")) {
      var history =
          read("""
          {:type :invoke, :process 0, :f :mix, :value [[:r :x nil]]}
          {:type :fail, :process 0, :f :mix, :value VALUE}
          {:type :invoke, :process 0, :f :mix, :value [[:r :x nil]]}
          {:type :ok, :process 0, :f :mix, :value [[:r :x []]]}
          """
                  .replace("VALUE", value))
              .history();
      assertEquals("A0  | C0 read(x) = []", summary(history));
      assertEquals(2, history.invoked(1));
    }
  }

  @Test
  void anInvocationOfJepsenTellsNothingOfReads() throws IOException {
    reads(
        "Jepsen",
        "C0 append(x, 1)",
        """
        {:type :invoke, :process 0, :f :txn, :value [[:append :x 1] [:r :x nil]]}
        {:type :ok, :process 0, :f :txn, :value nil}
        """);
  }

  @Test
  void refusesWhatIsCutOffOrGoesOn() {
    refuses("[{:type :ok, :process 0, :f :txn, :value [[:w :x 1]]}\n", "the closing bracket");
    var whole = "[[{\"events\":[[\"w\",1,5]],\"committed\":true}]]\n";
    refuses(whole + whole, "line 2, column 1: expected nothing after the history");
  }

  private static String timed(String invoke, String complete) {
    return "{'session':0,'invoke':%s,'complete':%s,'outcome':'committed','ops':[['write','x',1]]}"
        .formatted(invoke, complete)
        .replace('\'', '"');
  }

  @Test
  void timesAreIntegersOfUpToNineteenDigits() throws IOException {
    var history = read(timed("1734412345123456789", "1734412345123456999")).history();
    assertEquals(1_734_412_345_123_456_789L, history.invoked(0));
    assertEquals(1_734_412_345_123_456_999L, history.completed(0));
    refuses(timed("0.1", "0.2"), "an integer, found '0.1");
    refuses(timed("1", "2e3"), "an integer, found '2e3");
    refuses(timed("1", "9223372036854775807"), "an integer of at most");
    refuses(timed("1", "10000000000000000000"), "an integer of at most");
    refuses(timed("1", "100000000000000000000"), "an integer of at most");
    refuses(timed("20", "10"), "a transaction that completes after it is invoked");
  }

  @Test
  void refusesTransactionsOfPlumeThatAreMixed() {
    refuses("w(1,1,0,0)\nw(3,1,1,1)\nw(2,1,0,0)\n", "line 3, column 1: expected all lines");
  }

  /// Some tools write the initial values in a transaction of their own. Reads of those values refer
  /// to that transaction.
  @Test
  void whatATextWritesItselfIsNotTheInitialState() throws IOException {
    var lost = "w(0,0,0,0)\nr(0,0,1,1)\nw(0,1,1,1)\nr(0,0,2,2)\nw(0,2,2,2)\n";
    assertEquals(List.of(Level.CAUSAL), strongest(lost));
    var fine = "w(0,0,0,0)\nr(0,0,1,1)\nr(1,0,1,1)\nw(1,1,2,2)\n";
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), strongest(fine));
  }

  private static List<Level> strongest(String text) throws IOException {
    return Checker.check(read(text).history()).strongest();
  }

  /// AWDIT itself treats a read of 0 without a writer as a read of an unwritten value.
  @Test
  void nobodyHasWrittenZeroInAwditsText() throws IOException {
    assertEquals(List.of(Level.READ_UNCOMMITTED), strongest("r 0 0\n"));
    assertEquals(List.of(Level.STRICT_SERIALIZABLE), strongest("w 0 0\n===\nr 0 0\n"));
  }

  @Test
  void whatFollowsDashesInALineIsRead() throws IOException {
    var expected = "C0 write(0, 1) | C0 read(0) = 1 | C1 read(0) = 7";
    reads("AWDIT", expected, "w 0 1\r-----\rr 0 1\r=====\rr 0 7\r");
    reads("AWDIT", expected, "w 0 1 --- r 0 1 === r 0 7");
    reads("dbcop text", "C0 write(x, 1) | C1 read(x) = 1", "// old\r[x:=1]\r---\r[x==1]\r");
    refuses("w 0 1\n--- the second\n", "line 2, column 5: expected r, w");
  }

  @Test
  void aMisspeltMemberIsNotLeftOut() throws IOException {
    refuses(timed("1", "2").replace("complete", "completed"), "instead of \"completed\"");
    refuses(timed("1", "2").replace("\"invoke\"", "\"invokde\""), "expected \"invoke\"");
    refuses(timed("1", "2").replace("\"ops\"", "\"levle\":\"serializable\",\"ops\""), "\"level\"");
    refuses("{\"type\":\"ok\",\"proces\":0,\"value\":[[\"w\",\"x\",1]]}", "a process");
    var noted = timed("1", "2").replace("\"ops\"", "\"node\":3,\"completed\":true,\"ops\"");
    assertEquals(List.of("completed", "node"), List.copyOf(read(noted).unread()));
  }

  @Test
  void whatEdnDiscardsIsNoOperation() throws IOException {
    reads(
        "Jepsen",
        "C0 append(1, 1) | C2 read(1) = [1]",
        """
        {:type :ok, :process 0, :value [[:append 1 1]] #_:f #_ :txn}
        #_{:type :ok, :process 1, :value [[:r 1 [7]]]}
        #_
        {:type :ok, :process 1, :value [[:r 1 [8]]]}
        {:type :ok, :process 2, :value [#_[:r 1 [9]] [:r 1 [1]]]}
        """);
  }

  @Test
  void charactersOfEdnAreNoBrackets() throws IOException {
    reads(
        "Jepsen",
        "C0 append(x, 1) | C1 append(x, 2)",
        """
        {:process 0, :type :ok, :error [\\} \\"], :value [[:append :x 1]]}
        {:process 1, :type :ok, :error \\], :limit ##Inf :value [[:append :x 2]]}
        """);
  }

  private static String logs(String laterInvoked, String laterDone, String invoked, String done) {
    return """
    {:type :invoke, :process 1, A, :value [[:r :x nil]]}
    {:type :ok, :process 1, B, :value [[:r :x [1]]]}
    {:type :invoke, :process 0, C, :value [[:append :x 1]]}
    {:type :ok, :process 0, D, :value [[:append :x 1]]}
    """
        .replace("A", laterInvoked)
        .replace("B", laterDone)
        .replace("C", invoked)
        .replace("D", done);
  }

  /// The file concatenates the workers' logs, so its line order is not the real order.
  @Test
  void indexesAndTimesOfJepsenTellTheOrder() throws IOException {
    var fine = List.of(Level.STRICT_SERIALIZABLE);
    assertEquals(fine, strongest(logs(":index 2", ":index 3", ":index 0", ":index 1")));
    assertEquals(fine, strongest(logs(":time 20", ":time 30", ":time 0", ":time 10")));
    assertEquals(fine, strongest(logs(":time 10", ":time 30", ":time 0", ":time 10")));
    var each =
        logs(":index 0 :time 20", ":index 1 :time 30", ":index 0 :time 0", ":index 1 :time 9");
    assertEquals(fine, strongest(each));
    var backwards = List.of(Level.SESSION_SERIALIZABLE);
    assertEquals(backwards, strongest(logs(":index 0", ":index 1", ":index 2", ":index 3")));
    var stale = logs(":index 2", ":index 3", ":index 0", ":index 1").replace("[1]", "[]");
    assertEquals(backwards, strongest(stale));
  }

  @Test
  void aLongHistoryIsBroughtIntoOrderToo(@TempDir Path folder) throws IOException {
    var text = new StringBuilder();
    for (int i = 60_000; i > 0; i--) {
      text.append("{:type :ok, :process 0, :index ").append(i);
      text.append(", :f :txn, :error \"").append("-".repeat(40)).append("\", :value [[:w :x ");
      text.append(i).append("]]}\n");
    }
    var file = Files.writeString(folder.resolve("history.edn"), text);
    assertTrue(Files.size(file) > 4 << 20, "more than a block");
    var history = Recording.read(file).history();
    assertEquals(1, history.value(0));
  }

  @Test
  void integersMayBeAsLargeAsDatabasesHaveThem() throws IOException {
    var most = "18446744073709551615";
    var expected = "C0 write(x, " + most + ") | C1 read(x) = " + most;
    var texts =
        List.of(
            "{'session':0,'outcome':'committed','ts':M,'ops':[['write','x',M]]}\n"
                + "{'session':1,'outcome':'committed','ops':[['read','x',M,'ffffffffffffffff']]}",
            "{:type :ok :process 0 :value [[:w :x M]]} {:type :ok :process 1 :value [[:r :x MN]]}",
            "[x:=M]\n---\n[x==M]");
    for (var text : texts) {
      var history = read(text.replace('\'', '"').replace("M", most)).history();
      assertEquals(expected, summary(history));
      assertEquals(List.of(Level.STRICT_SERIALIZABLE), Checker.check(history).strongest());
    }
    reads("Plume", "C0 write(" + most + ", " + most + ")", "w(M,M,0,0)".replace("M", most));
  }

  /// JavaScript writes 1 where others write 1.0, and means the same.
  @Test
  void aFractionOfZerosIsNone() throws IOException {
    var text = "{'session':0,'outcome':'committed','ops':[['write','x',1],['read','x',1.0]]}";
    reads("Meridian", "C0 write(x, 1), read(x) = 1", text.replace('\'', '"'));
    reads(
        "Meridian",
        "C0 write(x, 1), read(x) = \"1.05\"",
        text.replace('\'', '"').replace("1.0", "1.05"));
  }

  @Test
  void saysThatANumberWasReadAsAText() throws IOException {
    var text =
        "{'session':0,'outcome':'committed','ops':[['write','x',1]]}\n"
            + "{'session':1,'outcome':'committed','ops':[['read','x','1']]}";
    var said = Checker.check(read(text.replace('\'', '"')).history()).explain(Level.READ_COMMITTED);
    assertTrue(said.contains("record both as numbers, or both as texts: T0 did write(x, 1)"), said);
  }

  @Test
  void readsTextsOfSixteenBits(@TempDir Path folder) throws IOException {
    var text = timed("1", "2").replace("\"x\"", "\"\u00fc\"");
    for (var charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      var file = Files.writeString(folder.resolve("history"), '\ufeff' + text, charset);
      assertEquals("C0 write(\u00fc, 1)", summary(Recording.read(file).history()));

      Files.writeString(file, text, charset);
      var unmarked = assertThrows(BadHistory.class, () -> Recording.read(file));
      assertTrue(unmarked.getMessage().contains("line 1: the text is not UTF-8"));
    }
    var marked = Files.writeString(folder.resolve("history"), '\ufeff' + text);
    assertEquals("C0 write(\u00fc, 1)", summary(Recording.read(marked).history()));
  }

  @Test
  void awditsTextMayBeginWithDashes() throws IOException {
    reads("AWDIT", "C0 write(1, 1) | C1 read(1) = 1", "---\nw 1 1\n===\nr 1 1\n");
    reads("dbcop text", "C1 write(x, 1)", "---\n[x:=1]\n");
  }

  private static String own(String session, String outcome, String ops) {
    return "{\"session\":%s,\"%s\":\"committed\",\"%s\":[[\"write\",\"x\",1]]}"
        .formatted(session, outcome, ops);
  }

  /// The byte order mark of UTF-32LE begins like that of UTF-16. With the wrong encoding, non-ASCII
  /// letters would end the input early.
  @Test
  void readsTextsOfThirtyTwoBits(@TempDir Path folder) throws IOException {
    var text = "\ufeff" + own("\"\u00fc\"", "outcome", "ops") + "\n" + own("2", "outcome", "ops");
    for (var name : List.of("UTF-32LE", "UTF-32BE")) {
      var file = Files.writeString(folder.resolve("history"), text, Charset.forName(name));
      assertEquals("C\u00fc write(x, 1) | C2 write(x, 1)", summary(Recording.read(file).history()));
    }
  }

  @Test
  void aCarriageReturnAloneEndsALine() throws IOException {
    assertEquals(3, read("w 0 1\r-----\rr 0 1\r").history().line(1));
    assertEquals(3, read("w 0 1\r\n-----\r\nr 0 1\r\n").history().line(1));
  }

  /// Concatenated worker logs are read out of order, so random line lookups must be fast.
  @Test
  void findsLinesInAnyOrderAtOnce() {
    int lines = 300_000;
    var text = new TextCursor("a line of a log that is not short\n".repeat(lines).getBytes(UTF_8));
    int length = text.end / lines;
    assertTimeoutPreemptively(
        Duration.ofMinutes(1),
        () -> {
          for (int line = lines; line > 0; line--) {
            assertEquals(line, text.lineOf((line - 1) * length));
          }
        });
  }

  /// A program that keeps all its transactions in memory typically writes them as one JSON array.
  @Test
  void readsAListOfItsOwnRecords() throws IOException {
    var one = own("1", "outcome", "ops");
    var two = own("2", "outcome", "ops");
    var expected = "C1 write(x, 1) | C2 write(x, 1)";
    reads("Meridian", expected, "[" + one + ", " + two + "]");
    reads("Meridian", expected, "[\n  " + one + ",\n  " + two + "\n]\n");
    refuses("[" + one + ",\n" + two, "truncated");
    refuses(one + "]", "unbalanced");
    refuses("[" + one + "]\n" + two, "nothing after the closing bracket");
  }

  @Test
  void namesMembersInOtherLetters() {
    refuses(own("1", "Outcome", "Ops"), "expected \"outcome\" instead of \"Outcome\"");
    refuses(own("1", "outcome", "OPS"), "expected \"ops\" instead of \"OPS\"");
  }

  @Test
  void sessionsMayHaveLargeNumbers() throws IOException {
    var most = "18446744073709551615";
    reads("Meridian", "C" + most + " write(x, 1)", own(most, "outcome", "ops"));
    reads(
        "Jepsen",
        "C" + most + " write(x, 1)",
        "{:type :ok :process " + most + " :value [[:w :x 1]]}");
  }

  /// If the misnamed field were ignored, each operation would be its own session, and session order
  /// would go unchecked.
  @Test
  void refusesAProcessOfJepsenByAnotherName() throws IOException {
    refuses("{:type :ok, :client 0, :value [[:w :x 1]]}", "a process instead of client");
    reads("Jepsen", "Cuntold-1 write(x, 1)", "{:type :ok, :node 0, :value [[:w :x 1]]}");
  }

  /// If the misspelt field were ignored, the transaction would count as committed.
  @Test
  void refusesMisspeltMembersOfDbcop() {
    var text = "[[{\"events\":[[\"w\",1,1]],\"comitted\":false}]]";
    refuses(text, "\"committed\" before this, instead of \"comitted\"");
  }

  @Test
  void aCommentDoesNotMakeATextOfDbcop() {
    refuses("// my run\n" + own("1", "outcome", "ops"), "expected a recording of Meridian");
  }

  /// Databases pad strings with spaces, and fractions with zeros.
  @Test
  void saysThatAValueWasReadInAnotherForm() throws IOException {
    for (var forms : List.of("1 '1.00'", "1 '1__'", "'ab' 'ab__'")) {
      var form = forms.replace('\'', '"').split(" ", -1);
      var text = own("1", "outcome", "ops");
      var read =
          text.replace("write", "read").replace(",1]", "," + form[1].replace('_', ' ') + "]");
      var history = read(text.replace(",1]", "," + form[0] + "]") + "\n" + read).history();
      var said = Checker.check(history).explain(Level.READ_COMMITTED);
      assertTrue(said.contains("looks like it"), said);
    }
  }
}
