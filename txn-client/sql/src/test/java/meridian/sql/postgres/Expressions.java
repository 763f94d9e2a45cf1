package meridian.sql.postgres;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Random expressions of PostgreSQL over the table `v`. A template's `{kind}` stands for another
/// expression, and `{#kind}` for a constant, which is a literal or a parameter.
final class Expressions {
  private static final Pattern HOLE = Pattern.compile("\\{(#?[a-z]+)}");
  private static final int DEPTH_MAX = 3;

  private final Random random;
  private final List<Object> parameters = new ArrayList<>();
  private boolean usesParameters;
  private int depth;

  Expressions(Random random) {
    this.random = random;
  }

  /// Starts a statement.
  void reset() {
    parameters.clear();
    usesParameters = random.nextBoolean();
  }

  List<Object> parameters() {
    return List.copyOf(parameters);
  }

  String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /// Picks a random template, and fills its placeholders from left to right.
  String fill(String... templates) {
    depth++;
    String sql =
        HOLE.matcher(pick(templates))
            .replaceAll(hole -> Matcher.quoteReplacement(of(hole.group(1))));
    depth--;
    return sql;
  }

  private String of(String kind) {
    return switch (kind) {
      case "any" ->
          fill(
              "{int}",
              "{num}",
              "{num}",
              "{text}",
              "{date}",
              "{time}",
              "{bool}",
              "{bytes}",
              "{member}");
      case "int" -> either(() -> fill("i", "id", "{#int}"), this::integer);
      case "num" -> either(() -> fill("d", "{#num}"), this::number);
      case "text" -> either(() -> fill("s", "{#text}::text"), this::text);
      case "date" -> either(() -> fill("dt", "{#date}"), this::date);
      case "time" -> either(() -> fill("ts", "{#time}"), this::time);
      case "bool" -> either(() -> fill("ok", "(i < {#int})", "(s is null)"), this::truth);
      case "bytes" -> fill("b", "{#hex}::bytea", "cast({#hex} as bytea)", "(b || {#hex}::bytea)");
      case "member" ->
          fill(
              "(j->>'a')",
              "(j->'l'->>1)",
              "(j -> 'l' ->> -1)",
              "({#json}::jsonb ->> 'a')",
              "(j->'o'->>'k')");
      case "interval" ->
          "interval '"
              + pick(
                  "1 day",
                  "-3 days",
                  "90 minutes",
                  "1 month",
                  "2 years 1 mon",
                  "1 week 01:02:03",
                  "1.5 hours",
                  "1 mon 2 days")
              + "'";
      case "zone" -> pick("'UTC'", "'America/New_York'", "'Asia/Kolkata'");
      case "cmp" -> pick("=", "<>", "<", "<=", ">", ">=");
      case "join" -> pick("join", "join", "left join", "right join");
      default -> constant(kind.substring(1));
    };
  }

  private String either(Supplier<String> leaf, Supplier<String> inner) {
    return (depth > DEPTH_MAX + 1 || random.nextInt(4) == 0) ? leaf.get() : inner.get();
  }

  private String integer() {
    return fill(
        "({int} + {int})",
        "({int} - {int})",
        "({int} * {#int})",
        "({int} / {int})",
        "({int} % {int})",
        "({int} * {#int} / -{#key})",
        "abs({int})",
        "length({text})",
        "coalesce({int}, {int})",
        "cast(d * {#num} as int)",
        "(d * {#int})::bigint",
        "position('a' in {text})",
        "greatest({int}, {int})",
        "nullif({int}, {int})",
        "case when {bool} then {int} else {int} end",
        "octet_length({bytes})",
        "extract("
            + pick("year", "month", "day", "week", "dow", "isodow", "doy", "quarter", "isoyear")
            + " from {date})::int",
        "date_part('" + pick("hour", "minute", "week") + "', {time})::int",
        "({int})::text::int");
  }

  private String number() {
    return fill(
        "({num} + {num})",
        "({int} - {num})",
        "({num} * {num})",
        "({int} * {#num})",
        "round({num} / {num}, 7)",
        "round({int} / {num}, 7)",
        "round({num} / {int}, 7)",
        "round({num}, 1)",
        "trunc({num}, 1)",
        "abs({num})",
        "floor({num})",
        "ceil({num})",
        "cast({num} as numeric(12, 1))",
        "({int})::numeric",
        "coalesce({int}, {#num})",
        "case when i {cmp} {#int} then {int} else {#num} end",
        "least({int}, {num})",
        "mod({num}, {num})",
        "round(1 / ({#num} + {#num}), 7)",
        "extract(epoch from {time})");
  }

  private String text() {
    return fill(
        "({text} || {text})",
        "({text} || {int})",
        "upper({text})",
        "lower({text})",
        "trim({text})",
        "substring({text} from {#key} for {#key})",
        "replace({text}, 'a', {#text})",
        "left({text}, {#key})",
        "right({text}, {#key})",
        "concat({text}, {int})",
        "cast({text} as varchar(2))",
        "coalesce({text}, {member})",
        "regexp_replace({text}, '([ab])', '<\\1>'" + pick("", ", 'g'") + ")",
        "E'\\t\\x41\\''",
        "$q$a'$$;$q$",
        "lpad({text}, {#key}, 'xy')",
        "({date})::text",
        "to_char({time}, 'YYYY-MM-DD HH24:MI')");
  }

  private String date() {
    return fill(
        "({date} + {#int})",
        "({date} - {#int})",
        "({time})::date",
        "coalesce({date}, {date})",
        "'2023-12-31'::date");
  }

  private String time() {
    return fill(
        "({time} + {interval})",
        "({time} - {interval})",
        "(dt + {interval})",
        "({date} - {interval})",
        "({time} + {#int} * interval '5 hours')",
        "({date})::timestamp",
        "date_trunc('" + pick("week", "month", "day", "hour", "year", "quarter") + "', {time})",
        "(ts at time zone {zone} at time zone {zone})",
        "(tz at time zone {zone})");
  }

  private String truth() {
    return fill(
        "({int} {cmp} {num})",
        "({text} {cmp} {text})",
        "({date} {cmp} {time})",
        "(b {cmp} {#hex})",
        "(i {cmp} {#num})",
        "(id in ({#int}, {#num}, {#key}))",
        "({bool} and {bool})",
        "({bool} or not {bool})",
        // On its own, it would become two conditions, whose order decides which errors occur.
        "coalesce({num} between {int} and {num}, null)",
        "({text} like {#pattern})",
        "({text} ilike {#pattern})",
        "({text} ~ '^a|b$')",
        "({int} is distinct from {int})",
        "(id {cmp} " + pick("all", "any") + " (select p.a from p where p.a < {#int}))",
        "(i " + pick("in", "not in") + " (select p.n from p))",
        "exists (select 1 from p where p.a = v.i)");
  }

  private String constant(String kind) {
    return switch (kind) {
      case "key" -> bound(1 + random.nextInt(6));
      case "int" -> bound(random.nextInt(16) - 4);
      case "num" -> bound(BigDecimal.valueOf(random.nextInt(1_200) - 200, 1 + random.nextInt(2)));
      case "code" -> bound(pick("a", "b", "c", "d", "007", "toolong"));
      case "text" -> bound(pick("", "a", "ab", " Ba ", "it's", "a?b;", "a\\b"));
      case "pattern" -> bound(pick("a%", "%b%", "_", "%\\\\%"));
      case "hex" ->
          bound(
              "\\x" + HexFormat.of().toHexDigits((byte) (random.nextInt(4) * 85)) + pick("", "5c"));
      case "json" ->
          bound(
              pick(
                  "{\"a\": \"x\", \"l\": [1, 2.5, true]}",
                  "{\"a\": null, \"o\": {\"k\": 7}}",
                  "[1]",
                  "\"a\""));
      case "date" -> bound(day());
      case "time" ->
          bound(day().atTime(random.nextInt(24), random.nextInt(60), random.nextInt(60)));
      default -> throw new IllegalArgumentException(kind);
    };
  }

  /// Returns a random date near the turn of a year or month, away from daylight saving transitions.
  private LocalDate day() {
    return LocalDate.of(2020 + random.nextInt(6), 1, 1).plusDays(random.nextInt(70) - 8);
  }

  private String bound(Object value) {
    if (usesParameters && random.nextInt(4) > 0) {
      parameters.add(value);
      // The driver of PostgreSQL leaves the type of a date or time to the server.
      return value instanceof LocalDate
          ? "?::date"
          : value instanceof LocalDateTime ? "?::timestamp" : "?";
    }
    return switch (value) {
      case String text -> "'" + text.replace("'", "''") + "'";
      case LocalDate date -> "date '" + date + "'";
      case LocalDateTime time -> "timestamp '%s %tT'".formatted(time.toLocalDate(), time);
      default -> value.toString().startsWith("-") ? "(" + value + ")" : value.toString();
    };
  }
}
