package meridian.sql.engine.define;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import meridian.sql.catalog.CollateClause;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Domains;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.StoredQuery;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.TableElement;
import meridian.sql.syntax.Token;

/// Creates and alters enums and composite types.
record UserTypes(Draft draft) {
  QualifiedName created(List<String> written) {
    QualifiedName name = draft.naming().created(written);
    draft.naming().requireFreeType(name);
    return name;
  }

  void create(SchemaStatement.CreateEnum statement) {
    QualifiedName name = created(statement.name());
    statement.labels().forEach(UserTypes::checkLabel);
    if (Set.copyOf(statement.labels()).size() < statement.labels().size()) {
      throw SqlState.UNIQUE_VIOLATION.error(
          "the labels of enum \"%s\" are not distinct", name.name());
    }
    draft.put(new Definition.EnumType(draft.nextNumber(name), name.stored(), statement.labels()));
  }

  void create(SchemaStatement.CreateComposite statement) {
    QualifiedName name = created(statement.name());
    draft.naming().requireFreeRelation(name);
    Naming.requireDistinctColumns(
        statement.attributes().stream().map(TableElement.Column::name).toList());
    draft.put(
        new Definition.CompositeType(
            draft.nextNumber(name),
            name.stored(),
            statement.attributes().stream().map(this::attribute).toList()));
  }

  private Definition.CompositeType.Attribute attribute(TableElement.Column written) {
    Field field = new Columns(draft).field(written.name(), written.type(), written.collation());
    Type<?> element = ColumnTypes.element(field.type());
    Columns.requireConcrete(field);
    String type =
        switch (Oids.owner(draft.stored(), element.oid()).orElse(null)) {
          case null -> ColumnTypes.declared(field.type(), field.modifier());
          case Definition.UserType _ -> new Columns(draft).userTypeText(written.type(), field);
          default ->
              throw SqlError.unsupported(
                  "an attribute of the row type " + element, "use a composite type");
        };
    return new Definition.CompositeType.Attribute(
        written.name(), CollateClause.appended(type, field.collateClause()));
  }

  private static void checkLabel(String label) {
    if (!Identifiers.truncated(label).equals(label)) {
      throw SqlState.INVALID_NAME.error(
          "invalid enum label \"%s\": labels must be 63 bytes or less", label);
    }
  }

  private Definition.EnumType enumType(List<String> name) {
    if (draft.lookup().type(name, Kind.TYPE) instanceof Definition.EnumType type) {
      return type;
    }
    throw SqlState.WRONG_OBJECT_TYPE.error("%s is not an enum", name.getLast());
  }

  private static int position(Definition.EnumType type, String label) {
    if (!type.labels().contains(label)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("\"%s\" is not an existing enum label", label);
    }
    return type.labels().indexOf(label);
  }

  private static SqlError duplicate(String label) {
    return SqlState.DUPLICATE_OBJECT.error("enum label \"%s\" already exists", label);
  }

  void add(SchemaStatement.AddLabel statement) {
    Definition.EnumType type = enumType(statement.type());
    checkLabel(statement.label());
    if (type.labels().contains(statement.label())) {
      draft.failUnless(statement.ifNotExists(), duplicate(statement.label()));
      return;
    }
    draft.put(
        type.withLabel(
            statement
                .neighbor()
                .map(label -> position(type, label) + (statement.isBefore() ? 0 : 1))
                .orElse(type.labels().size()),
            statement.label()));
  }

  /// Rows and stored texts hold the label, so all of them change.
  void rename(SchemaStatement.RenameLabel statement) {
    Definition.EnumType type = enumType(statement.type());
    checkLabel(statement.to());
    var labels = new ArrayList<>(type.labels());
    labels.set(position(type, statement.from()), statement.to());
    if (type.labels().contains(statement.to())) {
      throw duplicate(statement.to());
    }
    Type<?> bound = draft.catalog().type(type);
    for (TableDefinition table : draft.stored().all(TableDefinition.class)) {
      if (draft.stored().containersOf(type).stream()
          .anyMatch(outer -> !outer.equals(type) && outer.isUsedBy(table))) {
        throw SqlError.unsupported(
            "renaming a label that " + table.name() + " stores within a domain or a composite type",
            "add the new label, and update the rows");
      }
      if (type.isUsedBy(table) && table.isPartitioned()) {
        throw SqlError.unsupported(
            "renaming a label that the partitioned table " + table.name() + " uses",
            "add the new label, and update the rows");
      }
      if (type.isUsedBy(table)) {
        TableDescription description = draft.description(table.number());
        Map<Integer, Scalar> values = draft.copy(table.number());
        for (ColumnDefinition column : table.columns()) {
          Scalar.Column old = description.reference(description.position(column.place()));
          if (ColumnTypes.element(old.type()).equals(bound)) {
            values.put(column.place(), relabeled(old, statement));
          }
        }
      }
    }
    draft.editAll(one -> relabeled(one, bound, statement));
    draft.put(
        new Definition.EnumType(
            type.number(), type.name(), labels, type.orders(), type.renames() + 1));
  }

  private static Scalar relabeled(Scalar.Column column, SchemaStatement.RenameLabel rename) {
    Body.Unary<Object, Object> body = value -> relabeled(value, rename);
    var function =
        new Overload(
            Overload.Kind.FUNCTION,
            "relabel",
            List.of(column.type()),
            column.type(),
            Overload.Volatility.IMMUTABLE,
            true,
            false,
            List.of(),
            List.of(),
            body);
    return new Scalar.Call(function, column.type(), column);
  }

  private Definition relabeled(
      Definition definition, Type<?> type, SchemaStatement.RenameLabel rename) {
    Normalizer normalizer = draft.normalizer();
    Function<List<RecordType>, UnaryOperator<String>> over =
        rows ->
            sql ->
                StoredSql.isCurrent(sql)
                    ? normalizer.withLabelRenamed(sql, rows, type, rename.from(), rename.to())
                    : sql;
    return switch (definition) {
      case TableDefinition table ->
          table.mapExpressions(
              over.apply(List.of(TableRules.row(draft.description(table.number())))));
      case ViewDefinition view when StoredSql.isCurrent(view.query()) ->
          view.reading(
              normalizer.withLabelRenamed(
                  StoredQuery.parse(view.query()), type, rename.from(), rename.to()),
              view.tables());
      case Definition.Domain domain ->
          domain.mapTerms(
              term ->
                  term.map(
                      over.apply(List.of(Domains.value(Domains.base(draft.catalog(), domain))))));
      case Definition.Trigger trigger ->
          trigger.with(
              trigger
                  .source()
                  .mapCondition(
                      over.apply(
                          TableRules.oldAndNew(
                              draft.description(
                                  Dependencies.tableOf(draft.names(), trigger).number())))));
      case Definition.Routine function ->
          new Definition.Routine(
              function.number(),
              function.name(),
              function
                  .source()
                  .mapParameters(
                      one ->
                          one.with(
                              one.initial().map(sql -> relabeled(sql, one.type(), type, rename)))),
              function.comment());
      default -> definition;
    };
  }

  /// The default of a parameter that has a user's type is a literal without a cast.
  private String relabeled(
      String initial, String declared, Type<?> type, SchemaStatement.RenameLabel rename) {
    Type<?> own = draft.catalog().typeOfText(declared);
    if (!ColumnTypes.element(own).equals(type)
        || !(StatementParser.expression(initial) instanceof Expr.Literal literal
            && literal.token().category() == Token.Category.STRING)) {
      return initial;
    }
    Type<Object> erased = own.erased();
    Object value = erased.parse(literal.token().value(), NeutralContext.INSTANCE);
    return Token.literal(erased.format(relabeled(value, rename), NeutralContext.INSTANCE));
  }

  private static Object relabeled(Object value, SchemaStatement.RenameLabel rename) {
    ArrayValue.Mapping label = one -> rename.from().equals(one) ? rename.to() : one;
    return value instanceof ArrayValue array
        ? array.map(label)
        : requireNonNull(label.apply(value));
  }
}
