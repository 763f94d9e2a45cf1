package meridian.sql.engine.define;

import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ColumnTypeChange;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.TableAction;

/// Changes the type of a column.
record TypeChanges(Draft draft) {
  /// Whether equal values of two different types have the same bytes.
  static boolean areStoredAlike(Type<?> one, Type<?> other) {
    return (one instanceof IntegerType && other instanceof IntegerType)
        || Set.<Type<?>>of(TEXT, VARCHAR).containsAll(List.of(one, other));
  }

  void apply(TableDefinition table, ColumnDefinition column, TableAction.SetType change) {

    // As in PostgreSQL, the conversion reads the row as it was before the statement.
    TableDescription old =
        draft.before.description(draft.before.stored().table(table.number()).orElseThrow());
    Field from = draft.catalog().field(column);
    Field to = new Columns(draft).field(column.name(), change.type(), change.hasCollation());
    ColumnDefinition typed = new Columns(draft).typed(column, to);
    Binder binder = draft.binder();
    Scalar source =
        change
            .using()
            .map(
                sql ->
                    binder.expression(
                        StatementParser.expression(sql), List.of(TableRules.row(old))))
            .orElse(old.reference(old.position(column.place())));
    if (column.filling() instanceof Filling.Generated && change.using().isPresent()) {
      throw SqlState.INVALID_COLUMN_DEFINITION.error(
          "cannot specify USING when altering type of generated column");
    }
    Scalar value =
        binder.assigned(
            source,
            new Field("the value for column \"" + column.name() + '"', to.type(), to.modifier()));

    if (column.filling() instanceof Filling.Identity identity) {
      new SequenceEdits(draft)
          .retype((Definition.Sequence) draft.stored().get(identity.sequence()), to.type());
    }
    draft.put(table.with(typed));
    var _ =
        TableRules.initial(
            draft.catalog(),
            draft.description(table.number()),
            new TableDescription.Column(typed, to));
    checkUses(old, column, from.type().base(), to.type().base());
    if (ExpiryPolicy.of(table)
        .filter(policy -> policy.column().place() == column.place())
        .isPresent()) {
      Constraints.requireInstants(typed);
    }
    boolean keepsResults =
        from.type().equals(to.type())
            || (areStoredAlike(from.type(), to.type())
                && !(from.type() instanceof IntegerType && isRead(table, column)));
    if (!keepsResults
        || !source.equals(old.reference(old.position(column.place())))
        || !(ColumnTypeChange.of(column.type(), typed.type())
            instanceof ColumnTypeChange.Widening)) {
      draft.copy(table.number()).put(column.place(), value);
    }
  }

  private static boolean isRead(TableDefinition table, ColumnDefinition column) {
    return table.expressions().anyMatch(sql -> StoredTexts.reads(sql, column.name()));
  }

  private void checkUses(TableDescription old, ColumnDefinition column, Type<?> from, Type<?> to) {
    long table = old.definition().number();
    for (Part user :
        new Dependencies(draft.before).readers(new Part.Column(table, column.place()))) {
      boolean remains =
          user instanceof Part.Column(_, int place)
              ? draft.table(table).columns().stream()
                  .anyMatch(
                      one -> one.place() == place && one.filling() instanceof Filling.Generated)
              : draft.stored().definitions().containsKey(user.owner());
      if (remains) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error(
            "cannot alter type of a column used by %s", Drops.describe(draft.before, user));
      }
    }
    if (from.equals(to)
        || areStoredAlike(from, to)
        || (from instanceof IntegerType && to.equals(NUMERIC))) {
      return;
    }
    // PostgreSQL keeps the conversions that the old type made necessary, which the text lacks.
    Set<String> remaining = draft.table(table).expressions().collect(Collectors.toSet());
    boolean hasConversion =
        old.definition()
            .expressions()
            .filter(
                sql ->
                    remaining.contains(sql)
                        && StoredSql.isCurrent(sql)
                        && StoredTexts.reads(sql, column.name()))
            .anyMatch(
                sql ->
                    TableRules.bind(draft.before, old, sql, Optional.empty())
                        .contains(
                            part ->
                                part instanceof Scalar.Call call
                                    && call.function().kind() == Overload.Kind.IMPLICIT_CAST));
    if (hasConversion) {
      throw SqlError.unsupported(
          "changing the type of "
              + column.name()
              + " under a check or an index that converts values",
          "drop that first, and add it again");
    }
  }

  /// Checks a table's expressions, indexes and foreign keys, once its columns have their new types.
  void recheck(long number) {
    TableDefinition table = draft.table(number);
    TableDescription.Rules rules = draft.description(number).rules().get();
    var indexes = new Indexes(draft);
    rules.indexes().values().forEach(index -> indexes.check(index.keys(), index.predicate(), true));
    table.indexes().stream()
        .filter(index -> index.computed().isEmpty())
        .forEach(
            index ->
                indexes.checkKeys(
                    index.places().stream()
                        .map(place -> draft.catalog().field(table.columnAt(place)))
                        .toList()));
    for (TableDefinition child : draft.stored().all(TableDefinition.class)) {
      child.constraints(ConstraintDefinition.ForeignKey.class).stream()
          .filter(key -> child.number() == number || key.parent() == number)
          .forEach(key -> new Constraints(draft).checkTypes(child, key));
    }
  }
}
