package meridian.sql.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Generates a random schema, and random statements over it, in PostgreSQL's dialect.
final class Statements {
  static final List<String> TABLES = List.of("p", "q", "link", "v");

  private final Random random;
  private final Expressions of;

  record Sql(String text, List<Object> parameters) {}

  Statements(long seed) {
    this.random = new Random(seed * 0x9e3779b97f4a7c15L);
    this.of = new Expressions(random);
  }

  int pick(int bound) {
    return random.nextInt(bound);
  }

  List<Sql> schema() {
    String[] actions = {
      "", " on delete cascade", " on update cascade", " on update cascade on delete cascade"
    };
    var all = new ArrayList<Sql>();
    all.add(
        sql(
            "create table p(a int primary key, code varchar(4)%s, n int%s, price numeric(6, 2)%s)"
                .formatted(
                    of.pick(" unique", " unique", " not null unique", ""),
                    of.pick("", " default 3", " check (n < 11)"),
                    of.pick("", " default 1.5"))));
    all.add(
        sql(
            "create table q(b %s primary key, label text%s)"
                .formatted(of.pick("int", "bigint"), of.pick("", " unique"))));
    all.add(
        sql(
            "create table link(a int references p%s, b int references q%s, w int, %s(a, b))"
                .formatted(of.pick(actions), of.pick(actions), of.pick("primary key", "unique"))));
    all.add(
        sql(
            "create table v(id int primary key, i int, d numeric(%s), s text, dt date, ts timestamp, tz timestamptz, b bytea, j jsonb, ok boolean)"
                .formatted(of.pick("4, 1", "5, 2", "12, 4"))));
    all.add(
        sql(
            "create index on v(i)",
            "create index on v(d, s)",
            "create index on v(b)",
            "create index on v(dt)"));
    all.add(
        sql("insert into p values (1, 'a', 1, 1), (2, 'b', {#key}, {#num}), (3, 'c', null, null)"));
    all.add(sql("insert into q values (1, 'a'), (2, null), (4, {#text})"));
    all.add(sql("insert into link values (1, 1, 1), (1, 2, {#int}), (2, 4, 3), (3, 1, null)"));
    String row =
        "{#int}, {#num}, {#text}, {#date}, {#time}, '2024-01-01 03:00:00+02', {#hex}, {#json}";
    all.add(
        sql(
            "insert into v values (1, %s, true), (2, %s, false), (3, %s, true)"
                .formatted(row, row, row)));
    all.add(sql("insert into v(id) values (4)"));
    return all;
  }

  Sql next() {
    return switch (random.nextInt(10)) {
      case 0, 1 -> upsert();
      case 2 -> change();
      case 3 -> changeOfKeys();
      case 4 -> withQuery();
      case 5 -> join();
      default ->
          sql(
              "select id, {any} from v",
              "select id, {any} from v",
              "select id from v where {bool}");
    };
  }

  private Sql sql(String... templates) {
    of.reset();
    return new Sql(of.fill(templates), of.parameters());
  }

  private String returning() {
    return of.pick(
        "", " returning *", " returning a + {#int}, code", " returning {#num} * n, price");
  }

  private Sql upsert() {
    if (random.nextInt(4) == 0) {
      return sql(
          "insert into link values ({#key}, {#key}, {#int}), ({#key}, 1, 0) on conflict "
              + of.pick(
                  "do nothing", "(b, a) do nothing", "(a, b) do update set w = link.w + excluded.w")
              + " returning *");
    }
    String row = "({#key}, {#code}, {#int}, {#num})";
    String source =
        of.pick(
            "values " + row,
            "values " + row + ", " + row,
            "values ({#key}, {#code}, default, default)",
            "(a, code) values ({#key}, {#code})",
            "(a, n, code) select b + {#int}, b, 'k' || b from q order by b");
    String target = of.pick("(a)", "(a)", "(a)", "(code)", "(code)", "(n)");
    String action =
        of.pick(
            "do nothing",
            target + " do nothing",
            target + " do update set n = excluded.n, price = p.price + excluded.price",
            target + " do update set code = excluded.code",
            target + " do update set (n, price) = (p.n * {#num}, {#num}) where p.n {cmp} {#int}",
            target + " do update set a = excluded.a + {#key} where excluded.price is not null");
    String upsert = "insert into p " + source + " on conflict " + action + returning();
    return sql(upsert);
  }

  private Sql change() {
    return sql(
        "update p set n = {#int}, price = price / {#num} where a {cmp} {#key}" + returning(),
        "delete from p where a = {#key}" + returning(),
        "delete from link l using q where q.b = l.b and q.label = {#text} returning l.a, l.b",
        "update p set n = o.n from p o where o.a = p.a - {#key} returning p.a, p.n",
        "update v set i = {int}, s = {text}, b = {#hex}, j = {#json} where id = {#key} returning i, s, b, j->>'a'",
        "update v set d = {num}, ts = {time} where {bool}",
        "delete from link where a in (with p as (select {#key} + 0 a) select a from p) returning *",
        "merge into q using (values (1, 'x'), (5, 'y')) s(b, label) on q.b = s.b when matched then update set label = s.label || {#int} when not matched then insert values (s.b, s.label)");
  }

  private Sql changeOfKeys() {
    return random.nextInt(4) == 0
        ? sql("update p set n = 1 from link where link.a = p.a and link.b >= {#key}")
        : sql(
            // Keys are checked row by row, so new ones must not depend on the order of the rows.
            "update p set a = a + (select max(a) - min(a) + 1 from p) where a {cmp} {#key}"
                + returning(),
            "update p set a = a + {#int} where a = {#key}" + returning(),
            "update q set b = (select 2 * max(b) + 1 from q) - b",
            "update q set b = {#key} where b = {#key}");
  }

  private Sql withQuery() {
    return sql(
        "with p as (select * from p where a {cmp} {#key}) select * from p",
        "with q as (select a, count(*) c from link group by a), link as (select a from q where c >= {#key}) select * from link x join p using (a)",
        "select a, (with q as (select {#int} + 0 z) select max(z) from q) from p",
        "with recursive r(n) as (select 1 union "
            + of.pick("all ", "all ", "")
            + "select n + 1 from r where n < {#key}) select n, n * {#num} from r",
        "with recursive r(a, depth) as (select a, 0 from p where a = {#key} union all select l.b, depth + 1 from link l join r on l.a = r.a where depth < 3) select * from r",
        "with w as (select dt x, d y from v) select x + {interval}, round(1 / y, 7) from w");
  }

  private Sql join() {
    String from =
        of.pick(
            "p {join} link using (a) {join} q using (b)",
            "link {join} p using (a) {join} q using (b)",
            "p natural {join} link natural {join} q",
            "link natural join q natural {join} p",
            "q {join} link on link.b = q.b and link.w {cmp} {#int} {join} p using (a)",
            "p {join} link on link.a = p.a {join} q on q.b = link.b");
    return sql(
        "select code, w, label from " + from,
        "select p.a, link.b, q.b from " + from + " where coalesce(w, 0) {cmp} {#int}",
        "select label, count(*), sum(price), round(avg(price), 4), min(code) from "
            + from
            + " group by label",
        "select p.a, w, sum(w) over (partition by p.a), rank() over (order by w nulls last) from "
            + from);
  }
}
