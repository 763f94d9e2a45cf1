package meridian.sql.engine.system;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.Action;
import meridian.sql.catalog.ConstraintDefinition.Check;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.SystemObjects.Text;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Adds the indexes and constraints of one table to the system tables.
record KeyRows(DefinitionRows definitions, TableDefinition table, Row relation) {
  private Contents rows() {
    return definitions.rows();
  }

  void addAll() {
    if (table.indexes().size() + table.constraints().size() >= Oids.PER_DEFINITION) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "table %s has %d or more indexes and constraints, which pg_catalog cannot list: drop some",
          table.name(), Oids.PER_DEFINITION);
    }
    for (IndexDefinition index : table.indexes()) {
      definitions.catalog().names().indexName(table, index).ifPresent(name -> index(index, name));
    }
    int oid = relation.oid() + Oids.PER_DEFINITION;
    for (ConstraintDefinition constraint : table.constraints()) {
      // A guard may yet be withdrawn, so a dump must not make it permanent.
      if (SchemaChangeGuards.isGuard(constraint.name())
          || (constraint instanceof Unique key && key.isImplied())) {
        continue;
      }
      Row row =
          rows()
              .constraint(--oid, relation.number("relnamespace"), Names.of(constraint))
              .set("conrelid", relation.oid())
              .set("condeferrable", constraint.timing().isDeferrable())
              .set("condeferred", constraint.timing() == ConstraintTiming.DEFERRED);
      rows().dependency(row, "a", "pg_class", relation.oid());
      switch (constraint) {
        case Check check -> check(row, check);
        case Unique key -> unique(row, key);
        case ForeignKey key -> foreignKey(row, key);
      }
    }
  }

  /// A key of an index.
  ///
  /// @param column its number, or 0 for an expression
  private record Key(String text, int column, Field field) {}

  private Key key(ColumnDefinition column) {
    return new Key(
        Identifiers.quoteIdent(column.name()),
        number(table, column),
        definitions.catalog().field(column));
  }

  private Key key(IndexExpressions.Term term, Row index) {
    String text = definitions.expression(term.sql(), index);
    Optional<String> function = calledFunction(text);
    return table.visibleColumns().stream()
        .filter(column -> Identifiers.quoteIdent(column.name()).equals(text))
        .findFirst()
        .map(this::key)
        .orElseGet(
            () ->
                new Key(
                    function.isPresent() ? text : "(" + text + ")",
                    0,
                    new Field(function.orElse("expr"), typeOf(term))));
  }

  /// An expression that is one call needs no parentheses in an index, and gives its key a name.
  private static Optional<String> calledFunction(String text) {
    var in = new Tokens(Lexer.tokens(text, Profile.EXACT), Profile.EXACT);
    Token first = in.next();
    return first.isName() && !first.is("NOT") && in.skipGroup() && in.isAtEnd()
        ? Optional.of(first.value())
        : Optional.empty();
  }

  /// A table whose expressions cannot be bound is still listed, so that it can be repaired.
  private Type<?> typeOf(IndexExpressions.Term term) {
    try {
      RecordType row = (RecordType) definitions.catalog().type(table);
      return definitions
          .catalog()
          .storedBinder()
          .expression(StatementParser.expression(term.sql()), List.of(row))
          .type();
    } catch (SqlError invalid) {
      return UNKNOWN;
    }
  }

  private void index(IndexDefinition index, String name) {
    IndexDeclaration shown = index.shown();
    String method = shown.method().isEmpty() ? "btree" : shown.method();
    Row own =
        rows()
            .relation(oidOf(table, index.number()), relation.number("relnamespace"), name, "i")
            .set("relam", rows().only("pg_am", "amname", method).oid())
            .set(
                "reltablespace",
                Placement.ByColumn.isGlobal(table, index)
                    ? rows().only("pg_tablespace", "spcname", "pg_default").oid()
                    : relation.number("reltablespace"));
    relation.set("relhasindex", true);
    rows().dependency(own, "a", "pg_class", relation.oid());
    List<Key> keys =
        index
            .computed()
            .map(all -> all.keys().stream().map(term -> key(term, own)).toList())
            .orElseGet(() -> index.places().stream().map(table::columnAt).map(this::key).toList());
    List<Row> attributes = keys.stream().map(key -> rows().attribute(own, key.field())).toList();
    boolean isUnique = index.kind() != IndexDefinition.Kind.PLAIN;
    Row row =
        rows()
            .add("pg_index")
            .set("indexrelid", own.oid())
            .set("indrelid", relation.oid())
            .set("indnatts", keys.size())
            .set("indnkeyatts", keys.size())
            .set("indisunique", isUnique)
            .set("indisprimary", index.kind() == IndexDefinition.Kind.PRIMARY)
            .set("indnullsnotdistinct", !nulls(index).isEmpty())
            .set("indisvalid", index.isFilled() && !SchemaChangeGuards.isGuard(name))
            .set("indkey", keys.stream().map(Key::column).toList())
            .set("indoption", Collections.nCopies(keys.size(), 0))
            .set(
                "indcollation", attributes.stream().map(one -> one.number("attcollation")).toList())
            .set(
                "indclass",
                IntStream.range(0, keys.size())
                    .mapToObj(
                        i ->
                            operatorClass(
                                keys.get(i).field().type().base(), shown.operatorClass(i)))
                    .toList());
    Optional<String> predicate =
        index
            .computed()
            .flatMap(IndexExpressions::predicate)
            .map(term -> definitions.expression(term.sql(), own));
    predicate.ifPresent(text -> row.set("indpred", "(" + text + ")"));
    keys.stream()
        .filter(key -> key.column() == 0)
        .map(Key::text)
        .reduce((a, b) -> a + ", " + b)
        .ifPresent(text -> row.set("indexprs", text));

    List<String> texts = keys.stream().map(Key::text).toList();
    rows().defineKeys(own.oid(), texts);
    rows()
        .define(
            Text.INDEX,
            own.oid(),
            isPretty ->
                "CREATE %sINDEX %s ON %s USING %s (%s)%s%s"
                    .formatted(
                        isUnique ? "UNIQUE " : "",
                        Identifiers.quoteIdent(name),
                        isPretty
                            ? definitions.catalog().printer().name(table)
                            : definitions.qualifiedNameOf(table),
                        method,
                        shown.keyList(texts),
                        nulls(index),
                        predicate
                            .map((isPretty ? " WHERE %s" : " WHERE (%s)")::formatted)
                            .orElse("")));
  }

  private int operatorClass(Type<?> type, String declared) {
    String family =
        switch (type) {
          case ArrayType _ -> "array";
          case EnumType _ -> "enum";
          default -> type.equals(VARCHAR) ? "text" : type.name().replace("cidr", "inet");
        };
    return rows()
        .with("pg_opclass", "opcname", declared.isEmpty() ? family + "_ops" : declared)
        .stream()
        .map(Row::oid)
        .findFirst()
        .orElse(0);
  }

  private static String nulls(IndexDefinition index) {
    return index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL ? " NULLS NOT DISTINCT" : "";
  }

  private void check(Row row, Check check) {
    relation.set("relchecks", relation.number("relchecks") + 1);
    definitions.check(row, check.expression());
    List<Integer> columns =
        table.visibleColumns().stream()
            .filter(column -> StoredTexts.reads(check.expression(), column.name()))
            .map(column -> number(table, column))
            .toList();
    if (!columns.isEmpty()) {
      row.set("conkey", columns);
    }
  }

  private void unique(Row row, Unique key) {
    int index = oidOf(table, key.index());
    row.set("contype", key.isPrimary() ? "p" : "u")
        .set("conkey", numbers(table, key.places()))
        .set("conindid", index);
    rows().dependency(new Row("pg_class").set("oid", index), "i", "pg_constraint", row.oid());
    String kind =
        key.isPrimary() ? "PRIMARY KEY" : "UNIQUE" + nulls(table.index(key.index()).orElseThrow());
    rows()
        .define(
            Text.CONSTRAINT, row.oid(), _ -> kind + " (" + columnList(table, key.places()) + ")");
  }

  private void foreignKey(Row row, ForeignKey key) {
    TableDefinition parent = definitions.catalog().stored().table(key.parent()).orElseThrow();
    int index = oidOf(parent, ((Unique) parent.constraint(key.key()).orElseThrow()).index());
    row.set("contype", "f")
        .set("conkey", numbers(table, key.places()))
        .set("confrelid", Oids.of(parent))
        .set("confkey", numbers(parent, key.parentPlaces()))
        .set("conindid", index)
        .set("confupdtype", code(key.onUpdate()))
        .set("confdeltype", code(key.onDelete()))
        .set("confmatchtype", "s");
    rows().dependency(row, "n", "pg_class", Oids.of(parent));
    rows().dependency(row, "n", "pg_class", index);
    rows()
        .define(
            Text.CONSTRAINT,
            row.oid(),
            _ ->
                "FOREIGN KEY (%s) REFERENCES %s(%s)%s%s%s"
                    .formatted(
                        columnList(table, key.places()),
                        definitions.catalog().printer().name(parent),
                        columnList(parent, key.parentPlaces()),
                        clause("UPDATE", key.onUpdate()),
                        clause("DELETE", key.onDelete()),
                        key.timing().clause()));
  }

  private static String clause(String event, Action action) {
    return action == Action.NO_ACTION ? "" : " ON " + event + " " + action.name().replace('_', ' ');
  }

  private static String code(Action action) {
    return switch (action) {
      case NO_ACTION -> "a";
      case RESTRICT -> "r";
      case CASCADE -> "c";
      case SET_NULL -> "n";
      case SET_DEFAULT -> "d";
    };
  }

  private static int oidOf(TableDefinition table, int index) {
    return Oids.of(table) + 1 + table.indexes().indexOf(table.index(index).orElseThrow());
  }

  private static String columnList(TableDefinition table, List<Integer> places) {
    return table.columnList(places, Identifiers::quoteIdent);
  }

  private static List<Integer> numbers(TableDefinition table, List<Integer> places) {
    return places.stream().map(place -> number(table, table.columnAt(place))).toList();
  }

  private static int number(TableDefinition table, ColumnDefinition column) {
    return table.visibleColumns().indexOf(column) + 1;
  }
}
