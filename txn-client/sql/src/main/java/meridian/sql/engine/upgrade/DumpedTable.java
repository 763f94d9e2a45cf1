package meridian.sql.engine.upgrade;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// A CREATE TABLE in the dump of an earlier release.
///
/// @param name as stored, with its schema
/// @param placement the clause after the columns
record DumpedTable(
    String name, List<DumpedColumn> columns, List<Constraint> constraints, String placement) {
  static final Set<String> CONSTRAINTS =
      Token.words("CONSTRAINT PRIMARY UNIQUE CHECK FOREIGN REFERENCES");

  private static final Pattern LAYOUT =
      Pattern.compile("CREATE TABLE (?:[^\\s(\"]++|(?:\"[^\"]*+\")++)\\(\\R  \\S");

  /// The keywords of H2 that PostgreSQL does not reserve. A dump quotes no other plain name.
  private static final Set<String> QUOTED_BY_H2 =
      Token.words(
          """
          CURRENT_PATH DAY HOUR IF KEY MINUS MINUTE MONTH QUALIFY ROWNUM SECOND SET SYSTEM_USER
          UESCAPE UNKNOWN VALUE YEAR _ROWID_ GROUPS OVER PARTITION RANGE REGEXP ROWS TOP
          """);

  /// @param name empty if H2 has named it
  /// @param body a key in PostgreSQL's dialect, or a check's condition in H2's
  record Constraint(String name, boolean isCheck, String body) {
    /// Reads a check or a key.
    static Constraint read(DumpedText text) {
      Tokens in = text.in();
      String name = in.take("CONSTRAINT") ? DistinctNames.withoutSuffix(text.name()) : "";
      if (in.take("CHECK")) {
        return new Constraint(name, true, printedByH2(text.group(), in));
      }
      String kind =
          in.expectAny(
              "PRIMARY KEY", "UNIQUE NULLS NOT DISTINCT", "UNIQUE NULLS ALL DISTINCT", "UNIQUE");
      String body = kind + " " + DumpedText.list(text.names());
      return new Constraint(
          name,
          false,
          in.take("USING", "INDEX", "TABLESPACE")
              ? body + " USING INDEX TABLESPACE " + in.label()
              : body);
    }

    /// Returns its clause, unless it cannot be translated.
    Optional<String> translate(
        QualifiedName table, RecordType row, BoundCatalog catalog, FormerDump.Report report) {
      String label = name.isEmpty() ? "" : "CONSTRAINT " + quoteIdent(name) + " ";
      String object = "the constraint " + (name.isEmpty() ? body : name) + " of " + table.stored();
      return report.attempt(
          object,
          () -> {
            if (isCheck ? hasQuery(body) : body.startsWith("UNIQUE NULLS ALL")) {
              throw SqlError.unsupported("such a constraint", "use a trigger");
            }
            if (!isCheck) {
              return label + body;
            }
            return "%sCHECK (%s)"
                .formatted(
                    label,
                    name.startsWith("row_expiry_")
                        ? DumpedText.folded(body)
                        : new DumpedExpressions(catalog)
                            .kept(body, row, TableRules.CONDITION, report.doubt(object)));
          });
    }
  }

  /// Returns the table of a statement that has exactly the form of a dump.
  static Optional<DumpedTable> of(String sql) {
    if (!LAYOUT.matcher(sql).lookingAt()) {
      return Optional.empty();
    }
    try {
      DumpedText text = DumpedText.of(sql);
      Tokens in = text.in();
      in.expect("CREATE", "TABLE");
      requireDumpedQuotes(in);
      String name = in.label();
      var columns = new ArrayList<DumpedColumn>();
      var constraints = new ArrayList<Constraint>();
      in.expect("(");
      do {
        if (in.peek().isAny(CONSTRAINTS) && in.peek().value().equals(in.peek().key())) {
          constraints.add(Constraint.read(text));
        } else {
          requireDumpedQuotes(in);
          columns.add(DumpedColumn.read(text));
        }
      } while (in.take(","));
      in.expect(")");
      return Optional.of(new DumpedTable(name, columns, constraints, placement(text)));
    } catch (SqlError otherForm) {
      return Optional.empty();
    }
  }

  /// A script that quotes a name only for its capitals relies on them.
  private static void requireDumpedQuotes(Tokens in) {
    String name = in.peek().value();
    if (in.is(Token.Category.QUOTED)
        && !FormerNames.folded(name).equals(name)
        && !QUOTED_BY_H2.contains(name.toUpperCase(Locale.ROOT))) {
      throw in.expected("a name without quotes");
    }
  }

  /// H2 prints no lower case outside quotes.
  static String printedByH2(String sql, Tokens in) {
    if (Lexer.verbatim(sql).remaining().stream()
        .anyMatch(one -> one.category() == Token.Category.WORD && !one.value().equals(one.key()))) {
      throw in.expected("an expression as a dump writes it");
    }
    return sql;
  }

  static boolean hasQuery(String sql) {
    return Lexer.verbatim(sql).remaining().stream()
        .anyMatch(token -> token.is("SELECT") || token.is("TABLE"));
  }

  private static String placement(DumpedText text) {
    Tokens in = text.in();
    if (in.take("WITH", "(", "TABLESPACE_COLUMN", "=")) {
      return " WITH (tablespace_column = " + Token.literal(FormerNames.folded(in.string())) + ")";
    }
    return (" " + text.rest()).stripTrailing();
  }

  /// Returns CREATE TABLE, and the triggers that replace some of its clauses.
  List<String> translate(BoundCatalog catalog, FormerDump.Report report) {
    QualifiedName table = DumpedText.qualified(name, catalog.names());
    var binder = new Binder(catalog.withSystem(), NeutralContext.INSTANCE, List.of());
    List<Field> fields = columns.stream().map(one -> field(one, catalog, binder)).toList();
    RecordType row = RecordType.of(fields);
    var expressions = new DumpedExpressions(catalog);
    var parts = new ArrayList<String>();
    var triggers = new ArrayList<String>();
    for (int i = 0; i < columns.size(); i++) {
      DumpedColumn column = columns.get(i);
      Field field = fields.get(i);
      String object = " of column " + column.name() + " of " + table.stored();

      Optional<String> initial =
          column
              .initial()
              .flatMap(
                  sql ->
                      report.attempt(
                          "the default" + object,
                          () -> expressions.closest(sql, List.of(), field)));
      Optional<String> generated =
          column
              .generated()
              .flatMap(
                  sql ->
                      report.attempt(
                          "the value" + object,
                          () ->
                              expressions.kept(
                                  sql, row, field, report.doubt("the value" + object))));
      column
          .onUpdate()
          .flatMap(
              sql ->
                  report.attempt(
                      "ON UPDATE" + object, () -> expressions.closest(sql, List.of(), field)))
          .map(value -> new ColumnTrigger(table, writable(), column.name(), value))
          .ifPresent(trigger -> triggers.addAll(trigger.onUpdate()));
      // A dump has no values of a generated column, so one without its expression stays empty.
      boolean isNotNull =
          column.isNotNull() && generated.isPresent() == column.generated().isPresent();
      if (generated.filter(value -> !expressions.isImmutable(value, row)).isPresent()) {
        report.notice("the value" + object + " is not immutable, so a trigger computes it");
        triggers.addAll(
            new ColumnTrigger(table, writable(), column.name(), generated.get()).generated());
        generated = Optional.empty();
      }
      parts.add(
          quoteIdent(column.name())
              + " "
              + column.sqlType(catalog)
              + initial.map(" DEFAULT %s"::formatted).orElse("")
              + generated.map(" GENERATED ALWAYS AS (%s) STORED"::formatted).orElse("")
              + (" " + column.identity()).stripTrailing()
              + (isNotNull ? " NOT NULL" : ""));
    }
    constraints.forEach(one -> one.translate(table, row, catalog, report).ifPresent(parts::add));
    triggers.addFirst(
        "CREATE TABLE %s (%s)%s".formatted(table.sql(), String.join(", ", parts), placement));
    return triggers;
  }

  private List<String> writable() {
    return columns.stream()
        .filter(one -> one.generated().isEmpty())
        .map(DumpedColumn::name)
        .toList();
  }

  private static Field field(DumpedColumn column, BoundCatalog catalog, Binder binder) {
    String type =
        column
            .sqlType(catalog)
            .replaceFirst("^(smallserial|serial2)$", "int2")
            .replaceFirst("^serial4?$", "int4")
            .replaceFirst("^(bigserial|serial8)$", "int8");
    Field bound = binder.type(ColumnTypes.parse(type));
    return new Field(column.name(), bound.type(), bound.modifier());
  }
}
