package meridian.gateway.pg.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Token.Category;
import meridian.sql.syntax.Tokens;

/// Parses SET, RESET, SHOW and transaction modes.
record SettingParser(Tokens in) {
  Command set() {
    return in.take("TRANSACTION", "SNAPSHOT")
        ? new Command.ImportSnapshot(in.string())
        : new Command.Assign("SET", assignments());
  }

  private List<Assignment> assignments() {
    if (in.take("SESSION", "CHARACTERISTICS", "AS", "TRANSACTION")) {
      return modes(false);
    }
    boolean isLocal = !in.take("SESSION") && in.take("LOCAL");
    if (in.take("TRANSACTION")) {
      return modes(true);
    }

    boolean needsSign =
        !in.peek()
            .isAny(Set.of("ROLE", "SESSION", "AUTHORIZATION", "TIME", "NAMES", "SCHEMA", "READS"));
    String name = name();
    if (in.takeAny("TO", "=").isEmpty() && needsSign) {
      throw in.expected("TO or =");
    }
    boolean isDefault = in.take("DEFAULT") || (name.equals("timezone") && in.take("LOCAL"));
    return List.of(
        new Assignment(name, isDefault ? Optional.empty() : Optional.of(value(name)), isLocal));
  }

  private String value(String name) {
    if (name.equals("timezone") && in.take("INTERVAL")) {
      String offset = constant();
      in.take("HOUR", "TO", "MINUTE");
      // Invert the sign: an interval offset counts eastward, and a POSIX zone westward.
      return "<"
          + offset
          + ">"
          + (offset.startsWith("-") ? "+" : "-")
          + offset.replaceFirst("^[+-]", "");
    }
    return String.join(
        ", ", in.list(name.equalsIgnoreCase("search_path") ? this::schema : this::item));
  }

  /// Reads a name, a string or a signed number, and returns its text.
  String constant() {
    String sign = in.takeAny("-", "+");
    return switch (in.peek().category()) {
      case WORD, QUOTED, STRING, NUMBER -> sign + in.next().value();
      case BYTES, PARAMETER, SIGN, END -> throw in.expected("a value");
    };
  }

  /// Reads one value. As in PostgreSQL, an unquoted integer loses its leading zeros.
  private String item() {
    boolean isQuoted = in.is(Category.STRING) || in.is(Category.QUOTED);
    String text = constant();
    return !isQuoted && text.matches("[-+]?0*\\d{1,9}")
        ? Integer.toString(Integer.parseInt(text))
        : text;
  }

  /// Reads a schema of the search path, and keeps the quotes that it needs in the setting's text.
  /// Unlike in PostgreSQL, a string may also hold a whole path.
  private String schema() {
    Category kind = in.peek().category();
    String text = constant();
    boolean mayNeedQuotes =
        kind == Category.QUOTED
            || (kind == Category.WORD && !text.matches("\\p{ASCII}+"))
            || (kind == Category.STRING && text.matches("[^,\"]+"));
    return mayNeedQuotes ? Identifiers.quotedIfNeeded(text) : text;
  }

  Command reset() {
    return in.take("ALL")
        ? new Command.ResetAll()
        : new Command.Assign("RESET", List.of(new Assignment(name(), Optional.empty(), false)));
  }

  Command show() {
    return in.take("ALL") ? new Command.ShowAll() : new Command.Show(name());
  }

  private String name() {
    if (in.take("SESSION", "AUTHORIZATION") || in.take("AUTHORIZATION")) {
      return "session_authorization";
    }
    if (in.take("TIME", "ZONE")) {
      return "timezone";
    }
    if (in.take("TRANSACTION", "ISOLATION", "LEVEL")) {
      return "transaction_isolation";
    }
    String name = String.join(".", in.dottedLabels());
    return switch (name) {
      case "names" -> "client_encoding";
      case "schema" -> "search_path";
      case "reads" -> "meridian.reads";
      default -> name;
    };
  }

  /// @param isLocal whether the modes are for this transaction, rather than the session's default
  List<Assignment> modes(boolean isLocal) {
    String prefix = isLocal ? "transaction_" : "default_transaction_";
    var modes = new ArrayList<Assignment>();
    while (!in.isAtEnd()) {
      if (in.take("ISOLATION", "LEVEL")) {
        String level = in.take("SERIALIZABLE") ? "serializable" : in.label() + " " + in.label();
        modes.add(new Assignment(prefix + "isolation", Optional.of(level), isLocal));
      } else {
        String mode = in.expectAny("READ ONLY", "READ WRITE", "DEFERRABLE", "NOT DEFERRABLE");
        String name = prefix + (mode.startsWith("READ") ? "read_only" : "deferrable");
        boolean isOn = mode.equals("READ ONLY") || mode.equals("DEFERRABLE");
        modes.add(new Assignment(name, Optional.of(isOn ? "on" : "off"), isLocal));
      }
      in.take(",");
    }
    return modes;
  }
}
