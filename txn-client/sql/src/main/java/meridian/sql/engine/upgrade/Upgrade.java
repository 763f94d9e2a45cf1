package meridian.sql.engine.upgrade;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.IndexExpressions.Term;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Domains;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.Signatures;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;

/// Gives the stored texts of formats 1 to 4 the form of [StoredSql].
///
/// Stored rows depend on checks, generated columns and indexes, so these are translated only to
/// expressions that have their old results. Defaults, views, domains and the conditions of triggers
/// get PostgreSQL's results. Any other text stays as it is, and is refused wherever it is needed.
public final class Upgrade {
  /// An object whose text could not be translated.
  ///
  /// @param rebuild empty if a user has to decide what to do
  public record Leftover(String object, Optional<Rebuild> rebuild) {}

  /// The statements that give a check or an index PostgreSQL's results, for the stored rows too.
  public record Rebuild(String drop, String create) {}

  /// A literal that meant the time of each evaluation, and has no constant to stand for it.
  private static final Pattern PRESENT =
      Pattern.compile("(?i)'\\s*(now|today|tomorrow|yesterday)\\b");

  private final List<Leftover> leftovers = new ArrayList<>();
  private BoundCatalog catalog;

  public Upgrade(Catalog stored) {
    catalog = new BoundCatalog(stored, SearchPath.DEFAULT, Signatures.INSTANCE);
    var definitions = new TreeMap<>(stored.definitions());
    definitions.replaceAll(
        (_, one) ->
            switch (one) {
              case TableDefinition table -> table(table);
              case Definition.Domain domain -> domain(domain);
              case Definition.Trigger trigger -> trigger(trigger);
              default -> one;
            });
    install(definitions);
    views();
  }

  public Catalog catalog() {
    return catalog.stored();
  }

  public List<Leftover> leftovers() {
    return List.copyOf(leftovers);
  }

  /// Returns the statements of all rebuilds, to be run while nothing else writes to their tables.
  /// No row of a table can be checked or indexed before all its leftovers are dropped.
  public List<String> rebuildScript() {
    List<Rebuild> all = leftovers.stream().flatMap(one -> one.rebuild.stream()).toList();
    return Stream.concat(all.stream().map(Rebuild::drop), all.stream().map(Rebuild::create))
        .toList();
  }

  private void install(NavigableMap<Long, Definition> definitions) {
    Catalog old = catalog();
    if (!definitions.equals(old.definitions())) {
      catalog =
          catalog.with(new Catalog(old.version(), old.numberLast(), definitions, old.extent()));
    }
  }

  private Normalizer normalizer() {
    return new Normalizer(catalog, NeutralContext.INSTANCE);
  }

  private static <T> Optional<T> attempt(Supplier<T> translation) {
    try {
      return Optional.of(translation.get());
    } catch (SqlError _) {
      return Optional.empty();
    }
  }

  private <T> T orLeave(Optional<T> translated, T old, String object) {
    return orLeave(translated, old, object, Optional::empty);
  }

  private <T> T orLeave(
      Optional<T> translated, T old, String object, Supplier<Optional<Rebuild>> rebuild) {
    if (translated.isEmpty()) {
      leftovers.add(new Leftover(object, rebuild.get()));
    }
    return translated.orElse(old);
  }

  private TableDefinition table(TableDefinition table) {
    if (table.expressions().allMatch(StoredSql::isCurrent)) {
      return table;
    }
    String expiry = ExpiryPolicy.of(table).map(ExpiryPolicy::constraint).orElse("");
    return table
        .mapColumns(column -> column(table, column))
        .mapConstraints(
            one ->
                one instanceof ConstraintDefinition.Check check && !check.name().equals(expiry)
                    ? check(table, check)
                    : one)
        .mapIndexes(index -> index(table, index));
  }

  private List<RecordType> row(TableDefinition table) {
    return List.of(TableRules.row(catalog.description(table)));
  }

  private String name(TableDefinition table) {
    return catalog.names().of(table).sql();
  }

  /// Translates an expression of a table so that it has its old results.
  private String kept(TableDefinition table, String sql, Optional<Field> target) {
    if (StoredSql.isCurrent(sql)) {
      return sql;
    }
    var kept =
        new KeptResults(
            catalog.names(),
            text -> normalizer().expression(text, row(table), Optional.empty()).value());
    Expr former = FormerText.expression(sql);
    return normalizer()
        .expression(
            target.map(field -> kept.assigned(former, field)).orElseGet(() -> kept.print(former)),
            row(table),
            target)
        .stored();
  }

  /// Returns the expression in PostgreSQL's dialect that is closest to a stored one.
  private String closest(String sql) {
    return new FormerText(catalog.names()).print(FormerText.expression(sql));
  }

  private String closestIn(TableDefinition table, String sql) {
    String text = closest(sql);
    var _ = normalizer().expression(text, row(table), Optional.empty());
    return text;
  }

  private ColumnDefinition column(TableDefinition table, ColumnDefinition column) {
    boolean isGenerated = column.filling() instanceof Filling.Generated;
    return column.mapFilling(
        sql ->
            orLeave(
                attempt(
                    () ->
                        isGenerated
                            ? kept(table, sql, Optional.of(catalog.field(column)))
                            : initial(sql, catalog.field(column))),
                sql,
                (isGenerated ? "generated column " : "default of column ")
                    + column.name()
                    + " of "
                    + table.name()));
  }

  /// H2 converted a default to any type, as only an explicit cast does in PostgreSQL.
  private String initial(String sql, Field target) {
    if (StoredSql.isCurrent(sql)) {
      return sql;
    }
    String text = closest(sql);
    Function<String, String> stored =
        one -> normalizer().expression(one, List.of(), Optional.of(target)).stored();
    return attempt(() -> stored.apply(text))
        .orElseGet(
            () ->
                stored.apply(
                    "(" + text + ")::" + ColumnTypes.declared(target.type().base(), NO_MODIFIER)));
  }

  private ConstraintDefinition check(TableDefinition table, ConstraintDefinition.Check check) {
    String name = Identifiers.quoteIdent(Names.of(check));
    String sql = check.expression();
    return new ConstraintDefinition.Check(
        check.name(),
        orLeave(
            attempt(() -> kept(table, sql, Optional.of(TableRules.CONDITION))),
            sql,
            "constraint " + name + " of " + table.name(),
            () ->
                attempt(
                    () ->
                        new Rebuild(
                            "ALTER TABLE %s DROP CONSTRAINT %s".formatted(name(table), name),
                            "ALTER TABLE %s ADD CONSTRAINT %s CHECK (%s)"
                                .formatted(name(table), name, closestIn(table, sql))))));
  }

  /// An index without entries has no results to keep.
  private IndexDefinition index(TableDefinition table, IndexDefinition index) {
    boolean hasEntries = index.computed().filter(IndexExpressions::hasEntries).isPresent();
    UnaryOperator<String> translation =
        sql ->
            hasEntries || StoredSql.isCurrent(sql)
                ? kept(table, sql, Optional.empty())
                : normalizer().expression(closest(sql), row(table), Optional.empty()).stored();
    return orLeave(
        attempt(() -> index.mapTerms(term -> term.map(translation))),
        index,
        "index " + index.name(),
        () -> attempt(() -> rebuild(table, index)));
  }

  private Rebuild rebuild(TableDefinition table, IndexDefinition index) {
    QualifiedName name = catalog.names().split(DistinctNames.withoutSuffix(index.name()));
    IndexExpressions terms =
        index
            .computed()
            .orElseThrow()
            .map(term -> new Term("(" + closestIn(table, term.sql()) + ")"));
    String keys =
        new IndexDeclaration(terms.method(), terms.classes())
            .source(terms.keys().stream().map(Term::sql).toList());
    return new Rebuild(
        "DROP INDEX " + name.sql(),
        "CREATE %sINDEX %s ON %s %s%s%s"
            .formatted(
                index.kind() == IndexDefinition.Kind.PLAIN ? "" : "UNIQUE ",
                Identifiers.quoteIdent(name.name()),
                name(table),
                keys.strip(),
                index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL ? " NULLS NOT DISTINCT" : "",
                terms.condition()));
  }

  /// The terms of a domain already had PostgreSQL's results.
  private Definition.Domain domain(Definition.Domain domain) {
    return orLeave(
        attempt(
            () -> {
              Field base = Domains.base(domain);
              UnaryOperator<String> condition =
                  sql ->
                      StoredSql.isCurrent(sql)
                          ? sql
                          : normalizer()
                              .expression(
                                  closest(sql),
                                  List.of(Domains.value(base)),
                                  Optional.of(TableRules.CONDITION))
                              .stored();
              return domain.with(
                  domain.initial().map(term -> term.map(sql -> initial(sql, base))),
                  domain.checks().stream()
                      .map(
                          check ->
                              new Definition.Domain.Check(
                                  check.name(), check.condition().map(condition)))
                      .toList());
            }),
        domain,
        "domain " + domain.name());
  }

  /// A condition was stored as the user wrote it.
  private Definition.Trigger trigger(Definition.Trigger trigger) {
    return trigger.with(
        trigger
            .source()
            .mapCondition(
                sql ->
                    StoredSql.isCurrent(sql)
                        ? sql
                        : orLeave(
                            catalog()
                                .table(trigger.table())
                                .filter(_ -> !PRESENT.matcher(sql).find())
                                .flatMap(
                                    table ->
                                        attempt(
                                            () ->
                                                normalizer()
                                                    .expression(
                                                        sql,
                                                        TableRules.oldAndNew(
                                                            catalog.description(table)),
                                                        Optional.of(TableRules.CONDITION))
                                                    .stored())),
                            sql,
                            "trigger " + trigger.name() + " of " + trigger.table())));
  }

  /// Each round translates the views that read only tables, and views of earlier rounds.
  private void views() {
    var pending = new ArrayList<>(catalog().all(ViewDefinition.class));
    pending.removeIf(view -> StoredSql.isCurrent(view.query()));
    for (int before = Integer.MAX_VALUE; !pending.isEmpty() && pending.size() < before; ) {
      before = pending.size();
      var definitions = new TreeMap<>(catalog().definitions());
      pending.forEach(
          view ->
              attempt(() -> view(view)).ifPresent(done -> definitions.put(done.number(), done)));
      pending.removeIf(view -> !view.equals(definitions.get(view.number())));
      install(definitions);
    }
    pending.forEach(view -> leftovers.add(new Leftover("view " + view.name(), Optional.empty())));
  }

  private ViewDefinition view(ViewDefinition view) {
    Normalizer.Selection query =
        normalizer()
            .query(
                new FormerQueries(new FormerText(catalog.names()))
                    .print(FormerText.query(view.query())));
    if (query.fields().size() != view.columns().size()) {
      throw FormerText.untranslatable(view.query());
    }
    return view.reading(query.stored(), query.relations()).with(List.of());
  }
}
