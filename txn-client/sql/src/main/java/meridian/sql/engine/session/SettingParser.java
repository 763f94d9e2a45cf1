package meridian.sql.engine.session;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.IntervalType;
import meridian.sql.engine.time.Zones;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Parses SET, RESET and SHOW from after their first word, and the modes of a transaction.
record SettingParser(Tokens in) {
  /// An age such as `5s` is not a token of PostgreSQL's grammar.
  private static final Pattern SET_READS =
      Pattern.compile("(?i)\\s*+SET\\s++READS\\b\\s*+(?:TO\\b|=)?+([^;]*+)[;\\s]*+");

  static Optional<Request> setReads(String sql) {
    Matcher reads = SET_READS.matcher(sql);
    if (!reads.matches()) {
      return Optional.empty();
    }
    String level = reads.group(1).replace("'", "").replaceAll("\\s+", " ").strip();
    return Optional.of(
        assign(
            Setting.READS.key(),
            level.equalsIgnoreCase("default") ? List.of() : List.of(level),
            false));
  }

  Request set() {
    if (in.take("SESSION", "CHARACTERISTICS", "AS", "TRANSACTION")) {
      return new SettingCommands.SetModes(modes(), true);
    }
    boolean isLocal =
        !in.is("SESSION", "AUTHORIZATION") && in.takeAny("SESSION", "LOCAL").equals("LOCAL");
    if (in.take("TRANSACTION", "SNAPSHOT")) {
      return new SessionCommands.ImportSnapshot(in.string());
    }
    if (in.take("TRANSACTION")) {
      return new SettingCommands.SetModes(modes(), false);
    }
    if (in.take("TIME", "ZONE")) {
      return assign(Setting.TIME_ZONE.key(), zone(), isLocal);
    }
    if (in.take("SCHEMA")) {
      return assign(Setting.SEARCH_PATH.key(), List.of(in.string()), isLocal);
    }
    boolean mayLackSign = in.is("NAMES") || in.is("ROLE") || in.is("SESSION", "AUTHORIZATION");
    String name = in.take("NAMES") ? Setting.CLIENT_ENCODING.key() : name();
    in.refuse("FROM CURRENT", "give the value");
    if (in.takeAny("TO", "=").isEmpty() && !mayLackSign) {
      throw in.expected("TO or =");
    }
    return assign(name, in.take("DEFAULT") ? List.of() : in.list(this::value), isLocal);
  }

  private static Request assign(String name, List<String> values, boolean isLocal) {
    return new SettingCommands.Assign("SET", name, values, isLocal);
  }

  private List<String> zone() {
    if (!in.take("INTERVAL")) {
      return in.takeAny("DEFAULT", "LOCAL").isEmpty() ? List.of(value()) : List.of();
    }
    Interval offset = IntervalType.INTERVAL.parse(in.string(), NeutralContext.INSTANCE);
    in.take("HOUR", "TO", "MINUTE");
    return List.of(
        SettingValues.zone(Zones.of(offset).getRules().getOffset(Instant.EPOCH).getTotalSeconds()));
  }

  /// Reads a name, a string or a signed number. An integer loses its leading zeros.
  String value() {
    String sign = in.takeAny("-", "+").replace("+", "");
    if (in.is(Token.Category.NUMBER)) {
      return sign + in.next().value().replaceFirst("^0+(?=\\d+$)", "");
    }
    if (!sign.isEmpty()) {
      throw in.expected("a number");
    }
    return in.is(Token.Category.STRING) ? in.string() : in.label();
  }

  Request reset() {
    return in.take("ALL")
        ? new SettingCommands.ResetAll()
        : new SettingCommands.Assign("RESET", name(), List.of(), false);
  }

  Request show() {
    return in.take("ALL") ? new SettingCommands.ShowAll() : new SettingCommands.Show(name());
  }

  private String name() {
    return switch (in.takeAny(
        "TIME ZONE", "TRANSACTION ISOLATION LEVEL", "SESSION AUTHORIZATION", "READS")) {
      case "TIME ZONE" -> Setting.TIME_ZONE.key();
      case "TRANSACTION ISOLATION LEVEL" -> Setting.TRANSACTION_ISOLATION.key();
      case "SESSION AUTHORIZATION" -> Setting.SESSION_AUTHORIZATION.key();
      case "READS" -> Setting.READS.key();
      default -> String.join(".", in.dottedLabels());
    };
  }

  Request.Modes modes() {
    Optional<String> isolation = Optional.empty();
    Optional<String> readOnly = Optional.empty();
    Optional<String> deferrable = Optional.empty();
    while (!in.isAtEnd()) {
      switch (in.expectAny(
          "ISOLATION LEVEL", "READ ONLY", "READ WRITE", "DEFERRABLE", "NOT DEFERRABLE")) {
        case "READ ONLY" -> readOnly = Optional.of("on");
        case "READ WRITE" -> readOnly = Optional.of("off");
        case "DEFERRABLE" -> deferrable = Optional.of("on");
        case "NOT DEFERRABLE" -> deferrable = Optional.of("off");
        default ->
            isolation =
                Optional.of(
                    in.expectAny(
                        "SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED", "READ UNCOMMITTED"));
      }
      if (in.take(",") && in.isAtEnd()) {
        throw in.expected("a transaction mode");
      }
    }
    return new Request.Modes(isolation, readOnly, deferrable);
  }
}
