package meridian.sql.h2;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.bind.Environment;
import meridian.sql.bind.SessionFacts;
import meridian.sql.bind.StoredNames;
import meridian.sql.catalog.ColumnDeclaration;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.define.CatalogNames;
import meridian.sql.h2.correct.ViewColumns;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.command.query.Query;
import org.h2.engine.SessionLocal;
import org.h2.expression.aggregate.Aggregate;
import org.h2.jdbc.JdbcException;
import org.h2.message.DbException;
import org.h2.util.HasSQL;

/// Shows the binder the tables and functions of an H2 session.
public class H2Environment implements Environment {
  private static final int DESCRIBED_MAX = 256;

  private final SessionLocal h2;
  private final Profile profile;
  private final Supplier<SearchPath> path;
  private final Optional<SessionFacts> facts;
  private final Map<String, List<Type.Member>> described = new HashMap<>();

  public H2Environment(
      SessionLocal h2, Profile profile, Optional<SessionFacts> facts, Supplier<SearchPath> path) {
    this.h2 = h2;
    this.path = path;
    this.profile = profile;
    this.facts = facts;
  }

  @Override
  public StoredNames names() {
    return new CatalogNames(path.get());
  }

  @Override
  public Profile profile() {
    return profile;
  }

  @Override
  public Optional<SessionFacts> session() {
    return facts;
  }

  @Override
  public Optional<Table> table(List<String> name) {
    String written = name.size() > 1 ? name.get(name.size() - 2) : "public";
    boolean isCurrent = path.get().catalog().schema(written).isPresent();
    String schema =
        isCurrent
            ? h2.getCurrentSchemaName()
            : written.equalsIgnoreCase("information_schema") ? "INFORMATION_SCHEMA" : written;
    return Optional.ofNullable(h2.getDatabase().findSchema(schema))
        .map(
            found ->
                found.findTableOrView(h2, isCurrent ? path.get().relation(name) : name.getLast()))
        .map(table -> described(table, isCurrent ? "" : Token.quoted(schema) + "."))
        .or(
            () ->
                name.getLast().equalsIgnoreCase("dual")
                    ? Optional.of(new Table("DUAL", List.of()))
                    : Optional.empty());
  }

  Table described(org.h2.table.Table table, String qualifier) {
    String sql = qualifier + Token.quoted(table.getName());
    if (table instanceof org.h2.table.TableView view && view.isInvalid()) {
      prepare("SELECT * FROM " + sql); // fails with the reason
    }
    List<org.h2.table.Column> key =
        table.findPrimaryKey() == null ? List.of() : List.of(table.findPrimaryKey().getColumns());
    Optional<Definition.Named> stored =
        qualifier.isEmpty() ? path.get().catalog().named(table.getName()) : Optional.empty();
    return new Table(
        sql,
        Stream.of(table.getColumns())
            .map(
                column -> {
                  Type type = H2Types.of(column.getType());
                  Kind meaning = ViewColumns.hasFraction(column) ? Kind.NUMERIC : type.kind();
                  return new Column(
                      column.getName(),
                      stored
                          .flatMap(one -> declaredType(one, column, type))
                          .orElse(type.as(meaning)),
                      column.getVisible(),
                      column.isNullable(),
                      key.contains(column));
                })
            .toList());
  }

  private Optional<Type> declaredType(
      Definition.Named relation, org.h2.table.Column column, Type held) {
    if (!(held.isArray() ? held.element() : held).kind().isText()) {
      return Optional.empty();
    }
    Optional<ColumnDeclaration> declared =
        relation instanceof TableDefinition table
            ? table.columnNamed(column.getName()).map(ColumnDefinition::declared)
            : relation instanceof ViewDefinition view
                ? view.declared().stream().skip(column.getColumnId()).findFirst()
                : Optional.empty();
    if (held.equals(Type.TEXT)
        && profile() == Profile.GATEWAY
        && !isSystemCatalog()
        && declared.filter(one -> one.type().contains("var")).isPresent()) {
      return Optional.of(Type.VARCHAR);
    }
    return declared
        .flatMap(
            one ->
                one.network()
                    .map(Kind::valueOf)
                    .map(Type::of)
                    .or(
                        () ->
                            one.userType()
                                .filter(name -> path.get().catalog().enumType(name).isPresent())
                                .map(Type::ofEnum)))
        .map(type -> held.isArray() ? type.array() : type);
  }

  @Override
  public String simplified(String expression) {
    return FunctionAliases.inView(
        compile("SELECT " + expression)
            .getExpressions()
            .getFirst()
            .getNonAliasExpression()
            .getSQL(HasSQL.DEFAULT_SQL_FLAGS));
  }

  @Override
  public List<Type.Member> describe(String query) {
    if (query.contains("@") || query.length() > 1_000) {
      return prepare(query);
    } // a variable has the type of its value
    if (described.size() > DESCRIBED_MAX) {
      described.clear();
    }
    return described.computeIfAbsent(query, this::prepare);
  }

  private List<Type.Member> prepare(String sql) {
    Query query = compile(sql);
    return IntStream.range(0, query.getColumnCount())
        .mapToObj(
            i ->
                new Type.Member(
                    query.getExpressions().get(i).getAlias(h2, i),
                    H2Types.of(query.getExpressions().get(i).getType())))
        .toList();
  }

  private Query compile(String sql) {
    try {
      return (Query) h2.prepare(sql);
    } catch (DbException refused) {
      String state = refused.getSQLException().getSQLState();
      // A syntax error would quote text that the user has not written.
      throw new SqlError(
          state,
          state.startsWith("4200")
              ? "syntax error: wrong number or form of arguments"
              : ((JdbcException) refused.getSQLException()).getOriginalMessage());
    }
  }

  @Override
  public boolean isAggregate(String function) {
    return Aggregate.getAggregateType(function.toUpperCase(Locale.ROOT)) != null;
  }
}
