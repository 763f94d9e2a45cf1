package meridian.sql.engine;

import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.Type.NO_MODIFIER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Folder;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import org.junit.jupiter.api.Test;

/// Checks the expressions of definitions and assignments, which have the same meaning as in
/// queries.
class DefinitionsTest {
  private static final Context CONTEXT = new FixedContext();

  /// Returns the text that a column of a type receives, or the SQLSTATE. The column `x` is 2.5.
  private static String assigned(String type, String expression) {
    try {
      Field target =
          PreparedQuery.of("SELECT NULL::" + type, List.of(), TestCatalog.WITHOUT_TABLES, CONTEXT)
              .fields()
              .getFirst();
      Expr written = StatementParser.expression(expression);
      Scalar bound =
          new Binder(TestCatalog.WITHOUT_TABLES, CONTEXT, List.of())
              .expression(written, List.of(new Field("x", FLOAT8)), target);
      var slots = new Slots();
      Evaluator compiled =
          new ScalarCompiler(
                  slots,
                  ScalarCompiler.Subqueries.NONE,
                  List.of(new Scalar.Column(0, FLOAT8, NO_MODIFIER)))
              .compile(new Folder(CONTEXT).fold(bound));
      return target
          .type()
          .erased()
          .format(
              compiled.evaluate(
                  new Object[] {2.5}, slots.newFrame(CONTEXT, List.of(), new Memory(0))),
              CONTEXT);
    } catch (SqlError refused) {
      return refused.state();
    }
  }

  @Test
  void aGeneratedColumnComputesWhatAQueryDoes() {
    assertEquals("2", assigned("int", "round(x)"));
    assertEquals("5", assigned("text", "x * 2"));
    assertEquals(
        "7250", assigned("int", "extract(millisecond FROM timestamp '2026-01-01 00:00:07.250')"));
  }

  @Test
  void anAssignmentRefusesWhatACastWouldTruncate() {
    assertEquals("22001", assigned("varchar(3)", "'abcdef'"));
    assertEquals("22001", assigned("varchar(2)[]", "ARRAY['abc']"));
    assertEquals("abc", assigned("varchar(3)", "'abc   '"));
    assertEquals(
        "2026-01-01 00:00:01", assigned("timestamp(0)", "timestamp '2026-01-01 00:00:00.6'"));
    assertEquals("2.38650", assigned("numeric", "1.11::numeric(5, 2) * 2 * 1.075"));
  }

  @Test
  void anAssignedLiteralIsReadByTheInputFunction() {
    assertEquals("2025-01-01", assigned("date", "'2025-01-01T00:00:00.000Z'"));
    assertEquals("22P02", assigned("boolean", "'2'"));
    assertEquals("42804", assigned("boolean", "'t'::text"));
  }

  @Test
  void aDefinitionConcernsOneRow() {
    assertEquals("42803", assigned("int", "count(*)"));
    assertEquals("0A000", assigned("int", "(SELECT 1)"));
  }
}
