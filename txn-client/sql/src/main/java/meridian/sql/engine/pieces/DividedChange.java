package meridian.sql.engine.pieces;

import static meridian.sql.engine.types.IntegerType.INT8;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.sql.engine.Execution;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.Steps;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.Schemas;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// An UPDATE or DELETE that goes through its table in the order of the keys, a [Piece] at a time.
public final class DividedChange {
  /// The outcome of one piece.
  ///
  /// @param last the version of its last row, unless no others follow
  public record Done(StatementResult result, Optional<byte[]> last) {}

  private record Plan(Schemas catalog, Piece piece, PreparedQuery query) {}

  private final Function<StorageContext, Binder.BoundCommand> binding;
  private final long table;
  private final Steps steps;
  private @Nullable Plan plan;
  private Optional<byte[]> previous = Optional.empty();
  private int rows;

  /// @param binding binds the statement, which must have no [Obstacles] under the present catalog
  public DividedChange(
      Function<StorageContext, Binder.BoundCommand> binding, StorageContext present, Steps steps) {
    this.binding = binding;
    this.table = target(binding.apply(present).command()).number();
    this.steps = steps;
    this.rows = steps.rows();
  }

  /// Changes the rows of the present piece. It has no other effect, so it can be repeated.
  public Done run(List<@Nullable Object> parameters, Execution context) {
    Plan current = plan(context);
    current.piece().begin(previous, rows);
    StatementResult result = current.query().execute(parameters, context, context.memory());
    return new Done(result, current.piece().last());
  }

  /// Moves past a piece that has committed, and returns whether rows may be left.
  public boolean advance(Done committed) {
    previous = committed.last();
    rows = Math.min(steps.rows(), rows + rows / 8 + 1);
    return previous.isPresent();
  }

  /// Makes the present piece smaller, and returns whether that was possible.
  public boolean shrink() {
    boolean wasLarger = rows > 1;
    rows = Math.max(1, rows / 4);
    return wasLarger;
  }

  /// A plan with a piece checks the version of the catalog, so it misses no new obstacle.
  @SuppressWarnings("ReferenceEquality")
  private Plan plan(StorageContext context) {
    if (plan == null || plan.catalog() != context.catalog()) {
      Binder.BoundCommand bound = binding.apply(context);
      KeyValueTable target = target(bound.command());
      if (target.number() != table
          || Obstacles.find(bound.command(), context.catalog().stored()).isPresent()) {
        throw SqlState.OBJECT_IN_USE.error(
            "another session has changed the definition of %s", target.description().name());
      }
      var piece = new Piece(target);
      Command divided = bound.command().map(source -> scanning(piece, source, List.of()));
      plan =
          new Plan(
              context.catalog(),
              piece,
              new PreparedQuery(
                  new Binder.BoundCommand(divided, bound.parameterTypes(), true), context));
    }
    return plan;
  }

  static Change change(Command command) {
    return ((Command.Write) command.main()).change();
  }

  private static KeyValueTable target(Command command) {
    return (KeyValueTable) change(command).table();
  }

  /// Whether a scan finds the rows to change. No other has their versions, since the statement
  /// locks no rows of its own accord.
  static boolean isOfTarget(Relation.Scan scan) {
    return scan.positions().contains(ChangeableTable.VERSION);
  }

  /// Replaces the scan of the table. The conditions on its own columns select the ranges of its
  /// key, and a LIMIT without effect keeps a join from searching it by others.
  ///
  /// @param conditions those that the operators above apply
  private static Relation scanning(Piece piece, Relation rows, List<Scalar> conditions) {
    if (!(rows instanceof Relation.Scan scan && isOfTarget(scan))) {
      List<Scalar> all =
          rows instanceof Relation.Filter filter
              ? Scalars.conjuncts(filter.condition())
              : conditions;
      return rows.mapInputs(input -> scanning(piece, input, all));
    }
    List<Scalar> own =
        conditions.stream()
            .filter(one -> Scalars.isWithin(one, Scalars.ids(scan.columns())))
            .filter(one -> !Scalars.hasSubquery(one) && !Scalars.isVolatile(one))
            .toList();
    var pieceScan =
        new Relation.Scan(
            piece, scan.columns(), scan.positions(), Access.all(piece.indexes().getFirst()));
    var none = new Scalar.Constant(INT8, null);
    return new Relation.Limit(
        new Relation.Filter(pieceScan, Scalars.and(own)), none, none, List.of());
  }
}
