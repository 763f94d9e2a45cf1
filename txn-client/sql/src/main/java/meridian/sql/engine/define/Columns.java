package meridian.sql.engine.define;

import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.model.Value;
import meridian.sql.catalog.CollateClause;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.RowExpression;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.types.VectorType;
import meridian.sql.syntax.SequenceOptions;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.TableElement;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;

/// Defines new columns, with their defaults, identities and generated values.
record Columns(Draft draft) {
  private static final int COLUMNS_MAX = 1_600;
  private static final Map<String, Type<?>> SERIALS =
      Map.of(
          "smallserial",
          INT2,
          "serial2",
          INT2,
          "serial",
          INT4,
          "serial4",
          INT4,
          "bigserial",
          INT8,
          "serial8",
          INT8);

  private static Optional<Type<?>> serial(TypeName type) {
    return type.parts().size() == 1 || type.parts().getFirst().equals("pg_catalog")
        ? Optional.ofNullable(SERIALS.get(type.name()))
        : Optional.empty();
  }

  Field field(TableElement.Column column) {
    Optional<Type<?>> serial = serial(column.type());
    if (serial.isPresent()
        && (column.type().dimensions() > 0 || !column.type().modifiers().isEmpty())) {
      throw SqlError.unsupported("a serial with a size or dimensions", "use an integer type");
    }
    Field field =
        serial
            .map(type -> new Field(column.name(), type))
            .orElseGet(() -> field(column.name(), column.type(), column.collation()));
    boolean isCounted =
        serial.isPresent() || column.value().orElse(null) instanceof TableElement.Identity;
    if ((serial.isPresent() && column.value().isPresent())
        || (isCounted && column.isNotNull().equals(Optional.of(false)))) {
      throw SqlState.SYNTAX_ERROR.error(
          "conflicting declarations for column \"%s\"", column.name());
    }
    return field;
  }

  Field field(String name, TypeName written, Optional<String> collation) {
    Field type = draft.binder().type(written);
    if (collation.isPresent()) {
      requireCollatable(type.type());
    }
    return type.named(name).collated(collation);
  }

  /// Returns the stored type of a domain or an attribute, which names a user's type.
  String userTypeText(TypeName written, Field field) {
    if (field.collateClause().isPresent()) {
      throw SqlError.unsupported(
          "another collation for the type " + field.type() + " in a domain or a composite type",
          "use its base type");
    }
    return new Routines(draft).typeText(written);
  }

  static void requireCollatable(Type<?> type) {
    if (ColumnTypes.element(type.base()).category() != Category.STRING) {
      throw SqlState.DATATYPE_MISMATCH.error("collations are not supported by type %s", type);
    }
  }

  /// Returns a nullable column without a default.
  ColumnDefinition definition(Field field, int place) {
    if (place >= COLUMNS_MAX) {
      throw SqlState.TOO_MANY_COLUMNS.error("tables can have at most %d columns", COLUMNS_MAX);
    }
    if (Naming.isSystemColumn(field.name())) {
      throw SqlState.DUPLICATE_COLUMN.error(
          "column name \"%s\" conflicts with a system column name", field.name());
    }
    return typed(
        new ColumnDefinition(
            Naming.storable(field.name()),
            place,
            "",
            true,
            new Filling.Nothing(),
            Optional.empty(),
            "",
            Optional.empty(),
            ColumnDeclaration.NONE),
        field);
  }

  ColumnDefinition typed(ColumnDefinition column, Field field) {
    Type<?> type = field.type();
    requireConcrete(field);
    if (type instanceof VectorType) {
      throw SqlError.unsupported("a column of type " + type, "use an ordinary array type");
    }
    String encoding = ColumnTypes.encoding(type, field.modifier());
    Optional<String> userType =
        Oids.owner(draft.stored(), type.oid()).map(found -> draft.names().of(found).stored());
    return column.typed(
        encoding,
        column
            .declared()
            .typed(
                CollateClause.appended(
                    userType.isPresent() ? "" : ColumnTypes.declared(type, field.modifier()),
                    field.collateClause()),
                userType));
  }

  static void requireConcrete(Field field) {
    Category category = ColumnTypes.element(field.type()).category();
    if (category == Category.PSEUDO || category == Category.UNKNOWN) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "column \"%s\" has pseudo-type %s", field.name(), field.type());
    }
  }

  /// Applies the clauses of a new column that need no binding.
  void declare(long table, TableElement.Column written) {
    ColumnDefinition column = Lookup.column(draft.table(table), written.name());
    boolean isSerial = serial(written.type()).isPresent();
    if (isSerial || written.isNotNull().orElse(false)) {
      draft.editColumn(table, column.place(), old -> old.nullable(false));
    }
    if (isSerial) {
      Definition.Sequence sequence =
          new SequenceEdits(draft).createFor(table, column, SequenceOptions.NONE, false);
      String next =
          StoredSql.MARK
              + "nextval("
              + Token.literal(StoredSql.name(sequence.number(), draft.names().of(sequence).name()))
              + ")";
      draft.editColumn(
          table,
          column.place(),
          old ->
              old.with(new Filling.Default(next))
                  .with(old.declared().owning(List.of(sequence.number()))));
    }
    switch (written.value().orElse(null)) {
      case TableElement.Identity identity -> addIdentity(table, column, identity);
      case TableElement.Generated(String sql) ->
          draft.editColumn(table, column.place(), old -> old.with(new Filling.Generated(sql)));
      case null, default -> {}
    }
  }

  void addIdentity(long table, ColumnDefinition column, TableElement.Identity identity) {
    long sequence =
        new SequenceEdits(draft).createFor(table, column, identity.options(), true).number();
    draft.editColumn(
        table,
        column.place(),
        old -> old.nullable(false).with(new Filling.Identity(sequence, identity.isAlways())));
  }

  /// Stores the default or the generated value of a new column.
  void bindValue(long table, TableElement.Column written) {
    ColumnDefinition column = Lookup.column(draft.table(table), written.name());
    switch (written.value().orElse(null)) {
      case TableElement.Default(String sql) -> setDefault(table, column, sql);
      case TableElement.Generated(String sql) -> setGenerated(table, column, sql);
      case null, default -> {}
    }
  }

  void setDefault(long table, ColumnDefinition column, String sql) {
    Field field = draft.catalog().field(column);
    String stored = initial(sql, field);
    // Only for a domain does DEFAULT NULL differ from no default.
    boolean isNone =
        stored.equalsIgnoreCase(StoredSql.MARK + "NULL") && !(field.type() instanceof DomainType);
    draft.editColumn(
        table,
        column.place(),
        old -> old.with(isNone ? new Filling.Nothing() : new Filling.Default(stored)));
  }

  /// Returns the stored form of the default of a column or a domain.
  String initial(String sql, Field target) {
    if (!StatementParser.locatedExpression(sql).columns().isEmpty()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cannot use column reference in DEFAULT expression");
    }
    return draft.normalizer().expression(sql, List.of(), Optional.of(target)).stored();
  }

  private void setGenerated(long table, ColumnDefinition column, String sql) {
    TableDescription description = draft.description(table);
    List<RecordType> row = List.of(TableRules.row(description));
    Scalar value = draft.normalizer().expression(sql, row, Optional.empty()).value();
    if (Scalars.columns(value).stream()
        .anyMatch(
            position ->
                description.columns().get(position).stored().filling()
                    instanceof Filling.Generated)) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "cannot use a generated column in a column generation expression");
    }
    requireImmutable(value, "generation expression");
    String stored =
        draft
            .normalizer()
            .expression(sql, row, Optional.of(draft.catalog().field(column)))
            .stored();
    draft.editColumn(table, column.place(), old -> old.with(new Filling.Generated(stored)));
  }

  static void requireImmutable(Scalar value, String place) {
    if (value.contains(
        part ->
            part instanceof Scalar.Call call
                && call.function().volatility() != Overload.Volatility.IMMUTABLE
                && !call.is(Forms.CHECK)
                && !call.is(Forms.UNFOLDED))) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "functions in %s must be marked IMMUTABLE", place);
    }
  }

  /// Adds a column to a table that may have rows. They are copied only if their values differ.
  void add(long table, TableElement.Column written) {
    int place = draft.table(table).placesUsed();
    Field field = field(written);
    ColumnDefinition plain = definition(field, place);
    draft.edit(table, old -> old.withColumns(Relation.concat(old.columns(), List.of(plain))));
    declare(table, written);
    bindValue(table, written);

    TableDescription description = draft.description(table);
    TableDescription.Column column = description.columns().get(description.position(place));
    var part = new Part.Column(table, place);
    if (column.stored().filling() instanceof Filling.Generated(String sql)) {
      // The copy computes the generated columns itself.
      draft.copy(table).put(place, new Scalar.Constant(field.type().base(), null));
      draft.columnWork.put(part, new ColumnWork.Compute(sql));
      return;
    }
    TableRules.initial(draft.catalog(), description, column)
        .ifPresent(
            value -> {
              if (Scalars.isVolatile(value)
                  || (field.type() instanceof DomainType<?> domain && domain.hasConstraints())) {
                draft.copy(table).put(place, value);
                sharedDefault(column.stored(), value)
                    .ifPresent(sql -> draft.columnWork.put(part, new ColumnWork.Compute(sql)));
                return;
              }
              Optional<Value> added =
                  Optional.ofNullable(
                          new RowExpression(value, List.of()).evaluate(Frame.NO_ROW, draft.context))
                      .map(result -> encoded(result, field));
              draft.editColumn(table, place, old -> old.addedAs(added));
            });
  }

  /// Returns the default of a new column, if every session that writes a row can evaluate it.
  private Optional<String> sharedDefault(ColumnDefinition column, Scalar value) {
    boolean dependsOnSession =
        value.contains(
            part ->
                part instanceof Scalar.Call call
                    && !call.is(Forms.CHECK)
                    && (call.function().body() instanceof Body.UserDefined
                        ? call.function().volatility() != Overload.Volatility.IMMUTABLE
                        : call.function().volatility() == Overload.Volatility.STABLE
                            && !call.function().kind().isCast()));
    return TableRules.initialText(draft.catalog(), column)
        .filter(
            sql ->
                !dependsOnSession
                    && draft
                        .before
                        .stored()
                        .definitions()
                        .keySet()
                        .containsAll(StoredTexts.objects(sql)));
  }

  private static Value encoded(Object value, Field field) {
    var out = new TupleWriter();
    field.type().erased().store(out, value, field.modifier());
    return Value.wrap(out.toBytes());
  }
}
