package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.find;
import static meridian.gateway.pg.dialect.SqlTree.has;
import static meridian.gateway.pg.dialect.SqlTree.split;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.OperandBoundaries;
import meridian.gateway.pg.dialect.SelectList;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.sql.catalog.Ddl;

/// Recognizes queries that list kinds of objects which Meridian does not have. H2 cannot parse
/// those that psql sends, but an inner or left join from an empty table returns no rows regardless
/// of its other clauses.
final class EmptyCatalogQueries {
  private static final Set<String> EMPTY_TABLES =
      SqlTree.words("pg_policy pg_publication pg_statistic_ext pg_trigger pg_proc");
  private static final Set<String> ADDING_ROWS = SqlTree.words("right full group having");

  /// Matches the functions known to be scalar. Any other could be an aggregate, which returns a row
  /// even for an empty table.
  private static final Pattern SCALAR =
      Pattern.compile("pg_\\w+|any|array|array_to_string|format_type|obj_description");

  private EmptyCatalogQueries() {}

  /// If `query` cannot return rows, returns a trivial empty query with the same number of columns.
  static Optional<String> emptyResult(List<Node> query) {
    if (!has(query, 0, "select")
        || SqlTree.parameterCount(query) > 0
        || !split(query, "union").stream().allMatch(EmptyCatalogQueries::isEmpty)) {
      return Optional.empty();
    }
    List<String> columns =
        SelectList.after(query, 0).items().stream()
            .map(SqlTree::last)
            .map(label -> "''" + (label.isName() ? " as " + Ddl.quoted(label.text()) : ""))
            .toList();
    return Optional.of("select " + String.join(", ", columns) + " where false");
  }

  private static boolean isEmpty(List<Node> branch) {
    var select = SelectList.after(branch, find(branch, 0, "select"));
    return has(branch, select.end(), "from")
        && at(branch, select.end() + 1).isAny(EMPTY_TABLES)
        && branch.stream().noneMatch(node -> node.isAny(ADDING_ROWS))
        && select.items().stream()
            .noneMatch(item -> SqlTree.last(item).is("*") || mayAggregate(item));
  }

  private static boolean mayAggregate(List<Node> level) {
    return !has(level, 0, "select")
        && IntStream.range(0, level.size())
            .anyMatch(
                i ->
                    mayAggregate(level.get(i).children())
                        || (has(level, i + 1, "(")
                            && OperandBoundaries.isIdentifier(level.get(i))
                            && !SCALAR.matcher(level.get(i).text()).matches()));
  }
}
