package meridian.sql.engine.schema;

import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// The stored text of a view: the columns that each of its relations had when it was written, and
/// then its query, as in `/*5*/"#7" (0 id, 2 name); SELECT * FROM "#7".city`.
///
/// The query sees only those columns, under those names. So `*`, NATURAL JOIN and every unqualified
/// name keep their meaning when columns are added, renamed or dropped.
public record StoredQuery(Map<Long, List<Column>> relations, String sql) {
  /// @param place the stored place of a table's column, or the position of a view's
  public record Column(int place, String name) {}

  /// Returns the present columns of a table or a view.
  public static List<Column> columns(Definition relation) {
    if (relation instanceof TableDefinition table) {
      return table.visibleColumns().stream()
          .map(one -> new Column(one.place(), one.name()))
          .toList();
    }
    List<String> names = ((ViewDefinition) relation).columns();
    return IntStream.range(0, names.size()).mapToObj(i -> new Column(i, names.get(i))).toList();
  }

  public static StoredQuery parse(String stored) {
    var in = new Tokens(Lexer.tokens(stored));
    var relations = new TreeMap<Long, List<Column>>();
    while (!in.take(";")) {
      relations.put(
          StoredSql.number(in.label()).orElseThrow(),
          in.enclosedList(() -> new Column(Integer.parseInt(in.next().value()), in.label())));
    }
    return new StoredQuery(relations, stored.substring(in.offset()));
  }

  public Query tree() {
    return StatementParser.locatedQuery(sql).tree();
  }

  public String stored() {
    var text = new StringJoiner(" ", StoredSql.MARK, "; " + sql);
    new TreeMap<>(relations)
        .forEach(
            (number, columns) ->
                text.add(StoredSql.qualifier(number))
                    .add(
                        columns.stream()
                            .map(one -> one.place + " " + Token.quoted(one.name))
                            .collect(Collectors.joining(", ", "(", ")"))));
    return text.toString();
  }
}
