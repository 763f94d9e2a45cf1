package meridian.sql.postgres;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import meridian.sql.postgres.Statements.Sql;

/// Generates a random application session: a few statements executed repeatedly, alone and in
/// batches, mixed with transaction boundaries, savepoints, schema changes and time zone changes.
final class Sessions {
  static final List<String> TABLES = List.of("team", "staff", "task");

  /// Matches a parameter placeholder: a question mark followed by the kind of its value.
  private static final Pattern PARAMETER = Pattern.compile("\\?([a-z]+)");

  private static final List<String> CHANGES =
      List.of(
          "insert into team(id, name, parent) values (?key, ?text, ?ref)",
          "insert into team(id, name) values (?key, ?text) on conflict (name) do update set budget = team.budget + 1",
          "update team set budget = budget - ?money where id = ?key",
          "update team set parent = ?ref where id = ?key",
          "update team set id = ?key where id = ?key",
          "update team t set budget = (select coalesce(sum(pay), 0) from staff where team = t.id) where id <= ?key",
          "delete from team where id = ?key",
          "insert into staff(id, team, mail, pay, hired, seen) values (?key, ?ref, ?text, ?money, ?day, ?instant)",
          "insert into staff(id, mail, pay) values (?key, ?text, ?money) on conflict do nothing",
          "insert into staff(id, team, pay) values (?key, ?ref, ?money) on conflict (id) do update set pay = staff.pay + excluded.pay, team = excluded.team",
          "insert into staff(id, mail) select ?key, ?text where not exists (select 1 from staff where mail = ?text)",
          "update staff set mail = ?text where id = ?key",
          "update staff set mail = null, pay = pay * 1.5 where mail = ?text",
          "update staff set team = ?ref where team = ?key",
          "update staff set pay = pay + ?money where pay between ?money and 90",
          "update staff set seen = ?instant, hired = seen::date where id = ?key",
          "update staff set seen = hired where hired < ?day",
          "update staff set id = ?key where id = ?key",
          "update staff set pay = t.budget from team t where t.id = staff.team and t.name = ?text",
          "delete from staff where mail = ?text",
          "delete from staff where id = (select min(id) from staff where team = ?key)",
          "insert into task(staff, n, due) values (?key, ?key, ?time)",
          "insert into task(staff, n) select ?key, coalesce(max(n), 0) + 1 from task where state = 'new'",
          "insert into task(staff, n) values (1, 9 + (select count(*) from task where staff = 1 and n <> ?key))",
          "insert into task(staff, n) select 2, ?key where not exists (select 1 from task where staff = 2 and n > 4)",
          "insert into task(staff, n, due) select id, ?key, seen from staff where team = ?key on conflict do nothing",
          "insert into task(staff, n, state) values (?key, 1, ?text) on conflict (staff, n) do update set state = excluded.state where task.state <> excluded.state",
          "update task set state = ?text where (staff, n) in (select staff, n from task where state = 'new' order by staff, n limit 1)",
          "update task set due = due + interval '1 day', state = default where due < ?time",
          "delete from task where state = ?text or n > ?key + 3",
          "delete from task using staff s where s.id = task.staff and s.team = ?key",
          "merge into task t using (select id from staff where id = ?key) s on t.staff = s.id and t.n = 2 when matched then delete when not matched then insert (staff, n) values (s.id, 2)");

  private static final List<String> QUERIES =
      List.of(
          "select * from staff where id = ?key",
          "select id from staff where mail = ?text",
          "select id, yearly from staff where pay >= ?money",
          "select id from staff where team = ?key or team is null",
          "select id from staff where team in (?key, ?key) and pay < ?money",
          "select id from staff order by pay desc nulls last, id limit ?key",
          "select min(pay), max(pay), max(mail), count(*) from staff",
          "select distinct team from staff",
          "select id, seen::date, seen::timestamp, extract(hour from seen) from staff where seen > ?instant",
          "select id from staff where seen >= ?day",
          "select id from staff where seen < '2024-01-02 03:00'",
          "select date_trunc('day', seen), count(*) from staff group by 1",
          "select * from task where (staff, n) > (?key, ?key) order by staff, n limit 2",
          "select staff, n from task where state = ?text and due is not null",
          "select max(n) from task where staff = ?key",
          "select s.id, t.n from staff s join task t on t.due < s.seen",
          "select t.name, s.mail, k.n from team t left join staff s on s.team = t.id left join task k on k.staff = s.id",
          "select id from team t where not exists (select 1 from staff where team = t.id and pay > ?money)",
          "select * from workload where team = ?key",
          "with open as (select staff, count(*) c from task where state <> ?text group by staff) select id, c from staff join open on staff = id",
          "with recursive up(id, parent, depth) as (select id, parent, 0 from team where id = ?key union all select t.id, t.parent, depth + 1 from team t join up on t.id = up.parent where depth < 4) select * from up",
          "update staff set pay = ?money where team = ?key returning *",
          "delete from task where staff = ?key returning n, state");

  private static final List<String> SCHEMA_CHANGES =
      List.of(
          "create index by_pay on staff(pay desc, team)",
          "create index by_team on staff(team, mail)",
          "create index by_seen on staff(seen)",
          "create index by_state on task(state, due)",
          "create unique index by_due on task(due)",
          "drop index by_pay",
          "drop index by_state",
          "drop index by_due",
          "alter table staff add column level int default 7",
          "alter table staff add column level text not null default 'x'",
          "alter table staff alter column level set default '8'",
          "alter table staff drop column level",
          "alter table task add column note numeric(4, 1) default 1.5",
          "alter table task drop column note",
          "alter table task alter column n type bigint",
          "alter table task alter column due set not null",
          "alter table task alter column due drop not null",
          "alter table task alter column state set default 'a'",
          "alter table team alter column budget type numeric(12, 3)",
          "alter table team alter column name type varchar(2)",
          "alter table team alter column name type text",
          "alter table staff add constraint fair check (pay < 80)",
          "alter table staff drop constraint fair",
          "alter table staff add constraint once unique (team, hired)",
          "alter table staff drop constraint once",
          "alter table task drop constraint assignee",
          "alter table task add constraint assignee foreign key (staff) references staff on delete cascade",
          "truncate task");

  sealed interface Step {
    record Execute(Sql sql) implements Step {}

    record Batch(String text, List<Sql> rows) implements Step {}

    /// Opens or ends a transaction or a savepoint.
    record Boundary(String text) implements Step {}
  }

  private final Random random;
  private final List<String> changes;
  private final List<String> queries;
  private boolean isInTransaction;
  private int savepoints;

  Sessions(long seed) {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    changes = IntStream.range(0, 10).mapToObj(i -> pick(CHANGES)).toList();
    queries = IntStream.range(0, 6).mapToObj(i -> pick(QUERIES)).toList();
  }

  List<String> schema() {
    var actions = List.of("no action", "cascade", "cascade", "set null");
    return List.of(
        "set time zone 'UTC'",
        "create table team(id int primary key, name varchar(8) unique, parent int references team on delete %s, budget numeric(8, 2) default 50 check (budget >= 0))"
            .formatted(pick(actions)),
        "create table staff(id int primary key, team int references team on delete %s on update %s, mail text unique, pay numeric(6, 2), yearly numeric(9, 1) generated always as (pay * 12) stored, hired date, seen timestamptz)"
            .formatted(pick(actions), pick(actions)),
        "create table task(staff int, n int, state text default 'new', due timestamp, %s(staff, n), constraint assignee foreign key (staff) references staff on delete cascade on update cascade)"
            .formatted(pick(List.of("primary key", "unique"))),
        "create view workload as select s.team, count(*) tasks, max(k.due) latest from staff s join task k on k.staff = s.id group by s.team",
        "insert into team(id, name, parent) values (1, 'a', null), (2, 'b', 1), (3, null, 2), (4, 'd', 1)",
        "insert into staff(id, team, mail, pay, hired, seen) values (1, 1, 'a', 10, '2024-01-01', '2024-01-01 23:30+00'), (2, 1, 'b', 20.55, '2024-01-02', '2024-01-02 04:00+02'), (3, 2, null, null, null, null), (5, 3, 'e', 70, '2024-01-03', '2024-01-03 00:00+00')",
        "insert into task(staff, n, due) values (1, 1, '2024-01-01 22:00'), (1, 2, '2024-01-02 01:00'), (2, 1, '2024-01-03 12:00'), (5, 4, '2024-01-02 00:00')");
  }

  Step next() {
    return switch (random.nextInt(20)) {
      case 0, 1, 2 -> new Step.Boundary(boundary());
      case 3, 4 -> new Step.Execute(bound(pick(SCHEMA_CHANGES)));
      case 5 ->
          // Set the time zone only outside a transaction, because PostgreSQL undoes SET on
          // rollback.
          new Step.Execute(bound(isInTransaction ? pick(QUERIES) : "set time zone " + zone()));
      case 6, 7, 8, 9 -> {
        String text = pick(changes);
        List<Sql> rows =
            IntStream.range(0, 2 + random.nextInt(4)).mapToObj(i -> bound(text)).toList();
        yield new Step.Batch(rows.getFirst().text(), rows);
      }
      case 10, 11, 12, 13, 14 -> new Step.Execute(bound(pick(changes)));
      default -> new Step.Execute(bound(pick(queries)));
    };
  }

  /// The statement that ends the open transaction, if there is one.
  Optional<String> end(String statement) {
    boolean wasInTransaction = isInTransaction;
    isInTransaction = false;
    savepoints = 0;
    return wasInTransaction ? Optional.of(statement) : Optional.empty();
  }

  private String boundary() {
    if (!isInTransaction) {
      isInTransaction = true;
      return "begin";
    }
    int choice = random.nextInt(savepoints == 0 ? 5 : 9);
    return switch (choice) {
      case 0 -> end("rollback").orElseThrow();
      case 1, 2 -> end("commit").orElseThrow();
      case 3, 4 -> "savepoint s" + savepoints++;
      case 5 -> "release savepoint s" + --savepoints;
      default -> {
        savepoints = 1 + random.nextInt(savepoints);
        yield "rollback to savepoint s" + (savepoints - 1);
      }
    };
  }

  private String zone() {
    return pick(List.of("'UTC'", "'America/New_York'", "'Asia/Kolkata'"));
  }

  private Sql bound(String template) {
    var values = new ArrayList<Object>();
    String text =
        PARAMETER
            .matcher(template)
            .replaceAll(
                found -> {
                  values.add(value(found.group(1)));
                  // The driver of PostgreSQL leaves the type of a date or time to the server.
                  return switch (found.group(1)) {
                    case "day" -> "?::date";
                    case "time" -> "?::timestamp";
                    case "ref" -> "nullif(?, 0)";
                    default -> "?";
                  };
                });
    return new Sql(text, values);
  }

  private Object value(String kind) {
    LocalDate day = LocalDate.of(2024, 1, 1 + random.nextInt(3));
    return switch (kind) {
      case "key" -> 1 + random.nextInt(7);
      case "ref" -> random.nextInt(5);
      case "text" -> pick(List.of("a", "b", "c", "d", "e", "new", ""));
      case "money" -> BigDecimal.valueOf(random.nextInt(60_000), 3);
      case "day" -> day;
      case "time" -> day.atTime(random.nextInt(24), 0);
      case "instant" ->
          day.atTime(random.nextInt(24), 0).atOffset(ZoneOffset.ofHours(random.nextInt(5) - 2));
      default -> throw new IllegalArgumentException(kind);
    };
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
