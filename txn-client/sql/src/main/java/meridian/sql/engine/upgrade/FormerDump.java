package meridian.sql.engine.upgrade;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Translates the dumps that the SQL shell of releases up to 0.5.0 has written, which mix H2's
/// dialect with PostgreSQL's.
///
/// Such a dump has no header, and its first statements could be those of any script. It is
/// recognized by the exact form of its first table, so a reader holds back the statements that [may
/// precede][#mayPrecedeTables] one.
///
/// @param catalog the definitions after the earlier statements
public record FormerDump(BoundCatalog catalog, Report report) {
  private static final Pattern BEFORE_TABLES =
      Pattern.compile(
          "CREATE (?:(?:TABLESPACE|SCHEMA|EXTENSION) IF NOT EXISTS|TYPE|DOMAIN|OR REPLACE FUNCTION|SEQUENCE) |COMMENT ON FUNCTION ");

  private static final Pattern AFTER_TABLES =
      Pattern.compile(
          "(?:CREATE (?:UNIQUE (?:NULLS \\w+ DISTINCT )?)?INDEX|CREATE TRIGGER|COMMENT ON|ALTER (?:TABLE|SEQUENCE)) "
              + "|CREATE (?:FORCE |MATERIALIZED )?VIEW [^\n]*\\) AS\\R|INSERT INTO [^\n]* VALUES\\R\\(");

  /// Receives what a user has to know about a translation.
  public interface Report {
    void notice(String text);

    /// Receives a part of the dump that is left out, so that all else can be loaded.
    void omit(String object, SqlError why);

    default <T> Optional<T> attempt(String object, Supplier<T> translation) {
      try {
        return Optional.of(translation.get());
      } catch (SqlError untranslatable) {
        omit(object, untranslatable);
        return Optional.empty();
      }
    }

    default Consumer<String> doubt(String object) {
      return text -> notice("check " + object + ", which now has PostgreSQL's results: " + text);
    }
  }

  public static boolean mayPrecedeTables(String sql) {
    return BEFORE_TABLES.matcher(sql).lookingAt();
  }

  /// Whether a statement creates a table exactly as such a dump does.
  public static boolean isTable(String sql) {
    return DumpedTable.of(sql).isPresent();
  }

  /// Whether a statement can belong to a dump that has been recognized.
  public static boolean mayContinue(String sql) {
    return mayPrecedeTables(sql) || AFTER_TABLES.matcher(sql).lookingAt() || isTable(sql);
  }

  /// Returns the statements to run in place of one that [#mayContinue] a dump.
  public List<String> translate(String sql) {
    Optional<DumpedTable> table = DumpedTable.of(sql);
    if (table.isPresent()) {
      return table.get().translate(catalog, report);
    }
    DumpedText text = DumpedText.of(sql);
    Tokens in = text.in();
    String verb =
        in.takeAny(
            "INSERT INTO",
            "CREATE SCHEMA IF NOT EXISTS",
            "CREATE TYPE",
            "CREATE DOMAIN",
            "CREATE SEQUENCE",
            "CREATE VIEW",
            "CREATE FORCE VIEW",
            "CREATE MATERIALIZED VIEW",
            "CREATE INDEX",
            "CREATE UNIQUE",
            "COMMENT ON TABLE",
            "COMMENT ON VIEW",
            "COMMENT ON COLUMN",
            "ALTER SEQUENCE");
    return switch (verb) {
      case "INSERT INTO" -> new DumpedRows(text).translate(catalog);
      case "CREATE SCHEMA IF NOT EXISTS" -> List.of(verb + " " + quoteIdent(text.name()));
      case "CREATE TYPE", "CREATE DOMAIN", "CREATE SEQUENCE", "COMMENT ON VIEW" ->
          List.of(verb + " " + name(text) + " " + text.rest());
      case "CREATE VIEW", "CREATE FORCE VIEW", "CREATE MATERIALIZED VIEW" -> view(verb, text);
      case "CREATE INDEX", "CREATE UNIQUE" -> index(verb, text);
      case "COMMENT ON TABLE" -> {
        TableDefinition commented = table(text);
        yield List.of(
            "COMMENT ON %s %s %s"
                .formatted(
                    commented.isMaterializedView() ? "MATERIALIZED VIEW" : "TABLE",
                    name(commented),
                    text.rest()));
      }
      case "COMMENT ON COLUMN" -> List.of(verb + " " + columnName(text) + " " + text.rest());
      case "ALTER SEQUENCE" -> List.of(alterSequence(text));
      // Only the statements about triggers have a schema outside the quotes.
      default ->
          !in.peek(3).is(".") && in.take("ALTER", "TABLE")
              ? alterTable(text)
              : List.of(text.rest());
    };
  }

  private Names names() {
    return catalog.names();
  }

  private String name(DumpedText text) {
    return text.qualifiedName(names()).sql();
  }

  private String name(Definition definition) {
    return names().of(definition).sql();
  }

  private String columnName(DumpedText text) {
    String table = name(text);
    text.in().expect(".");
    return table + "." + quoteIdent(text.name());
  }

  private <T extends Definition> T find(Class<T> kind, DumpedText text) {
    QualifiedName name = text.qualifiedName(names());
    return names()
        .relation(name)
        .map(Names.Entry::definition)
        .filter(kind::isInstance)
        .map(kind::cast)
        .orElseThrow(
            () -> SqlState.UNDEFINED_TABLE.error("relation \"%s\" does not exist", name.stored()));
  }

  private TableDefinition table(DumpedText text) {
    return find(TableDefinition.class, text);
  }

  private List<String> view(String verb, DumpedText text) {
    Tokens in = text.in();
    String written = in.peek().value();
    QualifiedName name = text.qualifiedName(names());
    List<String> columns = text.names();
    in.expect("AS");
    String dumped = text.until(() -> in.is("WITH", "NO", "DATA"));
    Supplier<String> create =
        () ->
            "%s %s %s AS %s %s"
                .formatted(
                    verb.replace("FORCE ", ""),
                    name.sql(),
                    DumpedText.list(columns),
                    new DumpedExpressions(catalog).query(withQuotedWrapper(dumped, written)),
                    text.rest());
    if (verb.contains("FORCE")) {
      report.notice("skipped the view " + name.stored() + ": it was invalid when it was dumped");
      return List.of();
    }
    return report.attempt("the view " + name.stored(), create).stream().toList();
  }

  /// A dump encloses a query to cast its columns, and leaves the names outside unquoted.
  private static String withQuotedWrapper(String query, String view) {
    DumpedText text = DumpedText.of(query);
    Tokens in = text.in();
    if (!query.startsWith("SELECT ") || !in.take("SELECT") || in.is("DISTINCT")) {
      return query;
    }
    String items =
        String.join(
            ", ",
            in.list(
                () -> Token.quoted(in.label()) + text.until(() -> in.is(",") || in.is("FROM"))));
    if (!in.take("FROM") || !in.is("(")) {
      return query;
    }
    String inner = text.group();
    return !in.isAtEnd() && in.next().value().equals(view) && in.is("(")
        ? "SELECT %s FROM (%s) \"query\"(%s)"
            .formatted(
                items,
                inner,
                text.names().stream().map(Token::quoted).collect(Collectors.joining(", ")))
        : query;
  }

  /// The keys and the condition of an index are dumped as the user wrote them.
  private List<String> index(String verb, DumpedText text) {
    Tokens in = text.in();
    String nulls = in.takeAny("NULLS NOT DISTINCT", "NULLS ALL DISTINCT");
    in.take("INDEX");
    String name = DistinctNames.withoutSuffix(text.qualifiedName(names()).name());
    in.expect("ON");
    TableDefinition table = table(text);
    if (nulls.contains("ALL")) {
      report.omit("the index " + name, SqlError.unsupported(nulls, "use a partial index"));
      return List.of();
    }
    Set<String> columns =
        table.columns().stream().map(ColumnDefinition::name).collect(Collectors.toSet());
    String keys = text.until(() -> in.is("TABLESPACE") || in.is("WHERE"));
    return List.of(
        "%s %s ON %s %s %s %s"
            .formatted(
                verb.replace("UNIQUE", "UNIQUE INDEX"),
                quoteIdent(name),
                name(table),
                DumpedText.folded(DumpedText.withQuotes(keys, columns)),
                nulls,
                text.rest()));
  }

  private String alterSequence(DumpedText text) {
    Definition.Sequence sequence = find(Definition.Sequence.class, text);
    return text.in().take("OWNED", "BY")
        ? "ALTER SEQUENCE " + name(sequence) + " OWNED BY " + columnName(text)
        : restart(sequence, text);
  }

  /// The next value of an exhausted sequence lies beyond its bounds.
  private String restart(Definition.Sequence sequence, DumpedText text) {
    text.in().expect("RESTART", "WITH");
    var next = new BigInteger(text.in().takeAny("-") + text.in().next().value());
    boolean isExhausted =
        next.compareTo(BigInteger.valueOf(sequence.last())) == Long.signum(sequence.step());
    return isExhausted
        ? "SELECT pg_catalog.setval(%s, %d)"
            .formatted(
                Token.literal(name(sequence)), next.subtract(BigInteger.valueOf(sequence.step())))
        : "SELECT pg_catalog.setval(%s, %d, false)".formatted(Token.literal(name(sequence)), next);
  }

  private List<String> alterTable(DumpedText text) {
    Tokens in = text.in();
    TableDefinition table = table(text);
    String alter = "ALTER TABLE " + name(table);
    if (in.take("ALTER", "COLUMN")) {
      return alterColumn(table, text);
    }
    in.expect("ADD");
    if (!in.peek(in.is("CONSTRAINT") ? 2 : 0).is("FOREIGN")) {
      return DumpedTable.Constraint.read(text)
          .translate(names().of(table), TableRules.row(catalog.description(table)), catalog, report)
          .map(constraint -> alter + " ADD " + constraint)
          .stream()
          .toList();
    }
    String label =
        in.take("CONSTRAINT")
            ? " CONSTRAINT " + quoteIdent(DistinctNames.withoutSuffix(text.name()))
            : "";
    in.expect("FOREIGN", "KEY");
    String columns = DumpedText.list(text.names());
    in.expect("REFERENCES");
    return List.of(
        "%s ADD%s FOREIGN KEY %s REFERENCES %s %s %s"
            .formatted(
                alter, label, columns, name(text), DumpedText.list(text.names()), text.rest()));
  }

  /// A dump sets a default or an ON UPDATE value afterwards if its text may contain a query.
  private List<String> alterColumn(TableDefinition table, DumpedText text) {
    Tokens in = text.in();
    String name = text.name();
    ColumnDefinition column =
        table
            .columnNamed(name)
            .orElseThrow(
                () -> SqlState.UNDEFINED_COLUMN.error("column \"%s\" does not exist", name));
    if (in.is("RESTART")) {
      long sequence =
          column.filling() instanceof ColumnDefinition.Filling.Identity(long number, _)
              ? number
              : column.declared().ownedSequences().stream()
                  .findFirst()
                  .orElseThrow(() -> in.expected("a column with a sequence"));
      return List.of(restart((Definition.Sequence) catalog.stored().get(sequence), text));
    }
    String clause = in.expectAny("SET DEFAULT", "SET ON UPDATE");
    String dumped = text.until(() -> false);
    return report
        .attempt(
            "%s of column %s of %s"
                .formatted(clause.substring("SET ".length()), name, table.name()),
            () -> {
              if (DumpedTable.hasQuery(dumped)) {
                throw SqlError.unsupported("a query here", "move it into a function");
              }
              return new DumpedExpressions(catalog)
                  .closest(dumped, List.of(), catalog.field(column));
            })
        .map(
            value ->
                clause.endsWith("UPDATE")
                    ? ColumnTrigger.of(names(), table, column, value).onUpdate()
                    : List.of(
                        "ALTER TABLE %s ALTER COLUMN %s SET DEFAULT %s"
                            .formatted(name(table), quoteIdent(name), value)))
        .orElse(List.of());
  }
}
