package meridian.gateway.pg.command;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Node;
import meridian.sql.syntax.SqlTree;
import meridian.sql.syntax.Token;

/// Parses SET, RESET, SHOW, `set_config` and transaction modes.
final class SettingCommands {
  private SettingCommands() {}

  static Command set(CommandTokenReader in) throws SQLException {
    if (!in.accept("transaction", "snapshot")) {
      return new Command.Assign("SET", assignments(in));
    }
    if (in.peek().kind() != Token.Category.STRING) {
      throw in.unexpected();
    }
    return new Command.ImportSnapshot(in.value());
  }

  private static List<Assignment> assignments(CommandTokenReader in) throws SQLException {
    if (in.accept("session", "characteristics", "as", "transaction")) {
      return modes(in, false);
    }
    boolean isLocal = !in.accept("session") && in.accept("local");
    if (in.accept("transaction")) {
      return modes(in, true);
    }

    boolean needsSign =
        !in.peek()
            .isAny(Set.of("role", "session", "authorization", "time", "names", "schema", "reads"));
    String name = name(in);
    if (!in.acceptAny("to", "=") && needsSign) {
      throw in.unexpected();
    }
    boolean isDefault = in.accept("default") || (name.equals("timezone") && in.accept("local"));
    return List.of(
        new Assignment(name, isDefault ? Optional.empty() : Optional.of(value(name, in)), isLocal));
  }

  private static String value(String name, CommandTokenReader in) throws SQLException {
    if (name.equals("timezone") && in.accept("interval")) {
      String offset = in.value();
      in.accept("hour", "to", "minute");
      // Invert the sign: an interval offset counts eastward, and a POSIX zone westward.
      return "<"
          + offset
          + ">"
          + (offset.startsWith("-") ? "+" : "-")
          + offset.replaceFirst("^[+-]", "");
    }
    var value = new StringJoiner(", ");
    do {
      value.add(name.equalsIgnoreCase("search_path") ? schema(in) : item(in));
    } while (in.accept(","));
    return value.toString();
  }

  /// Reads one value. As in PostgreSQL, an unquoted integer loses its leading zeros.
  private static String item(CommandTokenReader in) throws SQLException {
    boolean isQuoted =
        in.peek().kind() == Token.Category.STRING || in.peek().kind() == Token.Category.QUOTED;
    String text = in.value();
    return !isQuoted && text.matches("[-+]?0*\\d{1,9}")
        ? Integer.toString(Integer.parseInt(text))
        : text;
  }

  /// Reads a schema of the search path, and keeps the quotes that it needs in the setting's text.
  /// Unlike in PostgreSQL, a string may also hold a whole path.
  private static String schema(CommandTokenReader in) throws SQLException {
    Token.Category kind = in.peek().kind();
    String text = in.value();
    boolean isName =
        kind == Token.Category.QUOTED || (kind == Token.Category.STRING && text.matches("[^,\"]+"));
    return isName ? Identifiers.quotedIfNeeded(text) : text;
  }

  static Command reset(CommandTokenReader in) throws SQLException {

    return in.accept("all")
        ? new Command.ResetAll()
        : new Command.Assign("RESET", List.of(new Assignment(name(in), Optional.empty(), false)));
  }

  static Command show(CommandTokenReader in) throws SQLException {
    return in.accept("all") ? new Command.ShowAll() : new Command.Show(name(in));
  }

  private static String name(CommandTokenReader in) throws SQLException {
    if (in.accept("session", "authorization") || in.accept("authorization")) {
      return "session_authorization";
    }
    if (in.accept("time", "zone")) {
      return "timezone";
    }
    if (in.accept("transaction", "isolation", "level")) {
      return "transaction_isolation";
    }
    var name = new StringJoiner(".");
    do {
      name.add(in.name());
    } while (in.accept("."));
    return switch (name.toString()) {
      case "names" -> "client_encoding";
      case "schema" -> "search_path";
      case "reads" -> "meridian.reads";
      default -> name.toString();
    };
  }

  /// @param isLocal whether the modes are for this transaction, rather than the session's default
  static List<Assignment> modes(CommandTokenReader in, boolean isLocal) throws SQLException {
    String prefix = isLocal ? "transaction_" : "default_transaction_";
    var modes = new ArrayList<Assignment>();
    while (in.remaining() > 0) {
      if (in.accept("isolation", "level")) {
        String level = in.accept("serializable") ? "serializable" : in.name() + " " + in.name();
        modes.add(new Assignment(prefix + "isolation", Optional.of(level), isLocal));
      } else if (in.accept("read", "only")) {
        modes.add(new Assignment(prefix + "read_only", Optional.of("on"), isLocal));
      } else if (in.accept("read", "write")) {
        modes.add(new Assignment(prefix + "read_only", Optional.of("off"), isLocal));
      } else {
        modes.add(
            new Assignment(
                prefix + "deferrable", Optional.of(in.accept("not") ? "off" : "on"), isLocal));
        in.expect("deferrable");
      }
      in.accept(",");
    }
    return modes;
  }

  /// Recognizes calls of `set_config` in a first WITH query that the rest of the statement names.
  static Command with(List<Node> nodes) throws SQLException {
    if (SqlTree.has(nodes, 2, "as", "(")
        && SqlTree.has(nodes.get(3).children(), 0, "select")
        && select(nodes.get(3).children()) instanceof Command.SetConfig inner
        && SqlTree.nextClause(inner.result(), 1) == inner.result().size()
        && SqlTree.split(inner.result(), ",").size() == inner.positions().size()
        && SqlTree.any(
            SqlTree.tail(nodes, 4), (level, i) -> level.get(i).isName(nodes.get(1).text()))) {
      return new Command.SetConfig(
          SqlTree.sql("$1 ($2) $3", nodes.subList(0, 3), inner.result(), SqlTree.tail(nodes, 4)),
          inner.arguments(),
          inner.positions(),
          true);
    }
    return new Command.Sql(nodes);
  }

  /// Recognizes calls of `set_config` that are whole items of a SELECT with at most FROM and WHERE.
  static Command select(List<Node> nodes) throws SQLException {
    int end = SqlTree.nextClause(nodes, 1);
    for (int at = end; at < nodes.size(); at = SqlTree.nextClause(nodes, at + 1)) {
      if (!nodes.get(at).is("from") && !nodes.get(at).is("where")) {
        return new Command.Sql(nodes);
      }
    }
    var items = new ArrayList<List<Node>>();
    var arguments = new ArrayList<List<Node>>();
    var positions = new ArrayList<Integer>();
    for (List<Node> item : SqlTree.split(nodes.subList(1, end), ",")) {
      var in = new CommandTokenReader(item);
      in.accept("pg_catalog", ".");
      List<List<Node>> given = in.accept("set_config") ? SqlTree.split(in.group(), ",") : List.of();
      if (given.size() == 3
          && (in.remaining() == 0
              || in.accept("as")
              || (in.remaining() == 1 && in.peek().isIdentifier()))) {
        Node label = Node.quoted(in.remaining() == 0 ? "set_config" : in.name());
        in.end();
        positions.add(items.size());
        items.add(SqlTree.sql("($1)::text as $2", given.get(1), List.of(label)));
        arguments.add(SqlTree.sql("($1)::text, ($2)::boolean", given.get(0), given.get(2)));
      } else {
        items.add(item);
      }
    }
    return arguments.isEmpty() || items.stream().anyMatch(item -> SqlTree.last(item).is("*"))
        ? new Command.Sql(nodes)
        : new Command.SetConfig(
            SqlTree.sql("select $1 $2", SqlTree.join(items), SqlTree.tail(nodes, end)),
            SqlTree.sql(
                "select $1, $2 $3",
                SqlTree.join(items),
                SqlTree.join(arguments),
                SqlTree.tail(nodes, end)),
            positions,
            false);
  }
}
