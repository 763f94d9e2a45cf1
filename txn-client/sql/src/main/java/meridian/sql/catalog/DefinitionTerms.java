package meridian.sql.catalog;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// The terms under which the [CatalogIndex] lists a definition: its names and its number, and those
/// of everything that it refers to. So two definitions share a term if one depends on the other.
///
/// The terms are stored. A release that adds one must not trust an index written without it.
final class DefinitionTerms {
  /// Words with which stored SQL reaches objects that it does not name as identifiers.
  private static final Set<String> INDIRECT =
      Set.of("NEXTVAL", "CURRVAL", "INFORMATION_SCHEMA", RoutineCatalog.CALL);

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
            .forEach(term -> addMentions(term.sql(), false));
      }
      case Definition.Trigger trigger -> {
        addName(trigger.table());
        isOpenEnded = true; // its function may use any table
      }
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
    table.parents().forEach(this::addNumber);
    table.identitySequences().forEach(this::addNumber);
    table.columns().forEach(column -> column.declared().ownedSequences().forEach(this::addNumber));
    if (table.isMaterializedView()) {
      addName(MaterializedViews.queryName(table.name()));
    }
    table.expressions().forEach(sql -> addMentions(sql, false));
    isOpenEnded |= table.readsTables();
    // Any schema change may have to give an open-ended table a new stamp. Any session may have to
    // delete expired rows.
    if (isOpenEnded || ExpiryPolicy.of(table).isPresent()) {
      terms.add(Extent.COMMON_TERM);
    }
  }

  private void addView(ViewDefinition view) {
    addName(view.name());
    addNumber(view.number());
    view.tables().forEach(this::addNumber);
    // A view that was forced before its tables existed has its text as the user wrote it.
    addMentions(view.query(), view.tables().isEmpty());
  }

  /// Adds the names that H2 has qualified with its schema, or else all names.
  private void addMentions(String sql, boolean mayBeUnqualified) {
    List<Token> tokens;
    try {
      tokens = Lexer.tokens(sql, Profile.JDBC);
    } catch (SqlError unreadable) {
      isOpenEnded = true;
      return;
    }
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.isName()) {
        isOpenEnded |= INDIRECT.contains(Extent.term(token.value()));
        if (mayBeUnqualified
            || (i >= 2
                && tokens.get(i - 1).is(".")
                && QualifiedName.isDefault(tokens.get(i - 2).value()))) {
          addName(token.value());
        }
      }
    }
  }

  private void addName(String stored) {
    terms.add(Extent.term(stored));
  }

  private void addNumber(long number) {
    terms.add("#" + number);
  }
}
