package meridian.sql.engine.upgrade;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Domains;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Normalizer;
import meridian.sql.engine.schema.Signatures;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.syntax.SqlError;

/// Translates the definitions of formats 1 to 4: their texts get the form of [StoredSql], and their
/// names are folded as [FormerNames] describes.
///
/// Stored rows depend on checks, generated columns and indexes, so these are translated only to
/// expressions that have their old results. Defaults, views, domains and the conditions of triggers
/// get PostgreSQL's results. Any other text stays as it is, and is refused wherever it is needed.
/// [UpgradeReport] lists such objects.
public final class Upgrade {
  /// A literal that meant the time of each evaluation, and has no constant to stand for it.
  private static final Pattern PRESENT =
      Pattern.compile("(?i)'\\s*(now|today|tomorrow|yesterday)\\b");

  /// The most databases whose last translations are remembered.
  private static final int REMEMBERED_MAX = 64;

  /// Each session loads the definitions, but a process need translate them only once.
  private static final Map<DatabaseId, Translation> REMEMBERED = new ConcurrentHashMap<>();

  private record Translation(Catalog stored, Catalog result) {}

  private BoundCatalog catalog;

  public Upgrade(Catalog stored) {
    catalog = new BoundCatalog(stored, List.of(QualifiedName.DEFAULT_SCHEMA), Signatures.INSTANCE);
    Translation known = REMEMBERED.get(stored.database());
    if (known != null && known.stored.equals(stored)) {
      catalog = catalog.with(known.result);
      return;
    }
    translate(stored);
    if (!stored.former().isEmpty()) {
      if (REMEMBERED.size() >= REMEMBERED_MAX) {
        REMEMBERED.clear();
      }
      REMEMBERED.put(stored.database(), new Translation(stored, catalog()));
    }
  }

  private void translate(Catalog stored) {
    change(
        one ->
            switch (one) {
              case TableDefinition table -> table(table);
              case Definition.Domain domain -> attempt(() -> domain(domain)).orElse(domain);
              default -> one;
            });
    views();
    // H2's texts have the stored names, but a trigger's condition has those that the user wrote.
    if (!stored.former().isEmpty()) {
      catalog = catalog.with(new FormerNames(stored).folded(catalog()));
    }
    change(one -> one instanceof Definition.Trigger trigger ? trigger(trigger) : one);
  }

  public Catalog catalog() {
    return catalog.stored();
  }

  BoundCatalog bound() {
    return catalog;
  }

  private void change(UnaryOperator<Definition> translation) {
    var definitions = new TreeMap<>(catalog().definitions());
    definitions.replaceAll((_, one) -> translation.apply(one));
    install(definitions);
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

  static <T> Optional<T> attempt(Supplier<T> translation) {
    try {
      return Optional.of(translation.get());
    } catch (SqlError _) {
      return Optional.empty();
    }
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
                    ? attempt(() -> check(table, check)).orElse(check)
                    : one)
        .mapIndexes(index -> attempt(() -> index(table, index)).orElse(index));
  }

  private List<RecordType> row(TableDefinition table) {
    return List.of(TableRules.row(catalog.description(table)));
  }

  /// Translates an expression of a table so that it has its old results.
  String kept(TableDefinition table, String sql, Optional<Field> target) {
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

  /// Translates an expression of a table so that it has PostgreSQL's results.
  String closest(TableDefinition table, String sql) {
    return StoredSql.isCurrent(sql)
        ? sql
        : normalizer().expression(closest(sql), row(table), Optional.empty()).stored();
  }

  private ColumnDefinition column(TableDefinition table, ColumnDefinition column) {
    return column.mapFilling(
        sql ->
            attempt(
                    () ->
                        column.filling() instanceof Filling.Generated
                            ? kept(table, sql, Optional.of(catalog.field(column)))
                            : initial(sql, catalog.field(column)))
                .orElse(sql));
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

  private ConstraintDefinition.Check check(
      TableDefinition table, ConstraintDefinition.Check check) {
    return StoredSql.isCurrent(check.expression())
        ? check
        : new ConstraintDefinition.Check(
            check.name(), kept(table, check.expression(), Optional.of(TableRules.CONDITION)));
  }

  /// An index without entries has no results to keep.
  private IndexDefinition index(TableDefinition table, IndexDefinition index) {
    boolean hasEntries = index.computed().filter(IndexExpressions::hasEntries).isPresent();
    return index.mapTerms(
        term ->
            term.map(sql -> hasEntries ? kept(table, sql, Optional.empty()) : closest(table, sql)));
  }

  /// The terms of a domain already had PostgreSQL's results.
  private Definition.Domain domain(Definition.Domain domain) {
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
                    new Definition.Domain.Check(check.name(), check.condition().map(condition)))
            .toList());
  }

  private Definition.Trigger trigger(Definition.Trigger trigger) {
    return trigger.with(
        trigger
            .source()
            .mapCondition(
                sql ->
                    StoredSql.isCurrent(sql) || PRESENT.matcher(sql).find()
                        ? sql
                        : catalog()
                            .table(trigger.table())
                            .flatMap(table -> attempt(() -> condition(table, sql)))
                            .orElse(sql)));
  }

  private String condition(TableDefinition table, String sql) {
    return normalizer()
        .expression(
            sql,
            TableRules.oldAndNew(catalog.description(table)),
            Optional.of(TableRules.CONDITION))
        .stored();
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
  }

  ViewDefinition view(ViewDefinition view) {
    Normalizer.Selection query = normalizer().query(closestQuery(view));
    if (query.fields().size() != view.columns().size()) {
      throw FormerText.untranslatable(view.query());
    }
    return view.reading(query.stored(), query.relations()).with(List.of());
  }

  private String closestQuery(ViewDefinition view) {
    return new FormerQueries(new FormerText(catalog.names())).print(FormerText.query(view.query()));
  }
}
