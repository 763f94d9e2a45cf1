package meridian.sql.lower;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Type;

/// Names the tables of one statement, and turns queries into tables: into H2's derived tables where
/// these are correct, and otherwise into [Operator]s.
public final class Lowering {
  private static final AtomicLong OPERATORS = new AtomicLong();

  /// The functions whose results depend on a session's text formats or time zone.
  private static final Set<String> OF_SESSION = Token.words("format to_json age plus_interval");

  private final Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final List<Operator> operators = new ArrayList<>();
  private final long sizeMax;
  private Place place = Place.STATEMENT;

  /// An operator with the outer columns that it reads. Several FROM clauses may refer to it.
  public record Computed(Operator operator, List<String> names, List<Sql.Column> arguments) {}

  /// A call of a set-returning function of the library.
  public record SetCall(String function, List<Typed> arguments, List<Type.Member> columns) {}

  /// @param sizeMax the largest tree to accept, since some lowerings repeat an operand
  public Lowering(long sizeMax) {
    this.sizeMax = sizeMax;
  }

  public Place place() {
    return place;
  }

  public void setPlace(Place next) {
    place = next;
  }

  /// The operators, each after those that it reads.
  public List<Operator> operators() {
    return List.copyOf(operators);
  }

  public void checkSize(long size) {
    if (size > sizeMax) {
      throw SqlError.tooComplex("nested too deeply, or too complex for its length");
    }
  }

  /// Returns a new source, which keeps the user's name if no other source has it.
  public Source source(String name) {
    String alias = name;
    while (!aliases.add(alias)) {
      alias += "$" + aliases.size();
    }
    return new Source(alias);
  }

  /// Calls a function of Meridian's library.
  public Typed call(String function, Type result, Object... arguments) {
    if (place == Place.TABLE && OF_SESSION.contains(function)) {
      throw new SqlError(
          "0A000",
          function + " is not supported in the definition of a table: use it in queries and views");
    }
    return Typed.of(result, "MERIDIAN_CALL(#, #)", Token.literal(function), List.of(arguments))
        .cast(result);
  }

  public Relation derive(BoundQuery query) {
    return derive(query, source("$query"), false);
  }

  /// Makes a query an item of a FROM clause.
  ///
  /// @param isReadOnce whether H2 evaluates it only once, so that it may be volatile
  public Relation derive(BoundQuery query, Source source, boolean isReadOnce) {
    List<String> names = Field.distinctNames(Field.names(query.fields()));
    Sql sql = query.map((i, field) -> field.named(names.get(i))).joinable().subquery();
    if (needsOperator(sql, isReadOnce)) {
      return read(apply(query.sql(), query.fields()), source);
    }
    return new Relation(
        Sql.of("##", sql, source.declaration()),
        fields(source, Field.names(query.fields()), columns(query.fields())));
  }

  /// Makes the rows of VALUES an item of a FROM clause.
  public Relation values(List<Sql> rows, List<Field> fields, Source source, boolean isReadOnce) {
    Sql sql = Sql.of("(VALUES #)", rows).marked(Sql.Trait.SUBQUERY);
    if (needsOperator(sql, isReadOnce)) {
      return read(apply(sql, fields), source);
    }
    return renamed(sql, fields, source);
  }

  /// Names a table and all its columns.
  public static Relation renamed(Sql table, List<Field> fields, Source source) {
    List<Type.Member> columns = columns(fields);
    return new Relation(
        Sql.of(
            "##(#)",
            table,
            source.declaration(),
            columns.stream().map(one -> Token.quoted(one.name())).toList()),
        fields(source, Field.names(fields), columns));
  }

  /// Whether Meridian must evaluate a query under FROM itself.
  public boolean needsOperator(Sql query, boolean isReadOnce) {
    checkSize(query.size());
    return (query.has(Sql.Trait.VOLATILE) && !isReadOnce) || !query.freeColumns().isEmpty();
  }

  public Computed apply(Sql query, List<Field> fields) {
    return define(
        "LATERAL, or a correlated or volatile subquery in FROM,",
        fields,
        List.of(query),
        texts -> new Operator.Apply(texts.getFirst()));
  }

  /// Returns the rows of set-returning functions. Their columns are named by position, and the last
  /// one numbers the rows.
  public Relation expand(List<SetCall> calls, Source source) {
    var fields = new ArrayList<Field>();
    var arguments = new ArrayList<Typed>();
    var sizes = new ArrayList<Operator.Call>();
    for (SetCall call : calls) {
      for (Type.Member column : call.columns) {
        fields.add(new Field("c" + fields.size(), Typed.NULL.as(column.type())));
      }
      arguments.addAll(call.arguments);
      sizes.add(new Operator.Call(call.function, call.arguments.size(), call.columns.size()));
    }
    fields.add(new Field("ordinality", Typed.NULL.as(Type.INT8)));
    return read(
        define(
            "this use of " + calls.getFirst().function,
            fields,
            List.of(Sql.of("SELECT #", arguments)),
            texts -> new Operator.Expansion(texts.getFirst(), sizes)),
        source);
  }

  /// Adds an operator to the statement.
  ///
  /// @param feature what needs the operator, for the error in a stored definition
  /// @param rows receives the texts of the queries, with parameters in place of outer columns
  public Computed define(
      String feature,
      List<Field> fields,
      List<Sql> queries,
      Function<List<H2Text>, Operator.Rows> rows) {
    if (place != Place.STATEMENT) {
      throw SqlError.unsupported(
          feature + " in a view or a table's definition", "use it in a query");
    }
    Sql all = Sql.join("", queries);
    checkSize(all.size());
    List<Sql.Column> arguments = all.freeColumns();
    Operator.Rows source =
        rows.apply(
            queries.stream().map(query -> H2Text.of(withArguments(query, arguments))).toList());
    var iterations = new HashSet<Sql>();
    all.visit(node -> node.trait() != Sql.Trait.ITERATION || iterations.add(node));
    boolean readsIteration =
        source instanceof Operator.Iteration
            || iterations.size() > (source instanceof Operator.Recursion ? 1 : 0);
    var operator =
        new Operator(
            "$operator" + OPERATORS.incrementAndGet(),
            columns(fields),
            !arguments.isEmpty(),
            readsIteration,
            source);
    operators.add(operator);
    return new Computed(operator, Field.names(fields), arguments);
  }

  /// Replaces the nth of some columns by parameter -n.
  public static Sql withArguments(Sql tree, List<? extends Sql> columns) {
    return tree.replace(
        node ->
            node instanceof Sql.Column column && columns.contains(column)
                ? Optional.of(Typed.parameter(-1 - columns.indexOf(column), column.type()).sql())
                : Optional.empty());
  }

  public static Relation read(Computed computed, Source source) {
    Sql table = Sql.of("##", Token.quoted(computed.operator.name()), source.declaration());
    var relation =
        new Relation(
            computed.operator.readsIteration() ? table.marked(Sql.Trait.ITERATION) : table,
            fields(source, computed.names, computed.operator.columns()));
    return computed.arguments.isEmpty()
        ? relation
        : relation.where(
            Sql.of(
                "# IS NOT DISTINCT FROM MERIDIAN_ARGUMENTS(#)",
                source.column(Operator.ARGUMENTS, Type.OTHER),
                computed.arguments));
  }

  private static List<Type.Member> columns(List<Field> fields) {
    List<String> names = Field.distinctNames(Field.names(fields));
    return IntStream.range(0, names.size())
        .mapToObj(i -> new Type.Member(names.get(i), fields.get(i).type()))
        .toList();
  }

  private static List<Field> fields(Source source, List<String> names, List<Type.Member> columns) {
    return IntStream.range(0, names.size())
        .mapToObj(
            i ->
                new Field(
                    names.get(i), source.column(columns.get(i).name(), columns.get(i).type())))
        .toList();
  }
}
