package meridian.sql.syntax;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Locale;
import java.util.Optional;

/// Parses CREATE, ALTER and DROP DATABASE, from after the second word.
record DatabaseParser(Tokens in) {
  private static final int NAME_BYTES_MAX = 63;

  Statement statement(String verb) {
    Control statement =
        switch (verb) {
          case "CREATE" -> create();
          case "DROP" -> drop();
          default -> alter();
        };
    in.expectEnd();
    return statement;
  }

  private Control.OnDatabase create() {
    String name = newName();
    var warnings = new ArrayList<String>();
    Optional<String> owner = Optional.empty();
    in.take("WITH");
    while (!in.isAtEnd()) {
      int at = in.offset();
      String option = in.take("CONNECTION", "LIMIT") ? "CONNECTION LIMIT" : in.next().key();
      in.take("=");
      String value = in.takeAny("-") + in.next().value();
      if (option.equals("OWNER") && !in.peek(-1).is("DEFAULT")) {
        owner = Optional.of(value);
      }
      String accepted =
          switch (option) {
            case "OWNER", "STRATEGY", "LOCALE_PROVIDER" -> ".*";
            case "LOCALE", "LC_COLLATE", "LC_CTYPE", "ICU_LOCALE" -> {
              if (!option.equals("LC_CTYPE") && !value.matches("(?i)c(\\..*)?|posix|default")) {
                warnings.add("the locale " + value + " has no effect: texts sort by code unit");
              }
              yield ".*";
            }
            case "TEMPLATE" -> "template[01]";
            case "ENCODING" -> "utf[-_]?8|unicode|6";
            case "TABLESPACE" -> "pg_default";
            case "CONNECTION LIMIT" -> "-1";
            case "ALLOW_CONNECTIONS" -> "true|on";
            case "IS_TEMPLATE" -> "false|off";
            default ->
                throw new SqlError("42601", "CREATE DATABASE has no option " + option).at(at);
          };
      if (!value.toLowerCase(Locale.ROOT).matches("default|" + accepted)) {
        throw SqlError.unsupported(
                "CREATE DATABASE with " + option + " " + value,
                "omit it; a new database is empty, and encoded in UTF-8")
            .at(at);
      }
    }
    return new Control.CreateDatabase(name, warnings, owner);
  }

  private Control.OnDatabase drop() {
    boolean ifExists = in.take("IF", "EXISTS");
    String name = in.name();
    if (in.take("WITH") || in.is("(")) {
      in.expect("(", "FORCE", ")");
    }
    return new Control.DropDatabase(name, ifExists);
  }

  private Control alter() {
    String name = in.name();
    if (SettingClause.isNext(in)) {
      return new Control.SetDefault(
          "ALTER DATABASE", Optional.of(name), Optional.empty(), SettingClause.parse(in));
    }
    if (in.take("OWNER", "TO")) {
      return new Control.AlterDatabase(name, Optional.empty(), in.role());
    }
    if (!in.take("RENAME", "TO")) {
      throw SqlError.unsupported("ALTER DATABASE without RENAME TO, SET or RESET", "leave it out")
          .at(in.offset());
    }
    return new Control.AlterDatabase(name, Optional.of(newName()), Optional.empty());
  }

  private String newName() {
    int at = in.offset();
    String name = in.name();
    if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
      throw new SqlError("42602", "a database's name must have 1 to " + NAME_BYTES_MAX + " bytes")
          .at(at);
    }
    return name;
  }
}
