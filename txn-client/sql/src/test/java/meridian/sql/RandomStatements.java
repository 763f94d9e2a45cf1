package meridian.sql;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/// Generates random DDL, DML and queries. It uses few tables and values, so that the statements
/// interact.
final class RandomStatements {
  private static final List<String> TYPES =
      List.of(
          "int",
          "bigint",
          "smallint",
          "decimal(8,2)",
          "double precision",
          "real",
          "varchar(20)",
          "char(4)",
          "boolean",
          "date",
          "time(3)",
          "timestamp(6)",
          "timestamp(3) with time zone",
          "uuid",
          "varbinary(8)");

  /// The number of leading entries of `TYPES` whose equal values always print identically.
  private static final int PLAIN_TYPES = 7;

  private static final List<String> WORDS =
      List.of(
          "",
          "a",
          "A",
          "ab",
          "b ",
          "b",
          "Z",
          "z\u0001",
          "é",
          "\uff5e",
          "\ud83d\ude00",
          "a\u0000",
          "a\u0000b",
          "10",
          "9");

  private final Random chance;
  private final List<Table> tables = new ArrayList<>();

  /// Tables with a key of one column, which others can refer to.
  private final Set<String> parents = new HashSet<>();

  private int made;
  private boolean isOpen;

  private record Column(String name, String type, boolean isNullable) {}

  private record Table(String name, List<Column> columns) {}

  RandomStatements(long seed) {
    this.chance = new Random(seed);
  }

  int pick(int n) {
    return chance.nextInt(n);
  }

  private <T> T pick(List<T> all) {
    return all.get(pick(all.size()));
  }

  /// Removes the most recently created table, which one of the two databases refused, and returns
  /// its name.
  String forgetLast() {
    return tables.isEmpty() ? "none" : tables.removeLast().name();
  }

  /// @param number the number of statements generated so far; the first ones populate the tables
  String next(int number) {
    if (!isOpen && (tables.size() < 2 || (tables.size() < 4 && pick(12) == 0))) {
      return createTable();
    }
    Table t = pick(tables);
    int what = pick(100);
    if (number < 16 || what < 22) {
      return insert(t);
    }
    if (what < 32) {
      Column c = pick(t.columns());
      Column source = pick(t.columns());
      // Meridian converts Booleans and floats to text as PostgreSQL does, whereas H2 writes `TRUE`
      // and `5.0`.
      boolean differs =
          c.type().contains("char") && source.type().matches("boolean|real|double precision");
      String value = pick(3) == 0 || differs ? value(c) : source.name();
      return "update " + t.name() + " set " + c.name() + "=" + value + where(t);
    }
    if (what < 37) {
      return "delete from " + t.name() + where(t);
    }
    if (what < 46) {
      // Plain H2 commits implicitly before DDL, so generate none inside a transaction.
      return isOpen ? end() : define(t);
    }
    if (what < 50) {
      return isOpen ? end() : begin();
    }
    return query(t);
  }

  private String begin() {
    isOpen = true;
    return "begin";
  }

  private String end() {
    isOpen = false;
    return pick(2) == 0 ? "commit" : "rollback";
  }

  private String define(Table t) {
    made++;
    return switch (pick(6)) {
      case 0, 1, 2 ->
          "create %s index i%d on %s(%s%s)"
              .formatted(
                  pick(3) == 0 ? "unique" : "",
                  made,
                  t.name(),
                  columns(t, 1 + pick(2)),
                  pick(3) == 0 ? " desc" : "");
      case 3 -> {
        var c = new Column("added" + made, TYPES.get(pick(PLAIN_TYPES)), pick(3) > 0);
        String given = c.isNullable() && pick(2) == 0 ? "" : " default " + value(c);
        t.columns().add(c);
        yield "alter table %s add column %s %s%s%s"
            .formatted(t.name(), c.name(), c.type(), given, c.isNullable() ? "" : " not null");
      }
      case 4 -> {
        Column c = t.columns().getLast();
        if (!c.name().startsWith("added")) {
          yield "create view v" + made + " as select * from " + t.name();
        }
        t.columns().remove(c);
        yield "alter table " + t.name() + " drop column " + c.name();
      }
      default -> {
        Column c = t.columns().getLast();
        if (!c.name().startsWith("added") || !c.type().endsWith("int")) {
          yield "create index i" + made + " on " + t.name() + "(" + columns(t, 2) + ")";
        }
        t.columns()
            .set(t.columns().size() - 1, new Column(c.name(), "varchar(20)", c.isNullable()));
        yield "alter table "
            + t.name()
            + " alter column "
            + c.name()
            + " set data type varchar(20)";
      }
    };
  }

  private String createTable() {
    made++;
    String name = "t" + made;
    var columns = new ArrayList<Column>();
    for (int i = 0; i < 2 + pick(4); i++) {
      String type = TYPES.get(pick(i == 0 ? PLAIN_TYPES : TYPES.size()));
      columns.add(new Column("c" + i, type, i > 0 && pick(4) > 0));
    }
    var t = new Table(name, columns);
    tables.add(t);
    var parts = new ArrayList<String>();
    for (Column c : columns) {
      parts.add(c.name() + " " + c.type() + (c.isNullable() ? "" : " not null"));
    }
    // H2 alone refuses a foreign key that precedes the key to which it refers.
    var foreignKeys = new ArrayList<String>();
    int kind = pick(4);
    if (kind == 1 && pick(2) == 0) {
      Table parent = pick(tables); // possibly the same table
      if (parent.equals(t) || parents.contains(parent.name())) {
        var child = new Column("parent", parent.columns().getFirst().type(), true);
        columns.add(child);
        parts.add("parent " + child.type());
        String action =
            pick(List.of("", "on delete cascade", "on delete set null", "on update cascade"));
        foreignKeys.add("foreign key(parent) references " + parent.name() + "(c0) " + action);
      }
    }
    if (kind == 1 || kind == 2) {
      parents.add(name);
      parts.add("primary key(c0)");
    } else if (kind == 3) {
      parts.add("primary key(c0" + (columns.get(1).isNullable() ? "" : ", c1") + ")");
    }
    parts.addAll(foreignKeys);
    return "create table " + name + "(" + String.join(", ", parts) + ")";
  }

  private String insert(Table t) {
    var rows = new ArrayList<String>();
    for (int i = 0, n = 1 + pick(3); i < n; i++) {
      var values =
          t.columns().stream().map(c -> c.isNullable() && pick(4) == 0 ? "null" : value(c));
      rows.add("(" + String.join(", ", values.toList()) + ")");
    }
    return "insert into " + t.name() + " values " + String.join(", ", rows);
  }

  private String query(Table t) {
    Table u = pick(tables);
    Column a = pick(t.columns());
    Column b = pick(u.columns());
    if (a.type().contains("zone") || a.type().startsWith("char")) {
      a = t.columns().getFirst(); // equal values may print differently, and either may be returned
    }
    String same = like(u, a).name();
    return switch (pick(14)) {
      case 0 -> "select * from " + t.name() + where(t) + ordered(t);
      case 1 -> "select * from " + t.name() + where(t);
      case 2 ->
          "select count(*), min(%s), max(%s) from %s%s"
              .formatted(a.name(), a.name(), t.name(), where(t));
      case 3 -> "select min(" + a.name() + ") from " + t.name();
      case 4 -> "select max(" + a.name() + ") from " + t.name();
      case 5 ->
          "select x.*, y.%s from %s x join %s y on x.%s=y.%s"
              .formatted(b.name(), t.name(), u.name(), a.name(), same);
      case 6 ->
          "select x.%s, y.* from %s x left join %s y on x.%s=y.%s and y.%s is not null"
              .formatted(a.name(), t.name(), u.name(), a.name(), same, b.name());
      case 7 ->
          "select * from %s where %s in (select %s from %s%s)"
              .formatted(t.name(), a.name(), same, u.name(), where(u));
      case 8 -> "select %s, count(*) from %s group by %s".formatted(a.name(), t.name(), a.name());
      case 9 -> "select distinct " + a.name() + " from " + t.name() + where(t);
      case 10 ->
          "select * from "
              + t.name()
              + ordered(t)
              + (hasTwins(t) ? "" : " limit " + pick(5) + " offset " + pick(3));
      case 11 ->
          "select x.*, y.%s from %s x join %s y on x.%s is not distinct from y.%s"
              .formatted(b.name(), t.name(), u.name(), a.name(), same);
      case 12 ->
          "select count(*) from %s x join %s y on y.%s is null"
              .formatted(t.name(), u.name(), b.name());
      default ->
          "select * from %s x where not exists (select 1 from %s y where y.%s=x.%s)"
              .formatted(t.name(), u.name(), same, a.name());
    };
  }

  /// Returns whether the table can hold equal values that print differently. Their sort order is
  /// unspecified.
  private static boolean hasTwins(Table t) {
    return t.columns().stream()
        .anyMatch(c -> c.type().contains("zone") || c.type().startsWith("char"));
  }

  /// Returns a column of `t` with the type of `other`, or a random column if there is none.
  private Column like(Table t, Column other) {
    return t.columns().stream()
        .filter(c -> c.type().equals(other.type()))
        .findFirst()
        .orElseGet(() -> pick(t.columns()));
  }

  private static String ordered(Table t) {
    return " order by " + String.join(", ", t.columns().stream().map(Column::name).toList());
  }

  private String where(Table t) {
    if (pick(4) == 0) {
      return "";
    }
    Column a = pick(t.columns());
    Column b = pick(t.columns());
    String first =
        a.name()
            + switch (pick(7)) {
              case 0, 1 -> "=" + value(a);
              case 2 -> (pick(2) == 0 ? ">" : ">=") + value(a);
              case 3 -> (pick(2) == 0 ? "<" : "<=") + value(a);
              case 4 -> " between " + value(a) + " and " + value(a);
              case 5 -> " in (" + listed(a) + ", " + listed(a) + ", " + listed(a) + ")";
              default -> pick(2) == 0 ? " is null" : " is not null";
            };
    String second = (pick(2) == 0 ? " and " : " or ") + b.name() + "=" + value(b);
    return " where " + first + (pick(3) == 0 ? second : "");
  }

  private String columns(Table t, int n) {
    int at = pick(t.columns().size());
    String first = t.columns().get(at).name();
    return n == 1 || t.columns().size() < 2
        ? first
        : first + ", " + t.columns().get((at + 1) % t.columns().size()).name();
  }

  private String value(Column c) {
    return switch (c.type()) {
      case "int", "bigint", "smallint" ->
          switch (pick(12)) {
            case 0 -> (pick(9) - 4) + "." + pick(10);
            case 1 -> pick(2) == 0 ? "-30000" : "30000";
            default -> "" + (pick(12) - 4);
          };
      case "decimal(8,2)", "double precision", "real" -> (pick(12) - 5) + "." + pick(4) * 25;
      case "varchar(20)", "char(4)" -> {
        var text = new StringBuilder("U&'");
        pick(WORDS).chars().forEach(c1 -> text.append("\\%04x".formatted(c1)));
        yield text.append("'").toString();
      }
      case "boolean" -> pick(2) == 0 ? "true" : "false";
      case "date" -> "date '" + (1900 + pick(200)) + "-0" + (1 + pick(2)) + "-01'";
      case "time(3)" -> "time '0" + pick(3) + ":00:00." + pick(3) + "'";
      case "timestamp(6)" -> "timestamp '19" + (69 + pick(2)) + "-12-31 23:59:59." + pick(3) + "'";
      case "uuid" ->
          "uuid '%s000000%d-0000-0000-%s000-000000000000'"
              .formatted(pick(2) == 0 ? "8" : "7", pick(4), pick(2) == 0 ? "f" : "0");
      case "varbinary(8)" -> "x'" + pick(List.of("", "00", "0001", "ff", "7f", "00ff")) + "'";
      default ->
          "timestamp with time zone '2020-01-01 0%d:00:00+0%d:00'".formatted(pick(3), pick(3));
    };
  }

  /// Plain H2 is no reference for a CHAR in a list of constants: it counts their trailing blanks.
  private String listed(Column column) {
    return column.type().equals("char(4)") ? "rtrim(" + value(column) + ")" : value(column);
  }
}
