package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Operator;
import meridian.sql.lower.Place;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds the expressions and the query of a schema change or a setting.
final class UtilityBinder {
  /// PostgreSQL's types that a cast accepts, but no column can have.
  private static final Set<String> MISSING_TYPES = Token.words("interval bit");

  /// The clauses with which CREATE TABLE AS may not run its query.
  private static final Pattern SKIPS_QUERY =
      Pattern.compile("(?i)\\b(IF NOT EXISTS|WITH NO DATA)\\b");

  private static final Pattern REQUIRES_VALUE = Pattern.compile("(?i)\\b(NOT NULL|PRIMARY KEY)\\b");

  private static final Pattern ALLOWS_NULL = Pattern.compile("(?i)(?<!NOT |SET )\\bNULL\\b");

  private final Binder binder;
  private final Statement.Utility statement;
  private final Scope scope = Scope.outermost().repeated();
  private final StoredNames names;
  private final String subject;
  private final List<BoundDefinition.Declared> declared;
  private List<Type> result = List.of();
  private Optional<BoundDefinition.ComputedIndex> index = Optional.empty();
  private boolean lacksTable;
  private String queryText = "";

  UtilityBinder(Binder binder, Statement.Utility statement) {
    this.binder = binder;
    this.statement = statement;
    this.names = binder.environment.names();
    this.subject =
        statement.subject().isEmpty()
            ? ""
            : statement.createsSubject()
                ? names.created(statement.subject())
                : names.relation(statement.subject());
    this.declared =
        statement.parts(Statement.ColumnType.class).stream().map(this::declared).toList();
  }

  private BoundDefinition.Declared declared(Statement.ColumnType column) {
    TypeName type = column.type();
    if (binder.isGateway()
        && MISSING_TYPES.contains(type.name())
        && names.enumType(type.parts()).isEmpty()) {
      throw SqlError.unsupported("a column of type " + type.name(), "use text or jsonb");
    }
    return new BoundDefinition.Declared(
        column, binder.casts.resolve(type), binder.domains.find(type));
  }

  Sql bind() {
    if (!statement.subject().isEmpty()
        && statement.parts().stream()
            .anyMatch(
                part ->
                    part instanceof Statement.Stored
                        || part instanceof Statement.Evaluated
                        || part instanceof Statement.ColumnType)) {
      addColumns();
    }
    // The action renames an index or a sequence, and changes the letter case of a name.
    boolean renamesOther =
        statement.actions(SchemaAction.Rename.class).stream()
            .anyMatch(
                rename ->
                    binder.environment.table(statement.subject()).isEmpty()
                        || names.sibling(subject, rename.to()).equalsIgnoreCase(subject));
    Sql sql =
        renamesOther
            ? Sql.empty()
            : Sql.join(" ", statement.parts().stream().map(this::part).toList());
    Optional<BoundDefinition.Domain> domain =
        statement.actions(SchemaAction.CreateDomain.class).stream()
            .findFirst()
            .map(binder.domains::define);
    List<String> warnings =
        Stream.concat(statement.warnings().stream(), binder.kept.stream().map(Convention::warning))
            .toList();
    binder.definition =
        Optional.of(
            new BoundDefinition(
                statement, subject, declared, result, queryText, index, domain, warnings));
    return sql;
  }

  private String name(Statement.ObjectName name) {
    List<String> parts = name.parts();
    return switch (name.role()) {
      case SUBJECT -> subject;
      case RELATION -> parts.equals(statement.subject()) ? subject : names.relation(parts);
      case INDEX -> names.index(parts);
      case SIBLING -> names.sibling(subject, parts);
      case CONSTRAINT -> names.constraint(subject, parts.getLast());
      case NEW_CONSTRAINT -> names.newConstraint(subject, parts.getLast());
    };
  }

  private String type(Statement.ColumnType column) {
    TypeName written = binder.domains.base(column.type());
    Type type = binder.casts.resolve(written);
    if (type.isCheckedText() || (type.isArray() && written.name().equals("text"))) {
      return type.sql();
    }
    return switch (written.name()) {
      case "smallserial", "serial2", "serial4", "serial8" ->
          type.sql() + " GENERATED BY DEFAULT AS IDENTITY";
      default -> written.sql();
    };
  }

  /// Returns the clause that applies a domain or a network type where the statement gives the
  /// column no value.
  private Sql impliedClause(Statement.ColumnType column) {
    Optional<String> name = Optional.of(column.column());
    if (statement.parts().stream()
        .anyMatch(
            part ->
                (part instanceof Statement.Stored stored && stored.column().equals(name))
                    || part instanceof Statement.Evaluated)) {
      return Sql.empty();
    }
    if (!column.isNew()) {
      Optional<Typed> old = Scope.find(scope.columns, column.column()).map(Field::value);
      if (old.isEmpty() || declaration(name).flatMap(one -> one.type().enumName()).isPresent()) {
        return Sql.empty();
      }
      Typed next = converted(old.get(), name);
      return next.equals(old.get()) ? Sql.empty() : Sql.of(" USING #", next);
    }
    Optional<StoredNames.Domain> domain = binder.domains.find(column.type());
    Optional<String> initial = domain.flatMap(StoredNames.Domain::initial);
    if (initial.isPresent()) {
      return Sql.of(
          " DEFAULT (#)", forExistingRows(Typed.of(Type.OTHER, "#", initial.get()), name));
    }
    if (statement.createsSubject() || domain.filter(binder.domains::refusesNull).isEmpty()) {
      return Sql.empty();
    }
    // Only the column's NOT NULL keeps existing rows from getting a NULL.
    if (hasWords(ALLOWS_NULL) || (declared.size() > 1 && hasWords(REQUIRES_VALUE))) {
      throw SqlError.unsupported(
          "this way of adding column %s, whose domain does not allow NULL,"
              .formatted(column.column()),
          "add it by itself, with NOT NULL or a default");
    }
    return hasWords(REQUIRES_VALUE) ? Sql.empty() : Sql.of(" NOT NULL");
  }

  private boolean hasWords(Pattern words) {
    return statement.parts(Statement.Words.class).stream()
        .anyMatch(part -> words.matcher(part.text()).find());
  }

  private Optional<BoundDefinition.Declared> declaration(Optional<String> column) {
    return declared.stream()
        .filter(one -> column.equals(Optional.of(one.written().column())))
        .findFirst();
  }

  /// Converts a value to a column's new type, where H2 does not know the old or the new one.
  private Typed converted(Typed value, Optional<String> column) {
    Optional<Type> type = declaration(column).map(BoundDefinition.Declared::type);
    if (type.isPresent() && type.get().isCheckedText()) {
      return forExistingRows(binder.casts.convert(value, type.get()), column);
    }
    boolean becomesText = type.isPresent() && value.kind() == Kind.INET;
    return forExistingRows(becomesText ? binder.casts.text(value) : value, column);
  }

  /// Checks the value that ALTER TABLE gives to a column of a domain. The table checks only those
  /// of later statements.
  private Typed forExistingRows(Typed value, Optional<String> column) {
    return declaration(column)
        .filter(any -> !statement.createsSubject())
        .flatMap(BoundDefinition.Declared::domain)
        .map(domain -> binder.domains.checked(value, domain))
        .orElse(value);
  }

  private Sql index(Statement.Index written) {
    Statement.IndexKeys keys = written.keys();
    // Through JDBC, H2 names a plain index of the default schema.
    Optional<String> name = written.name().map(given -> names.sibling(subject, List.of(given)));
    if (name.isEmpty() && (binder.isGateway() || !keys.isPlain() || subject.contains("."))) {
      List<String> columns =
          keys.keys().stream()
              .map(key -> ColumnNames.of(key.value()).replace(Field.UNNAMED, "expr"))
              .toList();
      name = Optional.of(names.newIndex(subject, columns));
    }
    if (!keys.isPlain()) {
      Environment.Table table =
          binder
              .environment
              .table(statement.subject())
              .orElseThrow(() -> Scope.noTable(statement.subject()));
      index =
          Optional.of(
              new BoundDefinition.ComputedIndex(
                  written, name.orElseThrow(), new IndexBinder(binder, table).bind(keys)));
    }
    // The engine builds a computed index first, so H2 finds that it exists.
    return Sql.of(
        "CREATE # INDEX ## ON #(#)",
        written.uniqueness(),
        written.ifNotExists() || index.isPresent() ? "IF NOT EXISTS " : "",
        name.map(Token::quoted).orElse(""),
        Token.quoted(subject),
        keys.names().stream().map(Token::quoted).toList());
  }

  private void addColumns() {
    var types = new TreeMap<String, Type>(String.CASE_INSENSITIVE_ORDER);
    if (!statement.createsSubject()) {
      Optional<Environment.Table> table = binder.environment.table(statement.subject());
      lacksTable = table.isEmpty();
      table.ifPresent(
          found -> found.columns().forEach(column -> types.put(column.name(), column.type())));
    }
    declared.stream()
        .filter(one -> one.written().isNew())
        .forEach(one -> types.put(one.written().column(), one.type()));
    // A column stays unqualified unless the user qualifies it, because the table may be renamed.
    Source qualified = binder.lowering.source(subject);
    var fields = new ArrayList<Field>();
    types.forEach(
        (name, type) -> {
          scope.columns.add(new Source("").field(name, type));
          fields.add(qualified.field(name, type));
        });
    scope.ranges.add(new Range(-1, statement.subject().getLast(), fields, List.of()));
  }

  private Sql part(Statement.Part part) {
    if (lacksTable && (part instanceof Statement.Stored || part instanceof Statement.Evaluated)) {
      return Typed.NULL.sql(); // H2 reports the missing table, or honors IF EXISTS
    }
    return switch (part) {
      case Statement.Words(String text) -> new Sql.Text(text);
      case Statement.ObjectName name -> new Sql.Text(Token.quoted(name(name)));
      case Statement.ColumnType column -> Sql.of("##", type(column), impliedClause(column));
      case Statement.Index written -> index(written);
      case Statement.Stored stored -> {
        binder.lowering.setPlace(Place.TABLE);
        binder.isGenerating = stored.isGenerated();
        yield Sql.of("(#)", forExistingRows(stored(stored), stored.column()));
      }
      case Statement.Evaluated(Expr value, Optional<String> column) -> {
        binder.lowering.setPlace(Place.STATEMENT);
        yield converted(binder.expressions.bind(value, scope), column).sql();
      }
      case Statement.Body body -> {
        try {
          Sql query = body(body);
          queryText = H2Text.of(query).sql();
          yield query;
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
        && hasWords(SKIPS_QUERY)) {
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
    if (declared.stream().anyMatch(one -> one.type().isCheckedText() || one.domain().isPresent())) {
      throw SqlError.unsupported(
          "an enum, a domain or a network type in the column list of CREATE TABLE AS",
          "cast in the query");
    }
    result = query.fields().stream().map(Field::type).toList();
    List<String> labels = Field.distinctNames(Field.names(query.fields()));
    return query
        .map(
            (i, field) -> {
              Typed value = binder.casts.unpadded(field.value());
              Type column = result.get(i);
              if (body.isView() && !value.equals(field.value())) {
                throw PaddedStrings.refusal("a view's column whose values have different lengths");
              }
              boolean hidesFraction =
                  binder.isGateway()
                      && column.kind() == Kind.NUMERIC
                      && column.stored().isInteger();
              Field typed =
                  !body.isView() && (hidesFraction || Arithmetic.wasUnlimited(value))
                      ? field.with(value.cast(Type.NUMERIC))
                      : field.with(value);
              return body.hasColumnList() || !field.label().equals(field.name())
                  ? typed.named(labels.get(i))
                  : typed;
            })
        .sql();
  }

  private Typed stored(Statement.Stored stored) {
    if (stored.value() instanceof Expr.Call call
        && call.name().equals("nextval")
        && call.arguments().size() == 1
        && call.arguments().getFirst().uncast() instanceof Expr.Literal literal
        && literal.token().category() == Token.Category.STRING) {
      // With this form, H2 refuses to drop the sequence while it is in use.
      return Typed.of(
          Type.INT8, "NEXT VALUE FOR #", Token.quoted(binder.relationIn(literal.token().value())));
    }
    Scope own = scope;
    if (stored.isGenerated()) { // H2 cannot resolve a qualified column there
      own = Scope.outermost().repeated();
      own.columns.addAll(scope.columns);
      own.ranges.add(new Range(-1, statement.subject().getLast(), scope.columns, List.of()));
    }
    Typed value = binder.expressions.bind(stored.value(), own);
    Type type =
        stored
            .column()
            .flatMap(name -> Scope.find(scope.columns, name))
            .map(Field::type)
            .orElse(Type.UNKNOWN);
    if (value.has(Sql.Trait.VOLATILE) || value.has(Sql.Trait.STABLE)) {
      binder.dependsOnSession("a function");
    }
    return binder.coercion.stored(value, type);
  }
}
