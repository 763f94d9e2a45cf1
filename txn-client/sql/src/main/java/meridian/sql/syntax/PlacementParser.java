package meridian.sql.syntax;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Parses the statements and clauses that place data in tablespaces.
record PlacementParser(Tokens in) {
  static final String CREATE_USAGE =
      "CREATE TABLESPACE name WITH (regions = 'leader, ...' [, survive = 'none' | 'node' | 'region'])";

  private static final int NAME_BYTES_MAX = 63;

  /// Reads from after CREATE TABLESPACE.
  Statement create() {
    boolean ifNotExists = in.take("IF", "NOT", "EXISTS");
    int at = in.offset();
    String name = in.name();
    if (name.isEmpty()
        || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX
        || name.toLowerCase(Locale.ROOT).startsWith("pg_")) {
      throw new SqlError(
              "42939",
              "a tablespace's name must have 1 to %d bytes, and not begin with pg_"
                  .formatted(NAME_BYTES_MAX))
          .at(at);
    }
    in.refuse("LOCATION", "write WITH (regions = '...')");
    in.expect("WITH");
    var options = new TreeMap<String, String>();
    in.enclosedList(
        () -> {
          int start = in.offset();
          String option = in.expectAny("REGIONS", "SURVIVE");
          in.expect("=");
          if (options.put(option, in.next().value()) != null) {
            throw new SqlError("42601", "the option " + option + " is given twice").at(start);
          }
          return option;
        });
    List<String> regions =
        Stream.of(options.getOrDefault("REGIONS", "").split(",", -1)).map(String::strip).toList();
    if (regions.stream().anyMatch(region -> !region.matches("\\P{Cc}+"))
        || regions.stream().distinct().count() < regions.size()) {
      throw new SqlError("22023", "regions must list different regions: write regions = 'a, b'");
    }
    String survive = options.getOrDefault("SURVIVE", "node").toLowerCase(Locale.ROOT);
    if (!survive.matches("none|node|region")) {
      throw new SqlError("22023", "survive must be 'none', 'node' or 'region'");
    }
    return new Control.CreateTablespace(name, ifNotExists, regions, survive);
  }

  /// Reads from after DROP TABLESPACE.
  Statement drop() {
    boolean ifExists = in.take("IF", "EXISTS");
    return new Control.DropTablespace(in.name(), ifExists);
  }

  /// Reads the action of an ALTER TABLE, if it moves the table.
  Optional<Statement> move(List<String> table) {
    Statement statement;
    if (in.take("SET", "TABLESPACE")) {
      statement = new Control.SetTablespace(table, in.name());
    } else if (in.take("SET", "(", "REPLICATED")) {
      statement = new Control.SetReplicated(table, isOn());
    } else if (in.take("RESET", "(", "REPLICATED")) {
      statement = new Control.SetReplicated(table, false);
    } else {
      return Optional.empty();
    }
    if ((statement instanceof Control.SetReplicated && !in.take(")")) || !in.isAtEnd()) {
      throw alone().at(in.offset());
    }
    return Optional.of(statement);
  }

  static SqlError alone() {
    return SqlError.unsupported(
        "this change of placement",
        "run ALTER TABLE name SET TABLESPACE or SET (replicated) alone, without IF EXISTS");
  }

  private boolean isOn() {
    int at = in.offset();
    try {
      return !in.take("=") || isOn(in.next().value());
    } catch (SqlError invalid) {
      throw invalid.at(at);
    }
  }

  /// Reads the value of the option `replicated`.
  static boolean isOn(String value) {
    if (!value.matches("(?i)true|on|false|off")) {
      throw new SqlError("22023", "replicated must be true or false");
    }
    return value.matches("(?i)true|on");
  }
}
