package meridian.sql.postgres;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import meridian.sql.postgres.Statements.Sql;

/// Random chains of operators on mixed types. Unlike [Expressions], they rely on precedence.
final class Chains {
  static final String COLUMNS =
      "id int primary key, s smallint, i int, b bigint, n numeric(8, 2), u numeric, r real,"
          + " f double precision, d date, ts timestamp";

  static final String ROWS =
      "(1, 3, 7, 11, 2.25, 1.75, 9.8, 0.375, '2024-01-31', '2024-01-30 10:30:00'),"
          + " (2, -5, 2, -13, -6.5, 20, 1.25, -3.5, '2023-03-01', '2024-02-29 23:00:00')";

  private static final Pattern HOLE = Pattern.compile("\\{(\\w+)}");

  /// The alternatives for each placeholder. The first alternative always leads to a terminal.
  private static final Map<String, String> GRAMMAR =
      Map.ofEntries(
          Map.entry("sign", ";;;;;; -; -; +; - -"),
          Map.entry("plus", "+;-"),
          Map.entry("op", "+;-;*;/"),
          Map.entry("less", "<;<=;>;>=;=;<>"),
          Map.entry("whole", "{s};{i};{b}"),
          Map.entry("decimal", "{whole};{n};{u}"),
          Map.entry("any", "{decimal};{decimal};{r};{f}"),
          Map.entry("days", "{i};{sign}{i};{i} * {sign}{s};{i} / 2;{s} % {sign}{i}"),
          Map.entry("int", "{Int};{int} {op} {Int};{int} % {Int}"),
          Map.entry("Int", "{sign}{whole};{sign}{whole};{sign}({date} - {Date});{sign}{n}::int"),
          Map.entry("exact", "{Exact};{exact} {plus} {Exact};{exact} * {Exact};{exact} % {Exact}"),
          Map.entry("Exact", "{sign}{decimal};{sign}{decimal};{sign}({int})"),
          Map.entry(
              "number",
              "{Number};{number} {op} {Number};{number} {op} {Number};{Number} {op} {Number};"
                  + "{exact} {op} {Number};{number} {plus} {int};{date} - {Date} {plus} {number}"),
          Map.entry(
              "Number",
              "{sign}{any};{sign}{any};{sign}{any};{sign}{any}::{type};{sign}{call};{sign}{call}"),
          Map.entry("type", "numeric(12, 3);real;float8;double precision;numeric"),
          Map.entry(
              "call",
              "abs({any});({number});cast({exact} as {type});coalesce({number}, {Number});"
                  + "case when {test} then {number} else {Number} end;greatest({Number}, {any});"
                  + "nullif({number}, 99);floor({any});extract(day from {time})"),
          Map.entry("date", "{Date};{date} {plus} {days};{days} + {Date}"),
          Map.entry(
              "Date",
              "{d};{d};{ts}::date;({date});coalesce({date}, {d});"
                  + "case when {test} then {date} else {d} end"),
          Map.entry(
              "time",
              "{Time};{time} {plus} {shift};{date} {plus} {span};{span} + {Time};{span} + {Date};"
                  + "{date} {plus} {months} {plus} {span};{months} + {Time}"),
          Map.entry(
              "Time",
              "{ts};{ts};{d}::timestamp;({time});coalesce({time}, {d});"
                  + "case when {test} then {date} else {time} end"),
          Map.entry("shift", "{span};{span};{months}"),
          Map.entry("minus", ";;; -"),
          Map.entry("factor", "{whole};{whole};{n};{u};{f}"),
          Map.entry("divisor", "2;4;-2;0.5;8::bigint;2::float8"),
          Map.entry(
              "months",
              "{Months};{Months} * {sign}{factor};{sign}{factor} * {Months};{Months} / {divisor}"),
          Map.entry(
              "Months",
              "{minus}interval '1 month';{minus}interval '2 years';{minus}interval '8' month"),
          Map.entry(
              "span",
              "{minus}{Span};{span} * {sign}{factor};{sign}{factor} * {minus}{Span};"
                  + "{span} / {divisor}"),
          Map.entry(
              "Span",
              "interval '1 day';interval '90 minutes';interval '5' hour;'3 days'::interval;"
                  + "({interval});({interval});coalesce({interval}, interval '1 hour')"),
          Map.entry(
              "interval",
              "{span};{time} - {Time};{time} - {Date};{date} - {Time};{interval} {plus} {span}"),
          Map.entry(
              "test",
              "{int} {less} {int};{exact} {less} {exact};{number} < 0.0137 + {number};"
                  + "{exact} between {int} and {exact};{time} {less} {date};"
                  + "{date} not between {time} and {date};{interval} {less} {interval};"
                  + "not {test} or {test};{int} in ({int}, {exact});{date} - {Date} {less} {int}"),
          Map.entry("text", "{int} || ':' || {int};{date} || ':' || {int};{text} || {date}"));

  /// The placeholders whose alternatives all lead to terminals.
  private static final Set<String> FINITE =
      Set.of(
          "sign minus plus op less whole decimal any type factor divisor shift Months".split(" "));

  /// A literal and a parameter of the type of each column.
  private static final Map<String, Constant> CONSTANTS =
      Map.of(
          "s", new Constant("4::smallint", (short) 4),
          "i", new Constant("5", 5),
          "b", new Constant("9::bigint", 9L),
          "n", new Constant("1.5", new BigDecimal("1.5")),
          "u", new Constant("2::numeric", new BigDecimal("2.0")),
          "r", new Constant("0.75::real", 0.75f),
          "f", new Constant("2.5::float8", 2.5),
          "d", new Constant("date '2024-03-31'", LocalDate.of(2024, 3, 31)),
          "ts",
              new Constant(
                  "timestamp '2023-12-31 06:00:00'", LocalDateTime.of(2023, 12, 31, 6, 0)));

  private record Constant(String literal, Object parameter) {}

  private enum Place {
    SELECT,
    DISTINCT_ON,
    GROUPS,
    WINDOW,
    SUBQUERY,
    WHERE,
    SET,
    DEFAULT,
    CHECK,
    VIEW
  }

  private final Random random;
  private final Place place;
  private final boolean hasParameters;
  private final List<Object> parameters = new ArrayList<>();

  Chains(long seed) {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    place = Place.values()[random.nextInt(Place.values().length)];
    hasParameters = place.compareTo(Place.SET) <= 0 && random.nextInt(3) == 0;
  }

  /// Returns statements on the table `t`, the last of which selects the value of one expression.
  /// They may create the table `other` or the view `v`.
  List<Sql> statements() {
    String kind =
        place == Place.WHERE || place == Place.CHECK
            ? "test"
            : pick("number;number;number;exact;date;time;time;interval;test;text");
    String value =
        expand(
            kind.equals("interval") ? "timestamp '2000-01-01' + ({interval})" : "{" + kind + "}",
            2 + random.nextInt(4));
    String type =
        switch (kind) {
          case "number", "exact" -> "float8";
          case "time", "interval" -> "timestamp";
          case "test" -> "boolean";
          default -> kind;
        };
    String script =
        switch (place) {
          case SELECT, WINDOW -> "select id, # from t";
          case DISTINCT_ON -> "select distinct on (id) # x, id from t where id = 1";
          case GROUPS -> "select id, # from t group by id";
          case SUBQUERY -> "select * from (select id, # as x from t) q";
          case WHERE -> "select id from t where #";
          case SET -> "update t set to_@ = # returning id, to_@";
          case DEFAULT ->
              "create table other(id int primary key, x @ default %s);"
                      .formatted(kind.equals("test") ? "(#)" : "#")
                  + "insert into other(id) values (1) returning x";
          case CHECK ->
              "create table other(%s, check (#));insert into other values %s"
                  .formatted(COLUMNS, ROWS);
          case VIEW -> "create view v as select id, # as x from t;select * from v";
        };
    return Pattern.compile(";")
        .splitAsStream(script.replace("@", type).replace("#", value))
        .map(text -> new Sql(text, parameters))
        .toList();
  }

  private String pick(String alternatives) {
    String[] all = alternatives.split(";", -1);
    return all[random.nextInt(all.length)];
  }

  private String expand(String template, int depth) {
    return HOLE.matcher(template).replaceAll(hole -> fill(hole.group(1), depth));
  }

  private String fill(String hole, int depth) {
    String alternatives = GRAMMAR.get(hole);
    if (alternatives == null) {
      return leaf(hole);
    }
    return expand(
        depth <= 0 && !FINITE.contains(hole) ? alternatives.split(";", 2)[0] : pick(alternatives),
        depth - 1);
  }

  private String leaf(String column) {
    Constant constant = CONSTANTS.get(column);
    if (hasParameters && random.nextInt(3) == 0) {
      parameters.add(constant.parameter);
      return column.equals("d") ? "?::date" : "?";
    }
    if (place == Place.DEFAULT || random.nextInt(4) == 0) {
      return constant.literal;
    }
    String aggregate = pick(column.matches("d|ts|s|i|b") ? "min;max" : "min;sum;avg");
    return switch (place) {
      case GROUPS -> aggregate + "(" + column + ")";
      case WINDOW -> pick(aggregate + ";first_value") + "(" + column + ") over (order by id)";
      default -> column;
    };
  }
}
