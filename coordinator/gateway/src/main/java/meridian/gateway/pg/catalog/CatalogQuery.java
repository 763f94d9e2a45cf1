package meridian.gateway.pg.catalog;

import static meridian.gateway.pg.dialect.SqlTree.at;
import static meridian.gateway.pg.dialect.SqlTree.find;
import static meridian.gateway.pg.dialect.SqlTree.has;
import static meridian.gateway.pg.dialect.SqlTree.split;
import static meridian.gateway.pg.dialect.SqlTree.sql;
import static meridian.gateway.pg.dialect.SqlTree.tail;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.gateway.pg.dialect.ColumnNames;
import meridian.gateway.pg.dialect.Node;
import meridian.gateway.pg.dialect.OperandBoundaries;
import meridian.gateway.pg.dialect.SelectList;
import meridian.gateway.pg.dialect.SessionValues;
import meridian.gateway.pg.dialect.SqlTree;
import meridian.gateway.pg.dialect.UnsupportedFeatures;
import meridian.gateway.pg.wire.Format;
import meridian.gateway.pg.wire.PgType;
import meridian.sql.catalog.Ddl;
import meridian.sql.dialect.Literals;

/// Translates a catalog query for plain H2.
///
/// A value of a type such as `regclass` is an OID. It becomes a name where it is selected or cast
/// to a text.
final class CatalogQuery {
  static final String INFORMATION_SCHEMA = "pg_information_schema";
  static final Set<String> OID_TYPES = SqlTree.words("regclass regtype regnamespace");

  private static final Pattern RETURNS_OID =
      Pattern.compile("(?:to_)?(regclass|regtype|regnamespace)(?:in)?");
  private static final Set<String> TEXT_TYPES = SqlTree.words("text varchar name");

  /// Matches the names of boolean catalog columns, which clients compare with `'t'`.
  private static final Pattern FLAG = Pattern.compile("(ind|rel|att)(is|has|notnull)[a-z]*");

  /// The replacement for asyncpg's recursive type query, whose correlated WITH queries H2 cannot
  /// run. Since there are no domains, ranges or composite types, it selects only the given types
  /// and their element types.
  private static final String TYPEINFO_TREE =
      """
      select t.oid, 'pg_catalog' ns, t.typname name, cast(t.typtype as varbinary) kind, null basetype,
        t.typelem elemtype, cast(t.typdelim as varbinary) elemdelim, null range_subtype,
        null attrtypoids, null attrnames, case t.oid when asked.oid then 0 else 1 end depth,
        null basetype_name, regtypeout(t.typelem) elemtype_name, null range_subtype_name
      from pg_type asked join pg_type t on t.oid in (asked.oid, asked.typelem)
      where asked.oid = any($1) order by depth desc
      """;

  private CatalogQuery() {}

  /// Returns a catalog query in H2's SQL.
  ///
  /// @param query the query, already normalized by `PgDialect`
  static String translate(List<Node> query, SessionValues session) throws SQLException {
    if (has(query, 0, "with", "recursive", "typeinfo_tree")) {
      return TYPEINFO_TREE;
    }
    List<Node> nodes = SqlTree.rewrite(query, level -> tables(level, session));
    nodes = SqlTree.rewrite(nodes, SetReturningFunctions::asJoins);
    return SqlTree.text(
        SqlTree.rewrite(
            nodes, level -> selectingNames(withNames(operators(operands(level)), false))));
  }

  private static List<Node> tables(List<Node> level, SessionValues session) throws SQLException {
    var out = new ArrayList<Node>();
    for (int i = 0; i < level.size(); i++) {
      Node node = level.get(i);
      if (node.isName("information_schema") && has(level, i + 1, ".")) {
        boolean isFunction = has(level, i + 3, "(");
        i += isFunction ? 2 : 0;
        out.add(isFunction ? level.get(i) : Node.word(INFORMATION_SCHEMA));
      } else if (node.isName("pg_settings") && !has(level, i + 1, ".")) {
        out.addAll(settings(session));
      } else {
        out.add(node);
      }
    }
    return out;
  }

  /// Returns the session's settings as an inline table. They differ by connection, so the shared
  /// database cannot store them.
  private static List<Node> settings(SessionValues session) throws SQLException {
    String rows =
        session.settings().entrySet().stream()
            .map(one -> "(" + Ddl.literal(one.getKey()) + ", " + Ddl.literal(one.getValue()) + ")")
            .collect(Collectors.joining(", "));
    return sql("(select * from (values " + rows + ") s(name, setting))");
  }

  /// Translates casts, subscripts and calls.
  private static List<Node> operands(List<Node> level) throws SQLException {
    var out = new ArrayList<Node>();
    for (int i = 0; i < level.size(); i++) {
      Node node = level.get(i);
      if (node.is("::")) {
        int end = OperandBoundaries.endOfType(level, i + 1);
        out.addAll(cast(removeOperand(out), level.subList(i + 1, end)));
        i = end - 1;
      } else if (node.is("interval")
          && at(level, i + 1).kind() == Node.Kind.STRING
          && !at(level, i + 2).isAny(SqlTree.words("year month day hour minute second"))) {
        out.addAll(cast(List.of(level.get(++i)), List.of(node)));
      } else if (node.is("[") && !node.children().isEmpty() && !has(level, i - 1, "array")) {
        out.addAll(SetReturningFunctions.subscript(removeOperand(out), node.children()));
      } else if (node.kind() == Node.Kind.WORD && has(level, i + 1, "(")) {
        out.addAll(call(node, level.get(++i).children()));
      } else {
        out.add(node);
      }
    }
    return out;
  }

  /// Removes and returns the last operand in `level`, and rejects it if it is too large. The
  /// translation of a cast or subscript wraps its operand, and that of a subscript also repeats it.
  /// A chain of them could otherwise nest very deeply, or grow exponentially.
  private static List<Node> removeOperand(List<Node> level) throws SQLException {
    List<Node> end = tail(level, OperandBoundaries.startOfLast(level));
    List<Node> operand = List.copyOf(end);
    end.clear();
    return operand.size() == 1 && operand.getFirst().children().isEmpty()
        ? operand
        : SetReturningFunctions.bounded(operand);
  }

  private static List<Node> call(Node function, List<Node> arguments) throws SQLException {
    return switch (function.text()) {
      case "cast" -> {
        int as = find(arguments, 0, "as");
        yield cast(arguments.subList(0, as), tail(arguments, as + 1));
      }
      case "any", "all" -> List.of(function, Node.group(array(arguments)));
      case "array_agg", "string_agg", "concat", "concat_ws", "coalesce", "min", "max" ->
          List.of(function, Node.group(withNames(arguments, true)));
      case "generate_series" -> sql("system_range($1)", arguments);
      case "array_upper" ->
          sql(
              SetReturningFunctions.isVector(arguments.subList(0, find(arguments, 0, ",")))
                  ? "(array_length($1) - 1)"
                  : "array_length($1)",
              arguments);
      case "json_build_object", "jsonb_build_object" -> jsonObject(split(arguments, ","));
      default -> List.of(function, Node.group(arguments));
    };
  }

  private static List<Node> jsonObject(List<List<Node>> arguments) throws SQLException {
    var members = new ArrayList<List<Node>>();
    for (int i = 0; i < arguments.size(); i += 2) {
      members.add(
          sql(
              "$1 : $2",
              arguments.get(i),
              i + 1 < arguments.size() ? arguments.get(i + 1) : List.of()));
    }
    return sql("json_object($1)", SqlTree.join(members));
  }

  private static List<Node> cast(List<Node> value, List<Node> type) throws SQLException {
    String name = OperandBoundaries.typeName(type);
    if (SqlTree.last(type).is("[")) {
      return sql(
          "cast($1 as $2 array)",
          array(value),
          name.equals("oid")
              ? sql("bigint")
              : TEXT_TYPES.contains(name) ? sql("text") : type.subList(0, type.size() - 1));
    }
    if (OID_TYPES.contains(name)) {
      return sql(name + "in($1)", value);
    }
    if (name.equals("interval")
        && type.size() == 1
        && value.size() == 1
        && value.getFirst().kind() == Node.Kind.STRING) {
      byte[] text = value.getFirst().text().getBytes(StandardCharsets.UTF_8);
      return sql(
          Format.TEXT
              .decode(Optional.of(text), PgType.INTERVAL.oid(), ZoneOffset.UTC)
              .getTraceSQL());
    }
    if (name.equals("regproc")) {
      return sql("replace($1, 'pg_catalog.', '')", value);
    }
    return sql("cast($1 as $2)", TEXT_TYPES.contains(name) ? asName(value) : value, type);
  }

  /// Converts a literal such as `'{a,b}'` to an array constructor. Returns other values unchanged.
  private static List<Node> array(List<Node> value) throws SQLException {
    if (value.size() != 1 || value.getFirst().kind() != Node.Kind.STRING) {
      return value;
    }
    return sql(
        "array[$1]",
        SqlTree.join(
            Literals.array(value.getFirst().text()).stream()
                .map(element -> List.of(element.map(Node::string).orElse(Node.word("null"))))
                .toList()));
  }

  private static List<Node> asName(List<Node> value) throws SQLException {
    List<Node> bare = value;
    while (bare.size() == 1 && has(bare, 0, "(")) {
      bare = bare.getFirst().children();
    }
    Matcher function = RETURNS_OID.matcher(at(bare, 0).text());
    return bare.size() == 2 && has(bare, 1, "(") && function.matches()
        ? sql(function.group(1) + "out($1)", bare)
        : value;
  }

  /// Converts OIDs to names where they are concatenated or are the result of a CASE.
  ///
  /// @param everywhere whether to convert all other OIDs in `level` too
  private static List<Node> withNames(List<Node> level, boolean everywhere) throws SQLException {
    var out = new ArrayList<Node>();
    for (int i = 0; i < level.size(); i++) {
      boolean isShown =
          everywhere
              || has(level, i + 2, "||")
              || at(level, i - 1).isAny(Set.of("||", "then", "else"));
      if (isShown && has(level, i + 1, "(")) {
        out.addAll(asName(level.subList(i, i + 2)));
        i++;
      } else {
        out.add(level.get(i));
      }
    }
    return out;
  }

  private static List<Node> operators(List<Node> level) throws SQLException {
    var out = new ArrayList<Node>();
    for (int i = 0; i < level.size(); i++) {
      int end = i + (has(level, i + 1, "cast", "(") ? 3 : 2);
      if (has(level, i, "&")
          && end <= level.size()
          && !bindsTighter(at(level, end))
          && !bindsTighter(at(out, OperandBoundaries.startOfLast(out) - 1))) {
        out.addAll(
            sql(
                "bitand(cast($1 as int), cast($2 as int))",
                removeOperand(out),
                level.subList(i + 1, end)));
        i = end - 1;
      } else if (level.get(i).kind() == Node.Kind.STRING
          && has(level, i - 1, "=")
          && FLAG.matcher(at(level, i - 2).text()).matches()) {
        out.addAll(sql("cast($1 as boolean)", List.of(level.get(i))));
      } else {
        UnsupportedFeatures.checkSyntax(level, i);
        out.add(level.get(i));
      }
    }
    return out;
  }

  private static boolean bindsTighter(Node operator) {
    return operator.isAny(Set.of("+", "-", "*", "/", "%", ".", "("));
  }

  private static List<Node> selectingNames(List<Node> level) throws SQLException {
    var out = new ArrayList<Node>();
    for (int start = 0; start < level.size(); ) {
      var select = SelectList.after(level, find(level, start, "select"));
      var items = new ArrayList<List<Node>>();
      for (List<Node> item : select.items()) {
        List<Node> value = ColumnNames.expression(item);
        items.add(
            value.size() == item.size()
                ? asName(value)
                : sql("$1 as $2", asName(value), List.of(Node.quoted(item.getLast().text()))));
      }
      out.addAll(level.subList(start, select.start()));
      out.addAll(SqlTree.join(items));
      start = select.end();
    }
    return out;
  }
}
