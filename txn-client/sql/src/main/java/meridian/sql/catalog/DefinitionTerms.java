package meridian.sql.catalog;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The terms under which the [CatalogIndex] lists a definition: its names and its number, and those
/// of everything that it refers to. So two definitions share a term if one depends on the other.
///
/// The terms are stored. A release that adds one must not trust an index written without it.
final class DefinitionTerms {
  private final Set<String> terms = new TreeSet<>();
  private boolean isOpenEnded;

  DefinitionTerms(Definition definition) {
    switch (definition) {
      case TableDefinition table -> addTable(table);
      case ViewDefinition view -> addView(view);
      case Definition.Sequence sequence -> {
        addName(sequence.name());
        addNumber(sequence.number());
      }
      case Definition.Domain domain -> {
        terms.add(Extent.COMMON_TERM);
        Stream.concat(
                domain.initial().stream(),
                domain.checks().stream().map(Definition.Domain.Check::condition))
            .forEach(term -> addMentions(term.sql()));
      }
      case Definition.Trigger trigger -> {
        addName(trigger.table());
        isOpenEnded = true; // its function may use any table
      }
      case Definition.Comment comment -> addNumber(comment.owner());
      case Definition.Auxiliary other -> terms.add(Extent.COMMON_TERM);
      case Definition.Dropped dropped -> terms.add(Extent.COMMON_TERM);
      case Definition.Unknown unknown -> {
        terms.add(Extent.COMMON_TERM);
        isOpenEnded = true;
      }
    }
  }

  Set<String> terms() {
    return terms;
  }

  /// Whether the definition may depend on others with which it shares no term.
  boolean isOpenEnded() {
    return isOpenEnded;
  }

  private void addTable(TableDefinition table) {
    addName(table.name());
    addNumber(table.number());
    table.indexes().forEach(index -> addName(index.name()));
    table.constraints().forEach(constraint -> addName(constraint.name()));
    // The index of a key is known by the name of that key.
    String schema = table.name().substring(0, table.name().indexOf('.') + 1);
    table.constraints(ConstraintDefinition.Unique.class).stream()
        .filter(key -> !key.isImplied())
        .forEach(key -> addName(schema + DistinctNames.withoutSuffix(key.name())));
    table.parents().forEach(this::addNumber);
    table.partitioning().parent().ifPresent(this::addNumber);
    table.identitySequences().forEach(this::addNumber);
    table.columns().forEach(column -> column.declared().ownedSequences().forEach(this::addNumber));
    if (table.isMaterializedView()) {
      addName(MaterializedViews.queryName(table.name()));
    }
    table.expressions().forEach(this::addMentions);
    // Any session may have to delete expired rows.
    if (ExpiryPolicy.of(table).isPresent()) {
      terms.add(Extent.COMMON_TERM);
    }
  }

  private void addView(ViewDefinition view) {
    addName(view.name());
    addNumber(view.number());
    view.tables().forEach(this::addNumber);
    addMentions(view.query());
  }

  /// A text that an upgrade could not translate is never evaluated, so it needs nothing.
  private void addMentions(String sql) {
    StoredSql.mayName(sql).forEach(this::addNumber);
  }

  private void addName(String stored) {
    terms.add(Extent.term(stored));
  }

  private void addNumber(long number) {
    terms.add(Extent.term(number));
  }
}
