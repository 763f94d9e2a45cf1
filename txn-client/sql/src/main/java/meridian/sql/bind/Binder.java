package meridian.sql.bind;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Lowering;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.lower.Write;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.StatementText;
import meridian.sql.types.Type;

/// Translates one statement, and holds what the parts of the binder share while they do.
public final class Binder {
  /// The work and the output allowed for any statement, and for each of its tokens.
  private static final long BASE_BUDGET = 300_000;

  private static final long BUDGET_PER_TOKEN = 40;

  final Environment environment;
  final Lowering lowering;
  final ParameterTypes parameters;

  /// The offsets of the FROM items that need a column by which an outer join shows a missing row.
  final Set<Integer> markedItems;

  final ExpressionBinder expressions = new ExpressionBinder(this);
  final Casts casts = new Casts(this);
  final Coercion coercion = new Coercion(this);
  final Operators operators = new Operators(this);
  final Arithmetic arithmetic = new Arithmetic(this);
  final DateArithmetic dates = new DateArithmetic(this);
  final Comparisons comparisons = new Comparisons(this);
  final Calls calls = new Calls(this);
  final JsonCalls json = new JsonCalls(this);
  final SetCalls setCalls = new SetCalls(this);
  final QueryBinder queries = new QueryBinder(this);
  final FromBinder tables = new FromBinder(this);

  final Enums enums = new Enums(this);
  final Domains domains = new Domains(this);
  final Networks networks = new Networks(this);
  final ArrayKeys arrayKeys = new ArrayKeys(this);
  final PaddedStrings paddedStrings = new PaddedStrings(this);

  /// Receives each expression that has been bound.
  BiConsumer<Expr, Type> observer = (expression, type) -> {};

  /// Whether the current expression is that of a generated column.
  boolean isGenerating;

  /// Whether the statement creates a domain, which has PostgreSQL's rules in every session.
  boolean definesDomain;

  /// Whether the current operation is enclosed in a dump's [H2Conventions#MARKER].
  boolean keepsH2Result;

  /// Whether the statement has the [StatementText#STORED_MARK] of a dump. Its expressions then
  /// already have the guards that give them their meaning, and must not get more with each reload.
  boolean hasGuards;

  final SequenceReads sequenceReads = new SequenceReads(this);

  /// H2's names of the stored tables in FROM clauses, by their offsets.
  final Map<Integer, String> storedTables = new HashMap<>();

  Optional<BoundDefinition> definition = Optional.empty();
  boolean changesRows;
  boolean locksRows;
  boolean readsAfterWriting;
  boolean callsVolatileFunction;
  private long work;

  private Binder(
      Environment environment, IntFunction<Type> given, long budget, Set<Integer> markedItems) {
    this.environment = environment;
    this.lowering = new Lowering(budget);
    this.parameters = new ParameterTypes(given);
    this.markedItems = markedItems;
  }

  public static Translation translate(String sql, Environment environment, IntFunction<Type> given)
      throws SQLException {
    return translate(StatementText.of(sql, environment.profile()), environment, given);
  }

  /// @param given the type of each parameter's value, by number; unknown for a string or NULL
  public static Translation translate(
      StatementText text, Environment environment, IntFunction<Type> given) throws SQLException {
    StatementParser.Parsed parsed = text.parsed();
    long budget = BASE_BUDGET + BUDGET_PER_TOKEN * parsed.tokens() + text.sql().length();
    return SqlError.checked(
        text.sql(),
        () -> {
          var marked = new HashSet<Integer>();
          Supplier<Translation> once =
              () -> {
                var binder = new Binder(environment, given, budget, marked);
                binder.hasGuards =
                    parsed.statement() instanceof Statement.Utility && text.hasStoredMark();
                return binder.translation(parsed);
              };
          Translation first = once.get();
          // Only the select list shows which FROM items need a marker, and it is bound after them.
          return marked.isEmpty() ? first : once.get();
        });
  }

  /// A bound statement. It has no fields if only H2 knows its result.
  record Bound(Sql sql, Optional<List<Field>> fields, Optional<Write> write) {
    Bound(Sql sql) {
      this(sql, Optional.empty(), Optional.empty());
    }
  }

  private Translation translation(StatementParser.Parsed parsed) {
    Bound bound = statement(parsed.statement());
    lowering.checkSize(bound.sql.size());
    paddedStrings.checkParameters();
    if (parsed.asOf().isPresent() && changesRows) {
      throw new SqlError("42601", "AS OF SYSTEM TIME is allowed only in a query");
    }
    return new Translation(
        H2Text.of(bound.sql),
        bound.fields.map(
            fields -> fields.stream().map(one -> new Type.Member(one.name(), one.type())).toList()),
        lowering.operators(),
        parsed.asOf(),
        bound.write,
        changesRows,
        locksRows,
        readsAfterWriting,
        callsVolatileFunction,
        parameters.assumed(),
        parameters.expected(),
        definition);
  }

  private Bound statement(Statement statement) {
    return switch (statement) {
      case Statement.Read(Query query) -> {
        BoundQuery bound = queries.result(queries.bind(query, Scope.outermost()));
        yield new Bound(bound.sql(), Optional.of(bound.fields()), Optional.empty());
      }
      case Statement.Explain explain ->
          new Bound(Sql.of("# #", explain.keywords(), statement(explain.statement()).sql));
      case Statement.Change change -> new ChangeBinder(this, change, Scope.outermost()).bind();
      case Control control -> new Bound(Sql.empty());
      case Statement.Expiry expiry -> new Bound(Sql.empty());
      case SchemaStatement exact ->
          throw new IllegalArgumentException("another profile's " + exact);
      case Statement.Utility utility -> new Bound(new UtilityBinder(this, utility).bind());
    };
  }

  /// Counts work, since some parts of a statement are bound more than once.
  void spend(long steps) {
    work += steps;
    lowering.checkSize(work);
  }

  /// Whether H2 may read a volatile query under FROM itself. Only an operator can tell the engine
  /// that its calls are for a single row.
  boolean leavesToH2(Scope scope) {
    return scope.mayBeVolatile && !(changesRows && callsVolatileFunction);
  }

  boolean isIn(Place place) {
    return lowering.place() == place;
  }

  /// Whether PostgreSQL's rules apply, and not those of JDBC.
  boolean isGateway() {
    return !keepsH2Result && (environment.profile() == Profile.GATEWAY || definesDomain);
  }

  /// Whether PostgreSQL's finer rules apply too, such as those for padding and letter case. Some
  /// refuse a statement, so the queries that tools send to the system catalogs are exempt.
  boolean isExactGateway() {
    return isGateway() && !environment.isSystemCatalog();
  }

  /// Whether an operand may have an extreme value. In a definition, only a column supplies one.
  boolean mayBeExtreme(Typed... operands) {
    return isIn(Place.STATEMENT) || Stream.of(operands).anyMatch(one -> one.has(Sql.Trait.COLUMN));
  }

  /// Notes an operation that PostgreSQL does not allow in a generated column.
  void dependsOnSession(String operation) {
    if (isGenerating && isGateway()) {
      throw new SqlError(
          "42P17",
          "generation expression is not immutable: "
              + operation
              + " may depend on more than the row");
    }
  }

  /// Returns the types of the expressions in a stored query, as far as it can be bound.
  public static Function<Expr, Type> types(Query query, Environment environment) {
    var types = new IdentityHashMap<Expr, Type>();
    var binder = new Binder(environment, number -> Type.UNKNOWN, BASE_BUDGET, new HashSet<>());
    binder.observer = types::put;
    try {
      binder.queries.bind(query, Scope.outermost());
    } catch (SqlError invalid) {
      // A view may have lost its tables, and must still be listed.
    }
    return expression -> types.getOrDefault(expression, Type.UNKNOWN);
  }

  Typed library(String function, Type result, Object... arguments) {
    return lowering.call(function, result, arguments);
  }

  /// Fills a template whose meaning and type H2 decides.
  Typed typedByH2(String template, List<Typed> operands) {
    return Typed.of(
        describe("SELECT " + template, operands).getFirst().type(), template, operands.toArray());
  }

  /// Describes a query template, with parameters of the same types in place of the operands.
  List<Type.Member> describe(String template, List<Typed> operands) {
    Object[] samples =
        IntStream.range(0, operands.size())
            .mapToObj(
                i -> {
                  Typed operand = operands.get(i);
                  boolean isKept =
                      operand.type().sql().isEmpty()
                          || operand.isNull()
                          || (i > 0
                              && operand.literal().filter(text -> text.length() < 64).isPresent());
                  return isKept ? operand : Typed.parameter(i + 1, operand.type());
                })
            .toArray();
    return environment.describe(H2Text.of(Sql.of(template, samples)).sql());
  }

  /// Whether a gateway runs the text at once, so that it is not stored.
  boolean isGatewayStatement() {
    return isGateway() && isIn(Place.STATEMENT);
  }

  /// Whether the library replaces an operation that H2 gets wrong for some operands. A definition
  /// through JDBC keeps H2's, which earlier drivers can evaluate.
  boolean prefersLibrary() {
    return isGateway() || isIn(Place.STATEMENT);
  }

  /// Resolves a relation whose name is given as a string, by the session's rules for identifiers.
  String relationIn(String text) {
    return environment.names().relation(Identifiers.parts(text, environment.profile()));
  }
}
