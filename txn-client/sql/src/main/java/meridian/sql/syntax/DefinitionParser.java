package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Parses schema changes and settings as far as needed to find their columns, expressions and
/// queries. The clauses between these are copied, for H2 to accept or refuse.
final class DefinitionParser {
  private static final Set<String> CONSTRAINTS =
      Token.words("PRIMARY UNIQUE CHECK CONSTRAINT FOREIGN");
  private static final Set<String> MODIFIERS =
      Token.words("OR REPLACE FORCE CACHED MEMORY LOCAL GLOBAL TEMP TEMPORARY");
  private static final Set<String> COLUMN_ACTIONS =
      Token.words("SET DROP RENAME RESTART SELECTIVITY NOT NULL ADD");

  /// These request the collation C, which every index has.
  private static final Set<String> PATTERN_CLASSES =
      Token.words("TEXT_PATTERN_OPS VARCHAR_PATTERN_OPS BPCHAR_PATTERN_OPS");

  private final Tokens in;
  private final QueryParser queries;
  private final ExpressionParser expressions;
  private final List<Statement.Part> parts = new ArrayList<>();
  private final Map<String, TypeName> columns = new LinkedHashMap<>();
  private List<String> table = List.of();
  private boolean createsTable;
  private boolean isForced;

  /// The index of the first token that `parts` does not cover.
  private int copied;

  DefinitionParser(Tokens in, QueryParser queries) {
    this.in = in;
    this.queries = queries;
    this.expressions = queries.expressions();
  }

  Statement statement() {
    in.refuse("DO", "there are no procedural languages");
    String verb = in.takeAny("CREATE", "ALTER", "DROP", "TRUNCATE", "SET", "CALL", "SHOW TABLES");
    switch (verb) {
      case "CREATE", "ALTER", "DROP" -> definition(verb);
      case "TRUNCATE" -> replace(() -> in.take("TABLE"), "TABLE");
      case "SET" -> setting();
      case "CALL" -> evaluated();
      case "SHOW TABLES" -> insert(in.isAtEnd() ? "FROM main" : "");
      default -> {}
    }
    while (!in.isAtEnd()) {
      if (in.peek().isAny(PATTERN_CLASSES)) {
        replace(in::next, "");
      } else if (in.is(Token.Category.PARAMETER) || in.isSubquery()) {
        add(() -> new Statement.Evaluated(expressions.operand()));
      } else {
        in.next();
      }
    }
    copy();
    return new Statement.Utility(table, createsTable, columns, parts);
  }

  private void setting() {
    if (in.take("@")) {
      in.label();
      in.takeAny("=", "TO");
      evaluated();
    } else if (in.is("TIMEZONE")) {
      replace(() -> in.expectAny("TIMEZONE =", "TIMEZONE TO"), "TIME ZONE");
    } else if (in.is("SEARCH_PATH")) {
      replace(
          () -> {
            in.expectAny("SEARCH_PATH =", "SEARCH_PATH TO");
            if (in.list(in::next).stream()
                .noneMatch(name -> name.value().matches("(?i)public|main"))) {
              throw SqlError.unsupported("another schema", "all tables are in main");
            }
          },
          "SCHEMA \"main\"");
    }
  }

  private void definition(String verb) {
    while (in.peek().isAny(MODIFIERS)) {
      isForced |= in.next().is("FORCE");
    }
    UnsupportedFeatures.checkObject(verb, in);
    String command = verb + " " + in.takeAny("TABLE", "VIEW");
    in.takeAny("IF NOT EXISTS", "IF EXISTS");
    switch (command) {
      case "CREATE TABLE" -> createTable();
      case "ALTER TABLE" -> alterTable();
      case "CREATE VIEW" -> {
        in.qualifiedName();
        body(true, false);
      }
      default -> {}
    }
  }

  private void createTable() {
    table = in.qualifiedName();
    createsTable = true;
    if (in.take("COMMENT")) {
      in.next();
    }
    boolean hasColumns = in.is("(");
    if (hasColumns) {
      elements();
    }
    body(false, hasColumns);
  }

  private void body(boolean isView, boolean hasColumns) {
    boolean hasList = hasColumns;
    while (!in.isAtEnd() && !in.is("AS")) {
      UnsupportedFeatures.checkTableClause(in);
      hasList |= in.is("(");
      in.skip();
    }
    boolean isListed = hasList;
    if (in.take("AS")) {
      add(
          () ->
              new Statement.Body(
                  queries.query(),
                  isView,
                  isListed,
                  isForced ? Optional.of(in.textSince(copied)) : Optional.empty()));
    }
  }

  private void elements() {
    in.expect("(");
    while (!in.is(")")) {
      element();
      if (!in.take(",")) {
        break;
      }
    }
    in.expect(")");
  }

  private void element() {
    in.refuse("LIKE", "use CREATE TABLE ... AS SELECT");
    if (in.peek().isAny(CONSTRAINTS)) {
      clauses(Optional.empty());
      return;
    }
    String name = in.peek().value();
    replace(in::name, Token.quoted(name));
    if (in.isName() && !in.is("GENERATED")) {
      columns.put(name, type());
    }
    clauses(Optional.of(name));
  }

  private TypeName type() {
    copy();
    TypeName type = TypeName.parse(in);
    copied = in.index();
    insert(
        type.name().equals("smallserial")
            ? "SMALLINT GENERATED BY DEFAULT AS IDENTITY"
            : type.sql());
    return type;
  }

  private void alterTable() {
    table = in.qualifiedName();
    UnsupportedFeatures.checkTableClause(in);
    if (in.take("ADD")) {
      in.take("COLUMN");
      in.take("IF", "NOT", "EXISTS");
      if (in.is("(")) {
        elements();
      } else {
        element();
      }
    } else if (in.take("ALTER")) {
      in.take("COLUMN");
      in.take("IF", "EXISTS");
      alterColumn(in.name());
    } else if (in.take("DROP", "COLUMN") && !in.is("(")) {
      in.take("IF", "EXISTS");
      in.name();
      // H2 has neither word, and refuses to drop a column that another object needs.
      replace(() -> in.takeAny("CASCADE", "RESTRICT"), "");
    }
    for (; !in.isAtEnd(); in.skip()) {
      if (in.is(",") && in.peek(1).isAny(Set.of("ADD", "DROP", "ALTER"))) {
        throw SqlError.unsupported(
                "this combination of actions in ALTER TABLE", "write one statement for each")
            .at(in.offset());
      }
    }
  }

  private void alterColumn(String name) {
    if (!in.is("SET", "DEFAULT", "ON") && !in.takeAny("SET DEFAULT", "SET ON UPDATE").isEmpty()) {
      stored(Optional.of(name));
    } else if (!in.takeAny("TYPE", "SET DATA TYPE").isEmpty() || !in.peek().isAny(COLUMN_ACTIONS)) {
      type();
      clauses(Optional.of(name));
    }
  }

  /// Reads the clauses of a column or a constraint. A column's value moves before its constraints,
  /// as H2 requires.
  private void clauses(Optional<String> column) {
    int firstConstraint = -1;
    while (!in.isAtEnd() && !in.is(",") && !in.is(")")) {
      if (firstConstraint < 0 && (in.peek().isAny(CONSTRAINTS) || in.is("REFERENCES"))) {
        copy();
        firstConstraint = parts.size();
      }
      if (in.take("CHECK")) {
        stored(Optional.empty());
      } else if (in.take("USING")) {
        evaluated();
      } else if (in.is("DEFAULT")
          || in.is("GENERATED", "ALWAYS")
          || in.is("GENERATED", "BY")
          || in.is("AS")) {
        copy();
        int start = parts.size();
        columnValue(column);
        copy();
        if (firstConstraint >= 0) {
          Collections.rotate(parts.subList(firstConstraint, parts.size()), parts.size() - start);
        }
      } else if (firstConstraint < 0 && in.take("ON", "UPDATE")) {
        stored(column);
      } else if (!in.take("SET", "DEFAULT")) {
        in.skip();
      }
    }
  }

  private void columnValue(Optional<String> column) {
    String clause =
        in.expectAny(
            "DEFAULT ON NULL",
            "DEFAULT",
            "GENERATED ALWAYS AS IDENTITY",
            "GENERATED BY DEFAULT AS IDENTITY",
            "GENERATED ALWAYS AS",
            "AS");
    if (clause.endsWith("IDENTITY")) {
      if (in.is("(")) {
        in.skip();
      }
    } else if (!clause.endsWith("NULL")) {
      stored(column);
      replace(() -> in.take("STORED"), "");
    }
  }

  private void stored(Optional<String> column) {
    add(() -> new Statement.Stored(expressions.expression(), column));
  }

  private void evaluated() {
    add(() -> new Statement.Evaluated(expressions.expression()));
  }

  private void insert(String text) {
    replace(() -> {}, text);
  }

  /// Puts a text in place of the tokens that `reader` consumes.
  private void replace(Runnable reader, String text) {
    copy();
    reader.run();
    copied = in.index();
    if (!text.isEmpty()) {
      parts.add(new Statement.Words(text));
    }
  }

  private void add(Supplier<Statement.Part> reader) {
    replace(() -> parts.add(reader.get()), "");
  }

  private void copy() {
    if (copied < in.index()) {
      parts.add(new Statement.Words(in.textSince(copied)));
    }
    copied = in.index();
  }
}
