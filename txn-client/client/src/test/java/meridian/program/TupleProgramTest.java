package meridian.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tuples in programs.
class TupleProgramTest {

  private static ProgramEnd run(Program program, Map<String, Value> arguments) {
    return ProgramBatch.run(List.of(ProgramCall.of(program, arguments)), Map.of())
        .ends()
        .getFirst();
  }

  @Test
  void aConstantTupleNeedsNoNewInstruction() {
    assertEquals(
        Program.of(Syntax.delete(Key.tuple("7", -7, new byte[] {7}, true))),
        Program.parse("delete (\"7\", -7, 0x07, true)"));
    assertEquals(Program.of(Syntax.delete(Key.tuple("a"))), Program.parse("delete (\"a\",)"));
  }

  @Test
  void releasedBracketsAndNamesKeepTheirMeaning() {
    assertEquals(
        Program.of(Syntax.put(Syntax.name("text"), Syntax.name("true"))),
        Program.parse("put text (true)"));
  }

  @Test
  void typesComeFromTheProgramAndNeverFromTheData() {
    Procedure procedure =
        Procedure.parse(
            "f(t text, n number, b bytes, u text) { put (t, n, b, n ++ n, text(n), uuid(u)) 1 }");
    Value seven = Value.number(7);
    UUID id = new UUID(1, 2);
    ProgramCall call =
        ProgramCall.of(
            procedure.program(),
            Map.of("t", seven, "n", seven, "b", seven, "u", Value.utf8(id.toString())));
    assertEquals(
        Key.tuple("7", 7, new byte[] {'7'}, "77", "7", id), call.footprint().writes().getFirst());
    assertFalse(call.mayStray());
    assertEquals(procedure, Procedure.parse(procedure.toString()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "text | let x = \"007\"; delete (%s,)",
        "text | for x in [\"7\", t] { delete (%s,) }",
        "text | let y = t; let x = if 1 = 1 then y else 0 ++ 7; delete (%s,)",
        "bytes | let x = 0x37; let x = x; delete (%s,)",
        "number | let x = get t; let x = x + 1; delete (%s,)"
      })
  void boundNamesKeepTheirTypes(String type, String body) {
    String text = "f(t text) { " + body + " }";
    Procedure procedure = Procedure.parse(text.formatted("x"));
    assertEquals(Procedure.parse(text.formatted(type + "(x)")), procedure);
    assertEquals(procedure, Procedure.parse(procedure.toString()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "for x in [7, \"7\"] { delete (x,) }",
        "let t = 7; delete (t,)",
        "delete (if 1 = 1 then t else 7,)",
        "let x = 7; for i in [1, 2] { let y = x; delete (y,); let x = t }"
      })
  void aPartWithSeveralTypesIsRefused(String body) {
    var refused =
        assertThrows(
            IllegalArgumentException.class, () -> Procedure.parse("f(t text) { " + body + " }"));
    assertTrue(refused.toString().contains("wrap it in text(...)"), refused::toString);
  }

  @Test
  void aValueOfAnotherTypeEndsTheProgram() {
    for (String part : List.of("x", "uuid(x)", "boolean(x)", "text(0xff)", "bytes(nothing)")) {
      ProgramEnd end = run(Program.parse("put (1, " + part + ") 1"), Map.of("x", Value.utf8("x")));
      assertTrue(end.toString().contains("a tuple part of type"), end::toString);
    }
  }

  @Test
  void anEscapeOfTheShellIsExplained() {
    var refused =
        assertThrows(IllegalArgumentException.class, () -> Program.parse("delete (\"a\\n\", 1)"));
    assertTrue(refused.toString().contains("its only escapes"), refused::toString);
  }

  @Test
  void escapesCountTowardsTheSizeLimit() {
    Value zeros = Value.wrap(new byte[Limits.KEY_BYTES_MAX / 2]);
    ProgramEnd end = run(Program.parse("let k = (bytes(x),)"), Map.of("x", zeros));
    assertTrue(end.toString().contains("a tuple has more than"), end::toString);
  }

  @Test
  void ambiguousPartsAreRefused() {
    assertThrows(IllegalArgumentException.class, () -> Syntax.tuple(Syntax.text("7")));
    Datum name = Syntax.name("x");
    assertThrows(IllegalArgumentException.class, () -> Syntax.tuple(name));
    assertThrows(
        IllegalArgumentException.class,
        () -> Syntax.tuple(Syntax.choose(name.exists(), name, name)));
    for (String text : List.of("((\"a\", \"b\"), 1)", "(,)", "(1,", "(1, text(")) {
      assertThrows(IllegalArgumentException.class, () -> Program.parse("delete " + text));
    }
  }
}
