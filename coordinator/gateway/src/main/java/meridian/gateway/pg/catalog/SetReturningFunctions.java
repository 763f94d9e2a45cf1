package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.find;
import static meridian.gateway.pg.dialect.SqlTree.has;
import static meridian.gateway.pg.dialect.SqlTree.split;
import static meridian.gateway.pg.dialect.SqlTree.sql;
import static meridian.gateway.pg.dialect.SqlTree.tail;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.gateway.pg.dialect.ColumnNames;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.OperandBoundaries;
import meridian.gateway.pg.dialect.SelectList;
import meridian.gateway.pg.dialect.SqlTree;

/// Rewrites calls of functions such as `unnest`, which return a row for each element of an array
/// column. H2 has no lateral joins, so the rewritten query joins each row with a fixed range of
/// subscripts, and filters out the subscripts beyond the array's length.
final class SetReturningFunctions {
  static final int ELEMENTS_MAX = 32;

  /// The columns whose subscripts start at 0.
  static final Set<String> VECTORS = SqlTree.words("indkey indoption indclass");

  private static final int OPERAND_CHARS_MAX = 4_000;
  private static final Set<String> IN_SELECT_LIST =
      SqlTree.words("unnest generate_subscripts _pg_expandarray");
  private static final String POSITIONS = "system_range(1, " + ELEMENTS_MAX + ")";

  private SetReturningFunctions() {}

  static List<Node> asJoins(List<Node> level) throws SQLException {
    return has(level, 0, "select") ? inSelectList(inFrom(level)) : level;
  }

  /// Whether an expression names one of the zero-based [#VECTORS]. It matches by suffix, since
  /// clients use aliases such as `i_indoption`.
  static boolean isVector(List<Node> array) {
    return VECTORS.stream().anyMatch(SqlTree.last(array).text()::endsWith);
  }

  static List<Node> subscript(List<Node> array, List<Node> index) throws SQLException {
    return element(array, sql(isVector(array) ? "(($1) + 1)" : "($1)", index));
  }

  /// Returns an expression for an array element that is NULL out of bounds, as in PostgreSQL. H2
  /// would fail there.
  private static List<Node> element(List<Node> array, List<Node> position) throws SQLException {
    return bounded(
        sql(
            "array_get($1, case when $2 between 1 and cardinality($1) then $2 end)",
            array,
            position));
  }

  static List<Node> bounded(List<Node> operand) throws SQLException {
    if (SqlTree.text(operand).length() > OPERAND_CHARS_MAX) {
      throw new SQLException(
          "an operand in a catalog query exceeds " + OPERAND_CHARS_MAX + " characters: simplify it",
          "54001");
    }
    return operand;
  }

  private static List<Node> inSelectList(List<Node> query) throws SQLException {
    int end = SelectList.after(query, 0).end();
    var arrays = new ArrayList<List<Node>>();
    List<Node> items = withElements(query.subList(0, end), arrays);
    if (arrays.isEmpty()) {
      return query;
    }
    boolean hasFrom = has(query, end, "from");
    int afterFrom = hasFrom ? SelectList.nextClause(query, end + 1) : end;
    return restricted(
        sql(
            "$1 $2 " + (hasFrom ? "cross join " : "from ") + POSITIONS + " set_(position_) $3",
            items,
            query.subList(end, afterFrom),
            tail(query, afterFrom)),
        sql("position_"),
        arrays);
  }

  /// Replaces the calls of set-returning functions with expressions for one array element.
  ///
  /// @param arrays receives the arguments of the replaced calls
  private static List<Node> withElements(List<Node> level, List<List<Node>> arrays)
      throws SQLException {
    var out = new ArrayList<Node>();
    for (int i = 0; i < level.size(); i++) {
      Node node = level.get(i);
      if (!node.isName() || !IN_SELECT_LIST.contains(node.text()) || !has(level, i + 1, "(")) {
        out.add(
            has(node.children(), 0, "select")
                ? node
                : node.with(withElements(node.children(), arrays)));
        continue;
      }
      List<Node> arguments = level.get(++i).children();
      List<Node> array = arguments.subList(0, find(arguments, 0, ","));
      arrays.add(array);
      out.addAll(
          sql(
              switch (node.text()) {
                case "unnest" -> "$1";
                case "generate_subscripts" ->
                    isVector(array) ? "cast(position_ - 1 as int)" : "cast(position_ as int)";
                default -> "cast(row($1, position_) as row(x int, n int))";
              },
              element(array, sql("position_"))));
    }
    return out;
  }

  /// Replaces `unnest(column, ...) [WITH ORDINALITY] alias[(names)]`.
  private static List<Node> inFrom(List<Node> query) throws SQLException {
    var select = SelectList.after(query, 0);
    int call = find(query, select.end(), "unnest", "(");
    List<Node> arguments = at(query, call + 1).children();
    boolean isInner =
        at(query, call - 1).isAny(Set.of("from", ",")) || has(query, call - 2, "cross", "join");
    int alias = call + (has(query, call + 2, "with", "ordinality") ? 4 : 2);
    alias += has(query, alias, "as") ? 1 : 0;
    Node table = at(query, alias);
    if (!isInner
        || call > SelectList.nextClause(query, select.end() + 1)
        || !SqlTree.last(arguments).isName()
        || !OperandBoundaries.isIdentifier(table)) {
      return query;
    }
    boolean hasNames = has(query, alias + 1, "(");
    List<Node> names =
        hasNames
            ? query.get(alias + 1).children().stream().filter(Node::isName).toList()
            : List.of(table);
    List<List<Node>> arrays = split(arguments, ",");
    List<Node> ordinal =
        names.size() > arrays.size() ? List.of(names.getLast()) : sql("ordinality");
    List<Node> position = sql("$1.$2", List.of(table), ordinal);
    var columns = new LinkedHashMap<String, List<Node>>();
    for (int i = 0; i < Math.min(names.size(), arrays.size()); i++) {
      columns.put(names.get(i).text(), element(arrays.get(i), position));
    }
    var unnested = new Unnested(table.text(), columns);
    return restricted(
        sql(
            "$1 $2 $3 " + POSITIONS + " $4($5) $6",
            query.subList(0, select.start()),
            unnested.selectList(select),
            query.subList(select.end(), call),
            List.of(table),
            ordinal,
            unnested.substitute(tail(query, alias + (hasNames ? 2 : 1)))),
        position,
        arrays);
  }

  /// The expressions that replace the columns of an `unnest`.
  private record Unnested(String table, Map<String, List<Node>> columns) {
    List<Node> selectList(SelectList select) throws SQLException {
      var items = new ArrayList<List<Node>>();
      for (List<Node> item : select.items()) {
        if (!SqlTree.last(item).is("*")) {
          items.add(named(substitute(ColumnNames.expression(item)), ColumnNames.ofItem(item)));
          continue;
        }
        items.add(item);
        if (item.size() == 1 || item.getFirst().isName(table)) {
          for (var column : columns.entrySet()) {
            items.add(named(column.getValue(), column.getKey()));
          }
        }
      }
      return SqlTree.join(items);
    }

    private static List<Node> named(List<Node> value, String name) throws SQLException {
      return sql("$1 as $2", value, List.of(Node.quoted(name)));
    }

    List<Node> substitute(List<Node> nodes) throws SQLException {
      return SqlTree.rewrite(
          nodes,
          level -> {
            var out = new ArrayList<Node>();
            for (int i = 0; i < level.size(); i++) {
              int name = level.get(i).isName(table) && has(level, i + 1, ".") ? i + 2 : i;
              List<Node> value =
                  at(level, name).isName() ? columns.get(level.get(name).text()) : null;
              if (value == null || has(level, i - 1, ".")) {
                out.add(level.get(i));
              } else {
                out.addAll(value);
                i = name;
              }
            }
            return out;
          });
    }
  }

  /// Adds a WHERE condition that the position is within the longest of the arrays.
  private static List<Node> restricted(
      List<Node> query, List<Node> position, List<List<Node>> arrays) throws SQLException {
    var lengths = new ArrayList<List<Node>>();
    for (List<Node> array : arrays) {
      lengths.add(sql("unnested_rows($1)", array));
    }
    int where = SelectList.nextClause(query, SelectList.after(query, 0).end() + 1);
    int end = has(query, where, "where") ? SelectList.nextClause(query, where + 1) : where;
    return sql(
        "$1 where ($2) and $3 <= greatest(0, $4) $5",
        query.subList(0, where),
        end > where ? query.subList(where + 1, end) : sql("true"),
        position,
        SqlTree.join(lengths),
        tail(query, end));
  }
}
