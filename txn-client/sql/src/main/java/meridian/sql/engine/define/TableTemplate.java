package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.system.KeyTexts;
import meridian.sql.engine.system.ObjectTexts;
import meridian.sql.engine.system.Style;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.CreateIndex;
import meridian.sql.syntax.SequenceOptions;
import meridian.sql.syntax.SequenceOptions.Option;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.TableElement;
import meridian.sql.syntax.TableElement.Copied;

/// The table that LIKE names. It describes its parts as the statements that create them would.
record TableTemplate(Draft draft, TableDefinition table, Set<Copied> included) {
  static TableTemplate of(Draft draft, TableElement.Like like) {
    if (draft.names().type(like.table()).orElse(null) instanceof Definition.CompositeType
        || (draft.names().relation(like.table()).isEmpty()
            && draft.catalog().withSystem().table(like.table()).isPresent())) {
      throw SqlError.unsupported(
          "LIKE with a composite type or a system table", "list the columns");
    }
    return new TableTemplate(
        draft, draft.lookup().table(like.table(), "LIKE with a view"), like.included());
  }

  /// Returns a partitioned table as the template for the columns of its partitions.
  static TableTemplate ofParent(Draft draft, TableDefinition parent) {
    return new TableTemplate(draft, parent, Set.of(Copied.DEFAULTS, Copied.GENERATED));
  }

  List<TableElement.Column> columns() {
    return table.visibleColumns().stream().map(this::column).toList();
  }

  TableElement.Column column(ColumnDefinition column) {
    Field field = draft.catalog().field(column);
    String type =
        Oids.owner(draft.stored(), field.type().oid())
            .map(
                own ->
                    draft.names().of(own).sql() + (field.type() instanceof ArrayType ? "[]" : ""))
            .orElseGet(() -> ColumnTypes.declared(field.type(), field.modifier()));
    return new TableElement.Column(
        column.name(),
        ColumnTypes.parse(type),
        field.collateClause(),
        Optional.of(!column.isNullable()),
        value(column),
        List.of());
  }

  private Optional<TableElement.Value> value(ColumnDefinition column) {
    return switch (column.filling()) {
      case Filling.Nothing _ -> Optional.empty();
      case Filling.Default(String sql) ->
          ifIncluded(Copied.DEFAULTS, () -> new TableElement.Default(text(sql)));
      case Filling.Generated(String sql) ->
          ifIncluded(Copied.GENERATED, () -> new TableElement.Generated(text(sql)));
      // Earlier formats store a serial like an identity column.
      case Filling.Identity(long sequence, boolean isAlways)
          when column.declared().isSerial() && !isAlways ->
          ifIncluded(
              Copied.DEFAULTS,
              () ->
                  new TableElement.Default(
                      new ObjectTexts(draft.catalog()).nextValue(draft.stored().get(sequence))));
      case Filling.Identity(long sequence, boolean isAlways) ->
          ifIncluded(
              Copied.IDENTITY,
              () ->
                  new TableElement.Identity(
                      isAlways, options((Definition.Sequence) draft.stored().get(sequence))));
    };
  }

  private Optional<TableElement.Value> ifIncluded(Copied part, Supplier<TableElement.Value> value) {
    return included.contains(part) ? Optional.of(value.get()) : Optional.empty();
  }

  private static SequenceOptions options(Definition.Sequence sequence) {
    return new SequenceOptions(
        Map.of(
            Option.START, OptionalLong.of(sequence.first()),
            Option.INCREMENT, OptionalLong.of(sequence.step()),
            Option.MINVALUE, OptionalLong.of(sequence.least()),
            Option.MAXVALUE, OptionalLong.of(sequence.most())),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private String text(String stored) {
    requireTranslated(stored);
    return draft.catalog().printer().expression(stored);
  }

  private void requireTranslated(String stored) {
    if (!StoredSql.isCurrent(stored)) {
      throw SqlError.unsupported(
          "copying an expression of " + table.name() + " that is in H2's dialect",
          "list the columns");
    }
  }

  /// Returns the checks and the keys. As in PostgreSQL, foreign keys are never copied.
  List<TableElement.Constraint> constraints() {
    String expiry = ExpiryPolicy.of(table).map(ExpiryPolicy::constraint).orElse("");
    var copies = new ArrayList<TableElement.Constraint>();
    for (ConstraintDefinition one : table.constraints()) {
      if (SchemaChangeGuards.isGuard(one.name()) || one.name().equals(expiry)) {
        continue;
      }
      if (one instanceof ConstraintDefinition.Check check
          && included.contains(Copied.CONSTRAINTS)) {
        copies.add(
            new TableElement.Check(Optional.of(Names.of(check)), text(check.expression()), false));
      } else if (one instanceof ConstraintDefinition.Unique key
          && !key.isImplied()
          && included.contains(Copied.INDEXES)) {
        copies.add(key(key));
      }
    }
    return copies;
  }

  TableElement.Key key(ConstraintDefinition.Unique key) {
    IndexDefinition index = table.index(key.index()).orElseThrow();
    return new TableElement.Key(
        Optional.empty(),
        key.isPrimary(),
        table.columnNames(key.places()),
        new TableElement.IndexOptions(
            index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL,
            table.columnNames(index.declared().included()),
            Optional.empty(),
            key.timing()));
  }

  /// Gives the new table the other indexes, and the comments.
  void complete(long copy) {
    QualifiedName name = draft.names().of(draft.table(copy));
    if (included.contains(Copied.INDEXES)) {
      table.indexes().stream()
          .filter(index -> !index.isOfConstraint() && index.isFilled())
          .filter(index -> !SchemaChangeGuards.isGuard(index.name()))
          .forEach(index -> new Indexes(draft).create(index(index, name)));
    }
    if (included.contains(Copied.COMMENTS)) {
      copyComments(List.of(name.schema(), name.name()));
    }
  }

  CreateIndex index(IndexDefinition index, QualifiedName owner) {
    index.computed().stream()
        .flatMap(IndexExpressions::terms)
        .forEach(term -> requireTranslated(term.sql()));
    String sql = new KeyTexts(draft.catalog(), table).index(index, "copy", "", Style.WRITTEN);
    var original = (CreateIndex) StatementParser.parse(sql).statement();
    return new CreateIndex(
        Optional.empty(),
        false,
        List.of(owner.schema(), owner.name()),
        original.isUnique(),
        false,
        original.method(),
        original.keys(),
        original.options(),
        original.predicate(),
        false);
  }

  private void copyComments(List<String> copy) {
    if (draft.stored().all(Definition.Comment.class).stream()
        .anyMatch(comment -> comment.owner() == table.number())) {
      throw SqlError.unsupported(
          "copying the comments on indexes and constraints", "add EXCLUDING COMMENTS");
    }
    for (ColumnDefinition column : table.visibleColumns()) {
      if (!column.comment().isEmpty()) {
        var target =
            new SchemaStatement.Target(
                SchemaStatement.Kind.COLUMN, List.of(column.name()), Optional.empty(), copy);
        new Comments(draft).set(new SchemaStatement.Comment(target, column.comment()));
      }
    }
  }
}
