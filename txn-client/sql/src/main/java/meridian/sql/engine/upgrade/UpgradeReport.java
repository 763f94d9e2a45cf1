package meridian.sql.engine.upgrade;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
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
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.SqlError;

/// Lists what the [Upgrade] of a catalog has renamed, and what it could not translate.
public final class UpgradeReport {
  /// @param remedy the statements that correct it, or else an instruction
  public record Finding(String object, String finding, String remedy) {
    public SqlError notice() {
      return new SqlError("00000", "upgrade of " + object + ": " + finding)
          .with(SqlError.Part.HINT, remedy);
    }
  }

  private static final String UNWRITABLE = "rows cannot be written, because it has H2's SQL: ";

  private final Catalog stored;
  private final Upgrade upgrade;
  private final List<Finding> findings = new ArrayList<>();

  private UpgradeReport(Catalog stored) {
    this.stored = stored;
    this.upgrade = new Upgrade(stored);
  }

  public static List<Finding> of(Catalog stored) {
    var report = new UpgradeReport(stored);
    report.upgrade.catalog().definitions().values().forEach(report::add);
    return List.copyOf(report.findings);
  }

  private void add(Definition definition) {
    Definition old = stored.get(definition.number());
    switch (definition) {
      case TableDefinition table -> table(table, (TableDefinition) old);
      case ViewDefinition view -> view(view, (ViewDefinition) old);
      case Definition.Trigger trigger -> trigger(trigger, (Definition.Trigger) old);
      case Definition.Sequence sequence ->
          renamed("sequence", sequence.name(), ((Definition.Sequence) old).name());
      case Definition.Schema schema ->
          renamed("schema", schema.name(), ((Definition.Schema) old).name());
      case Definition.Routine function ->
          renamed("function", function.name(), ((Definition.Routine) old).name());
      case Definition.UserType type -> type(type, (Definition.UserType) old);
      default -> {}
    }
  }

  private void renamed(String kind, String name, String old) {
    renamed(kind, name, old, "");
  }

  private void renamed(String kind, String name, String old, String owner) {
    if (!name.equals(old) && !UnnamedConstraints.isGenerated(old)) {
      findings.add(
          new Finding(
              kind + " " + name + owner,
              "renamed from " + old,
              "write it without quotes, or rename it again"));
    }
  }

  private static Optional<String> leftover(Stream<String> texts) {
    return texts.filter(sql -> !StoredSql.isCurrent(sql)).findFirst();
  }

  private String name(Definition definition) {
    return upgrade.bound().names().of(definition).sql();
  }

  /// Returns the text in PostgreSQL's dialect that is closest to an expression of a table.
  private String closest(TableDefinition table, String sql) {
    return upgrade.bound().printer().expression(upgrade.closest(table, sql));
  }

  private static String statementsOr(String instruction, Supplier<String> statements) {
    return Upgrade.attempt(statements).orElse(instruction);
  }

  private void table(TableDefinition table, TableDefinition old) {
    String owner = " of " + table.name();
    renamed("table", table.name(), old.name());
    for (ColumnDefinition column : table.columns()) {
      renamed("column", column.name(), old.columnAt(column.place()).name(), owner);
      column(table, column);
    }
    String expiry = ExpiryPolicy.of(table).map(ExpiryPolicy::constraint).orElse("");
    for (int i = 0; i < table.constraints().size(); i++) {
      ConstraintDefinition one = table.constraints().get(i);
      renamed("constraint", Names.of(one), Names.of(old.constraints().get(i)), owner);
      if (one instanceof ConstraintDefinition.Check check && !check.name().equals(expiry)) {
        check(table, check);
      }
    }
    for (IndexDefinition index : table.indexes()) {
      if (!index.isOfConstraint()) {
        renamed("index", index.name(), old.index(index.number()).orElseThrow().name());
      }
      index.computed().ifPresent(terms -> index(table, index, terms));
    }
  }

  private void column(TableDefinition table, ColumnDefinition column) {
    String object = "column " + column.name() + " of " + table.name();
    String alter =
        "ALTER TABLE %s ALTER COLUMN %s "
            .formatted(name(table), Identifiers.quoteIdent(column.name()));
    if (column.filling() instanceof Filling.Generated(String sql) && !StoredSql.isCurrent(sql)) {
      findings.add(
          new Finding(
              object,
              UNWRITABLE + sql,
              "drop the column and add it again, or keep its values with "
                  + alter
                  + "DROP EXPRESSION"));
    }
    Stream<String> initial =
        column.filling() instanceof Filling.Default(String sql) ? Stream.of(sql) : Stream.empty();
    leftover(Stream.concat(initial, column.onUpdate().stream()))
        .ifPresent(
            sql ->
                findings.add(
                    new Finding(
                        object,
                        UNWRITABLE + sql,
                        "run " + alter + "DROP DEFAULT, and set another")));
  }

  private void check(TableDefinition table, ConstraintDefinition.Check check) {
    String name = Identifiers.quoteIdent(Names.of(check));
    if (!StoredSql.isCurrent(check.expression())) {
      findings.add(
          new Finding(
              "constraint " + Names.of(check) + " of " + table.name(),
              UNWRITABLE + check.expression(),
              statementsOr(
                  "drop the constraint, and add it again",
                  () ->
                      "ALTER TABLE %s DROP CONSTRAINT %s; ALTER TABLE %1$s ADD CONSTRAINT %2$s CHECK (%s)"
                          .formatted(name(table), name, closest(table, check.expression())))));
    }
  }

  private void index(TableDefinition table, IndexDefinition index, IndexExpressions terms) {
    leftover(terms.terms().map(Term::sql))
        .ifPresent(
            sql ->
                findings.add(
                    new Finding(
                        "index " + index.name(),
                        UNWRITABLE + sql,
                        statementsOr(
                            "drop the index, and create it again",
                            () -> rebuild(table, index, terms)))));
  }

  private String rebuild(TableDefinition table, IndexDefinition index, IndexExpressions stored) {
    QualifiedName name = upgrade.bound().names().split(DistinctNames.withoutSuffix(index.name()));
    IndexExpressions terms = stored.map(term -> new Term("(" + closest(table, term.sql()) + ")"));
    String keys =
        new IndexDeclaration(terms.method(), terms.classes())
            .source(terms.keys().stream().map(Term::sql).toList());
    return "DROP INDEX %s; CREATE %sINDEX %s ON %s %s%s%s"
        .formatted(
            name.sql(),
            index.kind() == IndexDefinition.Kind.PLAIN ? "" : "UNIQUE ",
            Identifiers.quoteIdent(name.name()),
            name(table),
            keys.strip(),
            index.kind() == IndexDefinition.Kind.UNIQUE_WITH_NULL ? " NULLS NOT DISTINCT" : "",
            terms.condition());
  }

  private void view(ViewDefinition view, ViewDefinition old) {
    Optional<TableDefinition> owner = MaterializedViews.owner(upgrade.catalog(), view);
    if (owner.isEmpty()) {
      renamed("view", view.name(), old.name());
      for (int i = 0; i < view.columns().size(); i++) {
        renamed("column", view.columns().get(i), old.columns().get(i), " of " + view.name());
      }
    }
    if (!StoredSql.isCurrent(view.query())) {
      findings.add(
          owner.isPresent()
              ? new Finding(
                  "materialized view " + owner.get().name(),
                  "it cannot be refreshed, because it has H2's SQL: " + view.query(),
                  "drop it, and create it again")
              : new Finding(
                  "view " + view.name(),
                  "it cannot be read, because it has H2's SQL: " + view.query(),
                  "define it again with CREATE OR REPLACE VIEW"));
    }
  }

  private void trigger(Definition.Trigger trigger, Definition.Trigger old) {
    String owner = " of " + trigger.table();
    renamed("trigger", trigger.name(), old.name(), owner);
    leftover(trigger.source().condition().stream())
        .ifPresent(
            sql ->
                findings.add(
                    new Finding(
                        "trigger " + trigger.name() + owner,
                        UNWRITABLE + sql,
                        "drop the trigger, and create it again")));
  }

  private void type(Definition.UserType type, Definition.UserType old) {
    renamed("type", type.name(), old.name());
    if (type instanceof Definition.Domain domain) {
      Stream<Term> checks = domain.checks().stream().map(Definition.Domain.Check::condition);
      leftover(Stream.concat(domain.initial().stream(), checks).map(Term::sql))
          .ifPresent(
              sql ->
                  findings.add(
                      new Finding(
                          "domain " + domain.name(),
                          UNWRITABLE + sql,
                          "create another domain, and change the type of each column to it")));
    }
  }
}
