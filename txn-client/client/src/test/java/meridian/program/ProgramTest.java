package meridian.program;

import static meridian.program.Syntax.add;
import static meridian.program.Syntax.get;
import static meridian.program.Syntax.name;
import static meridian.program.Syntax.number;
import static meridian.program.Syntax.put;
import static meridian.program.Syntax.require;
import static meridian.program.Syntax.returning;
import static meridian.program.Syntax.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

/// Tests the semantics and limits of programs.
class ProgramTest {
  private static final Key ALICE = Key.utf8("alice");
  private static final Key BOB = Key.utf8("bob");

  private static final Program MOVE =
      Program.of(
          require(get(ALICE).isAtLeast(10), text("alice has only ").join(get(ALICE))),
          add(ALICE, number(-10)),
          add(BOB, number(10)),
          returning("left", get(ALICE)));

  /// Runs programs as one batch on the given values. All other keys are absent.
  private static ProgramBatch run(Map<String, String> held, ProgramCall... calls) {
    Map<Key, Optional<Value>> all = new HashMap<>();
    for (ProgramCall call : calls) {
      call.footprint().keys().forEach(key -> all.put(key, Optional.empty()));
    }
    held.forEach((key, value) -> all.put(Key.utf8(key), Optional.of(Value.utf8(value))));
    return ProgramBatch.run(List.of(calls), all);
  }

  private static ProgramCall call(String program) {
    return ProgramCall.of(Program.parse(program), Map.of());
  }

  private static ProgramEnd end(String program) {
    return run(Map.of("a", "7", "b", "x"), call(program)).ends().getFirst();
  }

  private static String returned(String expression) {
    return ((ProgramEnd.Returned) end("return it = " + expression))
        .values()
        .getFirst()
        .value()
        .map(Value::toUtf8)
        .orElse("nothing");
  }

  private static String whyItGaveUp(String program) {
    return ((ProgramEnd.GaveUp) end(program)).reason();
  }

  private static String written(ProgramBatch batch) {
    return batch.written().entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue().map(Value::toUtf8).orElse("nothing"))
        .collect(Collectors.joining(" "));
  }

  @Test
  void eachRunsOnWhatThoseBeforeItHaveLeft() {
    ProgramCall move = ProgramCall.of(MOVE, Map.of());
    ProgramBatch batch = run(Map.of("alice", "25"), move, move, move);
    assertEquals("alice=5 bob=20", written(batch));
    assertEquals(
        List.of("Returned", "Returned", "GaveUp"),
        batch.ends().stream().map(end -> end.getClass().getSimpleName()).toList());
    assertEquals(new ProgramEnd.GaveUp("alice has only 5"), batch.ends().getLast());
  }

  @Test
  void aProgramThatGivesUpWritesNothing() {
    ProgramCall call = call("put \"c\" 1\nrequire get \"a\" < 3 else \"too much\"");
    assertEquals("", written(run(Map.of("a", "7"), call)));
  }

  @Test
  void expressionsComeToWhatPeopleExpect() {
    Map<String, String> wanted = new TreeMap<>();
    wanted.put("get \"a\" + 2 * 3", "13");
    wanted.put("(get \"a\" + 2) * -3", "-27");
    wanted.put("get \"a\" / 2 ++ \" and \" ++ get \"a\" % 2", "3 and 1");
    wanted.put("get \"none\" + 1", "1");
    wanted.put("get \"none\"", "nothing");
    wanted.put("0x4869", "Hi");
    wanted.put("\"say \\\"hi\\\" \\\\\"", "say \"hi\" \\");
    wanted.put("if exists (get \"a\") and not (get \"b\" = \"y\") then 1 else 2", "1");
    wanted.put("if ((get \"a\" >= 8)) or \"a\" before \"b\" then 1 else 2", "1");
    wanted.put("if (1 + 1) * 2 <= 3 then 1 else 2", "2");
    wanted.put("if 2 > 1 and 1 != 2 then 1 else 2", "1");
    wanted.forEach((expression, value) -> assertEquals(value, returned(expression), expression));
  }

  @Test
  void stepsMayBranchAndRepeat() {
    ProgramCall call =
        call(
            """
            let sum = 0               # of all
            for key in ["a", "b",
                        "c"] {
              let sum = sum + get key
              if get key = 2 { delete key }
              else { put key (get key * 10) }
            }
            put "sum" sum
            """);
    assertEquals(
        "a=10 b=nothing c=30 sum=6", written(run(Map.of("a", "1", "b", "2", "c", "3"), call)));
  }

  @Test
  void whatCannotBeDoneGivesTheProgramUpWithAReason() {
    Map<String, String> reasons =
        Map.of(
            "put \"c\" (get \"b\" + 1)", "'x' is not a number of 64 bits",
            "put \"c\" (1 / 0)", "there is no 1 / 0",
            "put \"c\" (9223372036854775807 + 1)", "64 bits do not hold 9223372036854775807 + 1",
            "put \"c\" (-9223372036854775808 / -1)",
                "64 bits do not hold -9223372036854775808 / -1",
            "put nothing 1", "the key is empty: a key has 1 to 4096 bytes",
            "put \"c\" who", "it has no argument 'who': give it one",
            "require 1 = 2 else nothing", "a requirement was not met");
    reasons.forEach((program, reason) -> assertEquals(reason, whyItGaveUp(program), program));
    String tooLong = "k".repeat(Limits.KEY_BYTES_MAX + 1);
    assertTrue(whyItGaveUp("put \"" + tooLong + "\" 1").contains("the limit is 4096"));
  }

  /// Long strings and deep nesting both used to overflow the caller's stack.
  @Test
  void textsMayBeLongAndWhatIsNestedTooDeepIsSaidToBe() {
    Program.parse("put \"c\" \"" + "a\\\"".repeat(20_000) + "\"");
    Datum list = text("a");
    Condition all = list.exists();
    for (int i = 0; i < 20_000; i++) {
      list = list.join("b");
      all = all.and(get(ALICE).exists());
    }
    for (Step deep : List.of(put(ALICE, list), require(all, "no"))) {
      ProgramCall call = ProgramCall.of(Program.of(deep), Map.of());
      var tooDeep = assertThrows(IllegalArgumentException.class, () -> ProgramCodec.encode(call));
      assertTrue(tooDeep.getMessage().contains("200 deep"));
    }
  }

  @Test
  void noProgramRunsOrReturnsForEver() {
    String ten = "[0,1,2,3,4,5,6,7,8,9]";
    String loops = "let x = 1";
    for (String name : List.of("a", "b", "c", "d")) {
      loops = "for " + name + " in " + ten + " { " + loops + " }";
    }
    assertTrue(whyItGaveUp(loops).contains("10000 steps"));
    assertEquals(10_000, ProgramCall.of(Program.parse(loops), Map.of()).stepsMax());
    String doubling =
        "let x = \"" + "x".repeat(1_000) + "\"\nfor i in " + ten + " { let x = x ++ x }";
    assertTrue(whyItGaveUp(doubling + "\nlet y = x ++ x").contains("joins more than 1048576"));
    assertTrue(whyItGaveUp(doubling + "\nreturn x = x").contains("returns more than 4096"));
    assertEquals(4096 + 3, whyItGaveUp(doubling + "\nrequire 1 = 2 else x").length());
    for (String often :
        List.of(
            "let y = x ++ 1",
            "if x = x { let y = 1 }",
            "if x before x { let y = 1 }",
            "put \"c\" x")) {
      String loop = doubling + "\nfor i in " + ten + " { " + often + " }";
      assertTrue(whyItGaveUp(loop).contains("writes more than 4194304 bytes"), often);
    }
  }

  @Test
  void theKeysOfAProgramAreKnownBeforeItRunsUnlessTheyDependOnWhatItReads() {
    ProgramCall call =
        ProgramCall.of(
            Program.of(
                put(name("who").join("/seen"), number(1)),
                put(text("index/").join(get(name("who"))), name("who"))),
            Map.of("who", Value.utf8("alice")));
    assertEquals("[alice]", call.footprint().reads().toString());
    assertEquals("[alice/seen]", call.footprint().writes().toString());

    // Each run reports one undeclared key, until all are declared.
    var strayed = (ProgramEnd.Strayed) run(Map.of("alice", "7"), call).ends().getFirst();
    assertEquals(new ProgramEnd.Strayed(Key.utf8("index/7"), true), strayed);
    ProgramCall grown = call.touching(call.footprint().with(strayed));
    assertEquals("alice/seen=1 index/7=alice", written(run(Map.of("alice", "7"), grown)));
  }

  @Test
  void aProgramDoesNotSeeKeysThatOthersOfItsBatchHaveBrought() {
    ProgramCall writes = call("put \"c\" 1");
    ProgramCall strays = call("return c = get (\"c\")").touching(Footprint.NONE);
    assertEquals(
        new ProgramEnd.Strayed(Key.utf8("c"), false),
        run(Map.of(), writes, strays).ends().getLast());
  }

  /// Q12: a batch's writes are limited, since each replica must hold them in memory.
  @Test
  void aProgramForWhichThereIsNoRoomInItsBatchDoesNothingAndStrays() {
    Value large = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);
    ProgramCall[] copies = new ProgramCall[17];
    for (int i = 0; i < copies.length; i++) {
      // The last program writes very little, and the first two write the same key.
      String to = i == 0 ? "k1" : "k" + i;
      copies[i] = call(i == 16 ? "add \"n\" 1" : "put \"" + to + "\" (get \"large\")");
    }
    Map<Key, Optional<Value>> held = new HashMap<>();
    held.put(Key.utf8("large"), Optional.of(large));
    held.put(Key.utf8("n"), Optional.empty());
    List<ProgramCall> asWritten = List.of(copies);

    List<ProgramCall> together = asWritten.stream().map(ProgramCall::inBatches).toList();
    ProgramBatch batch = ProgramBatch.run(together, held);
    assertEquals(16, batch.written().size(), "fifteen of a mebibyte, and a number");
    ProgramCall another = call("put \"k\" (get \"large\")").inBatches();
    List<ProgramCall> oneMore =
        Stream.concat(together.stream(), Stream.of(another, together.getLast())).toList();
    ProgramBatch full = ProgramBatch.run(oneMore, held);
    assertEquals(new ProgramEnd.Strayed(Key.utf8("k"), true), full.ends().get(17));
    assertEquals(16, full.written().size());
    assertEquals(Optional.of(Value.number(2)), full.written().get(Key.utf8("n")));

    // Programs that an earlier release has logged keep their behaviour, without the limit.
    List<ProgramCall> before =
        Stream.concat(asWritten.stream(), Stream.of(call("put \"k\" (get \"large\")"))).toList();
    assertEquals(17, ProgramBatch.run(before, held).written().size());
  }

  @Test
  void errorsInTheTextSayWhereAndWhatIsWanted() {
    Map<String, String> complaints =
        Map.of(
            "",
            "no steps",
            "put \"a\"",
            "expected a value",
            "put \"a\" 1 2",
            "expected the end of the step",
            "set \"a\" 1",
            "line 1, column 1 at 'set': a step begins with put",
            "put \"a\" 1\nlet put = 1",
            "line 2, column 5 at 'put': expected a name",
            "require 1 else 2",
            "a condition compares",
            "put \"a 1",
            "unexpected character '\"'",
            "put \"a\" 0x123",
            "two digits",
            "put \"a\" 92233720368547758070",
            "64 bits",
            "put \"a\" " + "(".repeat(100) + "1" + ")".repeat(100),
            "more than 50 deep");
    complaints.forEach(
        (text, complaint) -> {
          var wrong = assertThrows(IllegalArgumentException.class, () -> Program.parse(text), text);
          assertTrue(wrong.getMessage().contains(complaint), wrong.getMessage());
        });
  }
}
