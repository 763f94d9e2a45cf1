package meridian.sql.engine.define;

import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ColumnTypeChange;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.ObjectNameType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.TableAction;
import meridian.sql.syntax.Token;

/// Changes the type of a column.
record TypeChanges(Draft draft) {
  private static final Map<String, String> DEFAULT_FORMATS =
      Map.of("datestyle", "ISO, MDY", "intervalstyle", "postgres", "bytea_output", "hex");

  /// Whether equal values of two different types have the same bytes.
  static boolean areStoredAlike(Type<?> one, Type<?> other) {
    return (one instanceof IntegerType && other instanceof IntegerType)
        || Set.<Type<?>>of(TEXT, VARCHAR).containsAll(List.of(one, other));
  }

  void apply(TableDefinition table, ColumnDefinition column, TableAction.SetType change) {

    if (draft.columnWork.containsKey(new Part.Column(table.number(), column.place()))
        || draft.copies.getOrDefault(table.number(), Map.of()).containsKey(column.place())) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot alter type of column \"%s\" twice", column.name());
    }
    // As in PostgreSQL, the conversion reads the row as it was before the statement.
    TableDescription old =
        draft.before.description(draft.before.stored().table(table.number()).orElseThrow());
    Field from = draft.catalog().field(column);
    Field to = new Columns(draft).field(column.name(), change.type(), change.collation());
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
    // What an unfinished change has established for the old values says nothing about the new ones.
    draft.edit(table.number(), now -> Guards.without(now, Guards.reading(now, column)).with(typed));
    new Comments(draft).removeFromAttached(table, column.place());
    checkValue(table.number(), typed, to);
    checkUses(old, column, from.type().base(), to.type().base());
    if (ExpiryPolicy.of(table)
        .filter(policy -> policy.column().place() == column.place())
        .isPresent()) {
      Constraints.requireInstants(typed);
    }
    var part = new Part.Column(table.number(), column.place());
    Optional<ColumnWork.Keep> keep =
        source.equals(old.reference(old.position(column.place())))
                && (from.collation() == to.collation() || !isRead(table, column))
            ? keeping(column, from, typed, to)
            : Optional.empty();
    if (keep.isPresent()) {
      draft.columnWork.put(part, keep.get());
    } else if (column.filling() instanceof Filling.Nothing
        || column.filling() instanceof Filling.Default) {
      conversion(old, change.using().orElse(Token.quoted(column.name())), value, to)
          .ifPresent(work -> draft.columnWork.put(part, work));
    }
    if (keep.filter(
            work -> work.fits().isEmpty() && !(work.changesResults() && isRead(table, column)))
        .isEmpty()) {
      draft.copy(table.number()).put(column.place(), value);
    }
  }

  /// Requires that the default or the generated value of a column can be assigned to its new type.
  private void checkValue(long table, ColumnDefinition typed, Field to) {
    try {
      var _ =
          TableRules.initial(
              draft.catalog(), draft.description(table), new TableDescription.Column(typed, to));
    } catch (SqlError failed) {
      throw failed.state().equals(SqlState.DATATYPE_MISMATCH.code())
          ? SqlState.DATATYPE_MISMATCH.error(
              "%s for column \"%s\" cannot be cast automatically to type %s",
              typed.filling() instanceof Filling.Generated ? "generation expression" : "default",
              typed.name(),
              to.type())
          : failed;
    }
  }

  /// Returns how a column keeps its bytes under a new type, if it can.
  private static Optional<ColumnWork.Keep> keeping(
      ColumnDefinition column, Field from, ColumnDefinition typed, Field to) {
    Type<?> old = from.type().equals(to.type()) ? to.type() : from.type().base();
    boolean isWider = old instanceof IntegerType && to.type().equals(NUMERIC);
    if (!old.equals(to.type()) && !areStoredAlike(old, to.type()) && !isWider) {
      return Optional.empty();
    }
    boolean changesResults = old instanceof IntegerType && !old.equals(to.type());
    return switch (ColumnTypeChange.of(column.type(), typed.type())) {
      case ColumnTypeChange.Widening _ ->
          Optional.of(new ColumnWork.Keep(to, Optional.empty(), changesResults));
      case ColumnTypeChange.Narrowing narrowing ->
          Optional.of(new ColumnWork.Keep(to, Optional.of(narrowing.condition()), changesResults));
      case ColumnTypeChange.Rewrite _ -> Optional.empty();
    };
  }

  /// Returns a conversion, if every session that writes a row gets the same result from it.
  private Optional<ColumnWork> conversion(
      TableDescription old, String sql, Scalar value, Field to) {
    boolean dependsOnSession =
        value.contains(part -> part instanceof Scalar.Call call && !isImmutable(call));
    if (dependsOnSession
        && (value.contains(
                part ->
                    part instanceof Scalar.Call call
                        && !isImmutable(call)
                        && !dependsOnlyOnFormats(call))
            || !DEFAULT_FORMATS.entrySet().stream()
                .allMatch(
                    one ->
                        draft
                            .context
                            .setting(one.getKey())
                            .map(one.getValue()::equals)
                            .orElse(true)))) {
      return Optional.empty();
    }
    try {
      String stored =
          new Normalizer(draft.before, draft.context)
              .expression(sql, List.of(TableRules.row(old)), Optional.of(to))
              .stored();
      return Optional.of(
          new ColumnWork.Convert(stored, dependsOnSession ? draft.context.zone().getId() : ""));
    } catch (SqlError cannotBeStored) {
      return Optional.empty();
    }
  }

  private static boolean isImmutable(Scalar.Call call) {
    return call.function().volatility() == Overload.Volatility.IMMUTABLE || call.is(Forms.CHECK);
  }

  /// Whether a call depends on the time zone and the formats of values, but not on the clock or
  /// rows.
  private static boolean dependsOnlyOnFormats(Scalar.Call call) {
    Overload function = call.function();
    List<Type<?>> types = Relation.concat(function.parameters(), List.of(function.result()));
    return function.volatility() == Overload.Volatility.STABLE
        && !(function.body() instanceof Body.UserDefined)
        && !FunctionTable.isOfSystem(function)
        && types.stream().noneMatch(ObjectNameType.class::isInstance)
        && (function.kind() != Overload.Kind.FUNCTION
            || call.is(Forms.VIA_SESSION_TEXT)
            || (types.size() > 1
                && !function.name().equals("age")
                && types.stream().anyMatch(type -> type.category() == Category.DATETIME)));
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
                sql -> hasConversion(TableRules.bind(draft.before, old, sql, Optional.empty())));
    if (hasConversion) {
      throw SqlError.unsupported(
          "changing the type of "
              + column.name()
              + " under a check or an index that converts values",
          "drop that first, and add it again");
    }
  }

  /// Comparing with an integer constant gives the same result whether or not that is converted.
  private static boolean hasConversion(Scalar value) {
    boolean isComparison =
        value instanceof Scalar.Call call
            && call.function().kind() == Overload.Kind.OPERATOR
            && call.function().name().matches("[<>=]+");
    return isConversion(value)
        || value.operands().stream()
            .filter(
                operand ->
                    !(isComparison
                        && isConversion(operand)
                        && operand.operands().getFirst() instanceof Scalar.Constant constant
                        && constant.type() instanceof IntegerType))
            .anyMatch(TypeChanges::hasConversion);
  }

  private static boolean isConversion(Scalar value) {
    return value instanceof Scalar.Call call
        && call.function().kind() == Overload.Kind.IMPLICIT_CAST;
  }

  /// Checks a table's expressions, indexes and foreign keys, once its columns have their new types.
  void recheck(long number) {
    TableDefinition table = draft.table(number);
    // A stored index may lack its class, which must not block the changes of other columns.
    TableDefinition old = draft.before.stored().table(number).orElseThrow();
    for (IndexDefinition index : table.indexes()) {
      if (index.places().stream()
          .anyMatch(place -> !table.columnAt(place).equals(old.columnAt(place)))) {
        new OperatorClasses(draft).check(table, index);
      }
    }
    TableDescription.Rules rules = draft.description(number).rules().get();
    var indexes = new Indexes(draft);
    for (TableDescription.ComputedIndex index : rules.indexes().values()) {
      Indexes.requireImmutable(index.keys(), index.predicate());
      indexes.checkValues(index.keys());
    }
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
