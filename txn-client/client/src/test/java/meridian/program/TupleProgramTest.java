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

  @Test
  void aValueOfAnotherTypeEndsTheProgram() {
    for (String part : List.of("x", "uuid(x)", "boolean(x)", "text(0xff)", "bytes(nothing)")) {
      ProgramEnd end = run(Program.parse("put (1, " + part + ") 1"), Map.of("x", Value.utf8("x")));
      assertTrue(end.toString().contains("a tuple part of type"), end::toString);
    }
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
    for (String text : List.of("((\"a\", \"b\"), 1)", "(,)", "(1,", "(1, text(")) {
      assertThrows(IllegalArgumentException.class, () -> Program.parse("delete " + text));
    }
  }
}
