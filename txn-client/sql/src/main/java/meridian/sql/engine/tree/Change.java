package meridian.sql.engine.tree;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.TriggerSource.Event;

/// INSERT, UPDATE, DELETE or MERGE: a query, and what to do to a table for each of its rows.
///
/// @param command the statement's verb
/// @param source has the columns [#VERSION] and [#ACTION], and then the values of the actions
public record Change(
    String command,
    ChangeableTable table,
    Relation source,
    List<Action> actions,
    Optional<Conflict> conflict,
    Optional<Returning> returning) {

  /// The index of the source's column with the [version][ChangeableTable#VERSION] of the row to
  /// change. It is NULL for a new row.
  public static final int VERSION = 0;

  /// The index of the source's column with the index of the action. It is NULL for none.
  public static final int ACTION = 1;

  /// One way to change a row.
  ///
  /// @param positions the columns that it sets
  /// @param offset where their values begin in a row of its source
  public record Action(Event event, List<Integer> positions, int offset) {}

  /// A query that runs once for each changed row, and reads the `inputs` as outer columns.
  public record RowQuery(List<Column> inputs, Relation rows) {
    RowQuery map(UnaryOperator<Relation> change) {
      return new RowQuery(inputs, change.apply(rows));
    }
  }

  /// ON CONFLICT.
  ///
  /// @param indexes the numbers of the unique indexes whose conflicts it handles; in a partitioned
  ///   table, none stands for all
  /// @param update empty for DO NOTHING
  public record Conflict(List<Integer> indexes, Optional<Upsert> update) {}

  /// DO UPDATE. Its query reads the existing row and then the excluded one, and has the new values
  /// or no row.
  public record Upsert(Action action, RowQuery values) {}

  /// RETURNING. Its query reads the changed row, and then the source's columns from `offset` on.
  ///
  /// @param readsVersions whether it reads three more things between these: the row before the
  ///   change, whether that exists, and whether one exists afterwards
  public record Returning(List<Field> fields, RowQuery values, int offset, boolean readsVersions) {}

  /// Returns this change with each of its queries changed.
  public Change map(UnaryOperator<Relation> change) {
    return new Change(
        command,
        table,
        change.apply(source),
        actions,
        conflict.map(
            all ->
                new Conflict(
                    all.indexes,
                    all.update.map(one -> new Upsert(one.action, one.values.map(change))))),
        returning.map(
            one ->
                new Returning(one.fields, one.values.map(change), one.offset, one.readsVersions)));
  }
}
