package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.sql.syntax.SchemaAction.ObjectKind;

/// Parses schema changes and settings as far as needed to find their names, expressions and
/// queries, and the clauses that H2 lacks.
record DefinitionParser(Tokens in, QueryParser queries, UtilityBuilder out) {
  private static final Set<String> MODIFIERS =
      Token.words("OR REPLACE FORCE CACHED MEMORY LOCAL GLOBAL");

  Statement statement() {
    if (in.take("DO")) {
      return routines().block();
    }
    String verb =
        in.takeAny(
            "CREATE",
            "ALTER",
            "DROP",
            "TRUNCATE",
            "COMMENT ON",
            "SET",
            "CALL",
            "SHOW TABLES",
            "REFRESH");
    switch (verb) {
      case "CREATE", "ALTER", "DROP" -> definition(verb);
      case "TRUNCATE" -> {
        out.replace(() -> in.take("TABLE"), "TABLE");
        out.name(Statement.Role.RELATION);
        if (in.is("RESTART", "IDENTITY")) {
          throw new SqlError(
              "0A000",
              "RESTART IDENTITY: run ALTER TABLE t ALTER COLUMN id RESTART WITH 1 afterwards");
        }
      }
      case "COMMENT ON" -> comment();
      case "SET" -> setting();
      case "REFRESH" -> refresh();
      case "CALL" -> evaluated(queries.expressions()::expression);
      case "SHOW TABLES" -> out.replace(() -> {}, in.isAtEnd() ? "FROM main" : "");
      default -> {}
    }
    while (!in.isAtEnd() && out.isForH2()) {
      copyToken();
    }
    return out.build();
  }

  private RoutineParser routines() {
    return new RoutineParser(in, queries.expressions(), out);
  }

  private void copyToken() {
    if (in.is(Token.Category.PARAMETER) || in.isSubquery()) {
      evaluated(queries.expressions()::operand);
    } else {
      in.next();
    }
  }

  private void evaluated(Supplier<Expr> reader) {
    out.add(() -> new Statement.Evaluated(reader.get(), Optional.empty()));
  }

  private void setting() {
    if (in.take("@")) {
      in.label();
      in.takeAny("=", "TO");
      evaluated(queries.expressions()::expression);
      out.act(new SchemaAction.SetVariable());
    } else if (in.peek().value().equalsIgnoreCase("LAZY_QUERY_EXECUTION")) {
      // Rows would be read after their statement has ended.
      throw new SqlError("0A000", "LAZY_QUERY_EXECUTION: use setFetchSize to stream rows");
    } else if (in.take("SESSION", "CHARACTERISTICS", "AS", "TRANSACTION")) {
      isolation(true);
    } else if (in.take("TRANSACTION")) {
      isolation(false);
    } else if (in.is("TIMEZONE")) {
      out.replace(() -> in.expectAny("TIMEZONE =", "TIMEZONE TO"), "TIME ZONE");
    } else if (in.is("SEARCH_PATH")) {
      out.replace(
          () -> {
            in.expectAny("SEARCH_PATH =", "SEARCH_PATH TO");
            out.act(
                new SchemaAction.SetSearchPath(
                    in.take("DEFAULT") ? List.of() : in.list(() -> in.next().value())));
          },
          "SCHEMA \"main\"");
    }
  }

  private void isolation(boolean isForSession) {
    if (in.take("ISOLATION", "LEVEL")) {
      out.act(
          new SchemaAction.SetIsolation(
              in.is("SERIALIZABLE") || in.is("REPEATABLE"), isForSession));
    }
  }

  private void definition(String verb) {
    if (routines().statement(verb, in.take("OR", "REPLACE"))) {
      return;
    }
    boolean isForced = false;
    while (in.peek().isAny(MODIFIERS)) {
      isForced |= in.next().is("FORCE");
    }
    if (in.is("TEMP") || in.is("TEMPORARY")) {
      throw SqlError.unsupported(
              verb + " " + in.peek().key() + " " + in.peek(1).key(),
              "there are no temporary tables or other temporary objects")
          .at(in.offset());
    }
    out.omitAny("UNLOGGED");
    UnsupportedFeatures.checkObject(verb, in);
    if (verb.equals("CREATE") && in.peek().isAny(Set.of("UNIQUE", "HASH", "SPATIAL", "INDEX"))) {
      new IndexParser(in, queries.expressions()).create(out);
      return;
    }
    if (materializedViewAsTable()) {
      materializedView(verb);
      return;
    }
    String word =
        in.takeAny("TABLE", "VIEW", "INDEX", "SEQUENCE", "SCHEMA", "TYPE", "EXTENSION", "DOMAIN");
    if (word.isEmpty()) {
      return;
    }
    ObjectKind kind = ObjectKind.valueOf(word);
    if (kind == ObjectKind.INDEX && in.peek(1).isName()) {
      out.omitAny("CONCURRENTLY");
    }
    out.condition();
    if (kind == ObjectKind.SCHEMA
        || kind == ObjectKind.TYPE
        || kind == ObjectKind.DOMAIN
        || kind == ObjectKind.EXTENSION) {
      new AuxiliaryParser(in, queries.expressions(), out).statement(verb, kind);
    } else if (verb.equals("DROP")) {
      drop(kind);
    } else if (verb.equals("ALTER")) {
      alter(kind);
    } else {
      create(kind, isForced);
    }
  }

  private void create(ObjectKind kind, boolean isForced) {
    out.subject(true);
    if (kind == ObjectKind.SEQUENCE) {
      while (!in.isAtEnd()) {
        if (in.is("OWNED")) {
          out.omit(this::owner);
        } else {
          copyToken();
        }
      }
      return;
    }
    if (in.take("COMMENT")) {
      in.take("IS");
      in.next();
    }
    boolean hasColumns = in.is("(");
    int elementsEnd = out.position();
    if (hasColumns && kind == ObjectKind.VIEW) {
      out.columns();
    } else if (hasColumns) {
      elementsEnd = new TableParser(in, queries.expressions(), out).elements();
    }
    var key = new ArrayList<String>();
    var placement = new PlacementParser(in);
    while (!in.isAtEnd() && !in.is("AS")) {
      if (kind == ObjectKind.TABLE && placement.clause(out)) {
        continue;
      }
      UnsupportedFeatures.checkTableClause(in);
      if (in.is("WITH", "(")) {
        out.omitAny("WITH");
        out.omit(
            () ->
                out.storageParameters(
                    () -> kind == ObjectKind.TABLE && placement.option(out, key)));
      } else if (!out.omitAny("WITHOUT OIDS")) {
        in.skip();
      }
    }
    PlacementParser.addKey(out, key, elementsEnd);
    if (in.take("AS")) {
      int start = in.index();
      out.add(
          () ->
              new Statement.Body(
                  queries.query(),
                  kind == ObjectKind.VIEW,
                  hasColumns,
                  isForced ? Optional.of(in.textSince(start)) : Optional.empty()));
    }
  }

  private void alter(ObjectKind kind) {
    List<String> name = out.subject(false);
    // As in PostgreSQL, ALTER TABLE applies to every kind of relation.
    if (kind != ObjectKind.TABLE) {
      out.act(
          new SchemaAction.Expect(
              kind, name, kind == ObjectKind.MATERIALIZED_VIEW || !in.isJdbc()));
    }
    if (kind == ObjectKind.INDEX || kind == ObjectKind.SEQUENCE) {
      out.withoutH2();
    }
    if (kind == ObjectKind.TABLE || kind == ObjectKind.MATERIALIZED_VIEW) {
      new TableParser(in, queries.expressions(), out).alter();
      return;
    }
    if (out.commonAction(kind)) {
      return;
    }
    if (kind == ObjectKind.SEQUENCE) {
      do {
        sequenceOption();
      } while (!in.isAtEnd());
    } else if (kind == ObjectKind.INDEX) {
      in.expectAny("SET", "RESET");
      out.storageParameters();
    }
  }

  private void sequenceOption() {
    if (in.is("OWNED")) {
      owner();
    } else if (in.take("AS")) {
      out.act(
          new SchemaAction.SetMaximum(
              switch (in.expectAny(
                  "SMALLINT", "INT2", "INTEGER", "INT", "INT4", "BIGINT", "INT8")) {
                case "SMALLINT", "INT2" -> Short.MAX_VALUE;
                case "BIGINT", "INT8" -> Long.MAX_VALUE;
                default -> Integer.MAX_VALUE;
              },
              true));
    } else if (!in.takeAny("INCREMENT BY", "INCREMENT").isEmpty()) {
      out.act(new SchemaAction.SetIncrement(number()));
    } else if (in.take("MAXVALUE")) {
      out.act(new SchemaAction.SetMaximum(number(), false));
    } else if (in.peek(1).category() == Token.Category.END && in.take("RESTART")) {
      out.act(new SchemaAction.Restart());
    } else if (!in.take("NO", "CYCLE")) {
      throw SqlError.unsupported(
              "ALTER SEQUENCE with " + in.peek().key(),
              "use AS, INCREMENT, MAXVALUE, OWNED BY, RENAME TO or RESTART alone, or create another sequence")
          .at(in.offset());
    }
  }

  private long number() {
    try {
      return Long.parseLong(in.takeAny("-") + in.next().value());
    } catch (NumberFormatException invalid) {
      throw new SqlError("22003", "the value must be a BIGINT").at(in.peek(-1).start());
    }
  }

  private void owner() {
    in.expect("OWNED", "BY");
    List<String> column = in.take("NONE") ? List.of() : in.qualifiedName();
    if (column.size() == 1) {
      throw in.expected("OWNED BY table.column");
    }
    out.act(new SchemaAction.Own(column));
  }

  private void drop(ObjectKind kind) {
    List<List<String>> names =
        in.list(
            () ->
                out.name(
                    kind == ObjectKind.INDEX ? Statement.Role.INDEX : Statement.Role.RELATION));
    names.forEach(name -> out.act(new SchemaAction.Expect(kind, name, false)));
    if (kind == ObjectKind.TABLE) {
      names.forEach(name -> out.act(new SchemaAction.DropTable(name)));
    }
    // H2 takes a list only of tables, and CASCADE only for tables and views.
    if (kind != ObjectKind.TABLE
        && (names.size() > 1
            || (kind != ObjectKind.VIEW && (in.is("CASCADE") || in.is("RESTRICT"))))) {
      out.withoutH2();
      out.act(
          new SchemaAction.DropRelations(
              kind, names, in.takeAny("CASCADE", "RESTRICT").equals("CASCADE")));
    }
  }

  private void comment() {
    if (routines().statement("COMMENT", false)) {
      return;
    }
    UnsupportedFeatures.checkObject("COMMENT ON", in);
    String relation = materializedViewAsTable() ? "MATERIALIZED_VIEW" : in.takeAny("TABLE", "VIEW");
    if (!relation.isEmpty()) {
      ObjectKind kind = ObjectKind.valueOf(relation);
      out.act(
          new SchemaAction.Expect(
              kind, out.name(Statement.Role.RELATION), kind == ObjectKind.MATERIALIZED_VIEW));
    } else if (in.take("COLUMN")) {
      out.add(
          () -> {
            var table = new ArrayList<String>();
            do {
              table.add(in.label());
              in.expect(".");
            } while (in.peek(1).is("."));
            return new Statement.ObjectName(Statement.Role.RELATION, table);
          });
      out.replace(in::label, "." + Token.quoted(in.peek().value()));
    } else if (!in.isJdbc()) {
      out.warn(
          "COMMENT ON "
              + in.expectAny(
                  "EXTENSION", "SCHEMA", "TYPE", "DOMAIN", "INDEX", "SEQUENCE", "CONSTRAINT")
              + " has no effect: only tables, views and columns keep comments");
      out.withoutH2();
      in.qualifiedName();
      if (in.take("ON")) {
        in.qualifiedName();
      }
      in.expect("IS");
      in.next();
    }
  }

  /// Reads MATERIALIZED VIEW, which is a table to H2, and returns whether it came next.
  private boolean materializedViewAsTable() {
    boolean isNext = in.is("MATERIALIZED", "VIEW");
    if (isNext) {
      out.replace(() -> in.expect("MATERIALIZED", "VIEW"), "TABLE");
    }
    return isNext;
  }

  private void materializedView(String verb) {
    out.condition();
    switch (verb) {
      case "ALTER" -> alter(ObjectKind.MATERIALIZED_VIEW);
      case "DROP" ->
          in.list(() -> out.name(Statement.Role.RELATION))
              .forEach(name -> out.act(new SchemaAction.DropMaterialized(name)));
      default -> {
        out.subject(true);
        boolean hasColumns = in.is("(") && !out.columns().isEmpty();
        if (out.omitAny("WITH")) {
          out.omit(out::storageParameters);
        }
        UnsupportedFeatures.checkTableClause(in);
        in.expect("AS");
        out.add(() -> new Statement.Body(queries.query(), true, hasColumns, Optional.empty()));
        materialize();
      }
    }
  }

  private void refresh() {
    in.expect("MATERIALIZED", "VIEW");
    in.take("CONCURRENTLY");
    out.subject(false);
    out.withoutH2();
    materialize();
  }

  private void materialize() {
    out.act(
        new SchemaAction.Materialize(in.take("WITH", "DATA") || !in.take("WITH", "NO", "DATA")));
  }
}
