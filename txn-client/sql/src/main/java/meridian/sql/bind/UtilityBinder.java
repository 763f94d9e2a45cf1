package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.Operator;
import meridian.sql.lower.Place;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds the expressions and the query of a schema change or a setting.
final class UtilityBinder {
  private static final Pattern SEQUENCE =
      Pattern.compile("(?:(?:main|public)\\.)?(\\w+|\"[^\"]+\")");

  /// The clauses with which CREATE TABLE AS may not run its query.
  private static final Pattern SKIPS_QUERY =
      Pattern.compile("(?i)\\b(IF NOT EXISTS|WITH NO DATA)\\b");

  private final Binder binder;
  private final Statement.Utility statement;
  private final Scope scope = Scope.outermost().repeated();
  private boolean lacksTable;

  UtilityBinder(Binder binder, Statement.Utility statement) {
    this.binder = binder;
    this.statement = statement;
  }

  Sql bind() {
    if (!statement.table().isEmpty()
        && statement.parts().stream()
            .anyMatch(
                part -> part instanceof Statement.Stored || part instanceof Statement.Evaluated)) {
      addColumns();
    }
    return Sql.join(" ", statement.parts().stream().map(this::part).toList());
  }

  private void addColumns() {
    var types = new TreeMap<String, Type>(String.CASE_INSENSITIVE_ORDER);
    if (!statement.createsTable()) {
      Optional<Environment.Table> table = binder.environment.table(statement.table());
      lacksTable = table.isEmpty();
      table.ifPresent(
          found -> found.columns().forEach(column -> types.put(column.name(), column.type())));
    }
    statement.columns().forEach((name, type) -> types.put(name, binder.casts.resolve(type)));
    // A column stays unqualified unless the user qualifies it, because the table may be renamed.
    Source qualified = binder.lowering.source(statement.table().getLast());
    var fields = new ArrayList<Field>();
    types.forEach(
        (name, type) -> {
          scope.columns.add(new Field(name, new Source("").column(name, type)));
          fields.add(new Field(name, qualified.column(name, type)));
        });
    scope.ranges.add(new Range(-1, qualified.alias(), fields, List.of()));
  }

  private Sql part(Statement.Part part) {
    if (lacksTable && !(part instanceof Statement.Words)) {
      return Typed.NULL.sql(); // H2 reports the missing table, or honors IF EXISTS
    }
    return switch (part) {
      case Statement.Words(String text) -> new Sql.Text(text);
      case Statement.Stored stored -> {
        binder.lowering.setPlace(Place.TABLE);
        yield Sql.of("(#)", stored(stored));
      }
      case Statement.Evaluated(Expr value) -> {
        binder.lowering.setPlace(Place.STATEMENT);
        yield binder.expressions.bind(value, scope).sql();
      }
      case Statement.Body body -> {
        try {
          yield body(body);
        } catch (SqlError invalid) {
          // A forced view may name what does not exist yet. It then has no types, and keeps H2's
          // meaning.
          yield new Sql.Text(
              body.forced()
                  .filter(any -> invalid.state().matches("42S.2|90109"))
                  .orElseThrow(() -> invalid));
        }
      }
    };
  }

  private Sql body(Statement.Body body) {
    binder.lowering.setPlace(body.isView() ? Place.VIEW : Place.STATEMENT);
    BoundQuery query = binder.queries.typed(body.query(), Scope.outermost());
    if (binder.lowering.operators().stream().anyMatch(one -> one.rows() instanceof Operator.Step)
        && statement.parts().stream()
            .anyMatch(
                part ->
                    part instanceof Statement.Words(String text)
                        && SKIPS_QUERY.matcher(text).find())) {
      // The change would run even if no table received its rows.
      throw SqlError.unsupported(
          "a change within WITH under IF NOT EXISTS or WITH NO DATA",
          "create the table first, and fill it with INSERT");
    }
    if (query.fields().stream().anyMatch(field -> field.type().isMixedInterval())) {
      throw SqlError.unsupported(
          "a column for an interval that may have both months and days",
          "extract its fields, or cast it to TEXT");
    }
    List<String> names = Field.distinctNames(Field.names(query.fields()));
    return query
        .map(
            (i, field) -> {
              Typed value = field.value();
              Field typed =
                  !body.isView() && Arithmetic.wasUnlimited(value)
                      ? field.with(value.cast(Type.NUMERIC))
                      : field;
              return body.hasColumnList() || !field.label().equals(field.name())
                  ? typed.named(names.get(i))
                  : typed;
            })
        .sql();
  }

  private Typed stored(Statement.Stored stored) {
    if (stored.value() instanceof Expr.Call call
        && call.name().equals("nextval")
        && call.arguments().size() == 1) {
      Expr argument =
          call.arguments().getFirst() instanceof Expr.Cast cast
              ? cast.operand()
              : call.arguments().getFirst();
      Matcher name =
          SEQUENCE.matcher(argument instanceof Expr.Literal literal ? literal.token().value() : "");
      if (name.matches()) {
        // With this form, H2 refuses to drop the sequence while it is in use.
        return Typed.of(
            Type.INT8, "NEXT VALUE FOR #", Token.quoted(name.group(1).replace("\"", "")));
      }
    }
    Typed value = binder.expressions.bind(stored.value(), scope);
    Type type =
        stored
            .column()
            .flatMap(name -> Scope.find(scope.columns, name))
            .map(Field::type)
            .orElse(Type.UNKNOWN);
    boolean isParsed =
        type.kind().hasDate()
            || type.kind() == Kind.JSON
            || type.kind() == Kind.BYTEA
            || type.kind() == Kind.BOOL
            || type.isArray();
    return isParsed && !value.isNull() ? binder.coercion.implicit(value, type) : value;
  }
}
