package meridian.sql.engine;

import java.util.List;
import java.util.function.Supplier;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.bind.Variables;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.exec.Compiler;
import meridian.sql.engine.exec.Operator;
import meridian.sql.engine.plan.Planner;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import org.jspecify.annotations.Nullable;

/// A query that has been parsed, bound, planned and compiled. It is immutable, and can run any
/// number of times, on any thread. All its errors are [SqlError]s.
public final class PreparedQuery {
  private final Binder.BoundQuery bound;
  private final Compiler compiler = new Compiler();
  private final Operator root;

  private PreparedQuery(Binder.BoundQuery bound, Context context) {
    this.bound = bound;
    this.root = compiler.compile(Planner.plan(bound.rows(), context));
  }

  /// @param parameterTypes the types that the client declares; `unknown` leaves one open
  public static PreparedQuery of(
      String sql, List<Type<?>> parameterTypes, Catalog catalog, Context context) {
    return guarded(
        () -> {
          StatementParser.Parsed parsed = StatementParser.parse(sql, Profile.EXACT);
          if (!(parsed.statement() instanceof Statement.Read(Query query))
              || parsed.asOf().isPresent()) {
            throw SqlError.unsupported(
                "this statement", "only queries of the present can be prepared");
          }
          return new PreparedQuery(
              new Binder(catalog, context, parameterTypes).query(query), context);
        });
  }

  /// Prepares a statement that has been parsed under [Profile#EXACT].
  public static PreparedQuery of(
      Statement statement,
      List<Type<?>> parameterTypes,
      Variables variables,
      Catalog catalog,
      Context context) {
    if (!(statement instanceof Statement.Read(Query query))) {
      throw SqlError.unsupported("this statement", "only queries can be prepared");
    }
    return guarded(
        () ->
            new PreparedQuery(
                new Binder(catalog, context, parameterTypes, variables).query(query), context));
  }

  public List<Field> fields() {
    return bound.fields();
  }

  public List<Type<?>> parameterTypes() {
    return bound.parameterTypes();
  }

  /// Starts a run. Its rows are computed as they are read.
  ///
  /// @param parameters a value of each of the [#parameterTypes]
  public Batches run(List<@Nullable Object> parameters, Context context, Memory memory) {
    if (parameters.size() != parameterTypes().size()) {
      throw SqlState.PROTOCOL_VIOLATION.error(
          "the statement has %d parameters, not %d", parameterTypes().size(), parameters.size());
    }
    Batches rows = guarded(() -> root.open(compiler.newFrame(context, parameters, memory)));
    return max -> guarded(() -> rows.next(max));
  }

  /// Depending on the thread, the stack can end before the binder's limit of depth is reached.
  private static <T> T guarded(Supplier<T> stage) {
    try {
      return stage.get();
    } catch (StackOverflowError deep) {
      throw SqlError.tooComplex("nested too deeply for this thread's stack (-Xss)");
    }
  }
}
