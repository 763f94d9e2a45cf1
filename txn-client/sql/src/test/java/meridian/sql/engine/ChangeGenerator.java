package meridian.sql.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates a schema with random constraints, and statements that change its rows.
///
/// The order in which a statement visits rows differs between plans. So no statement gives two rows
/// each other's keys, and none draws from a sequence.
final class ChangeGenerator {
  static final List<String> TABLES = List.of("parent", "child", "leaf", "audit");

  private final RandomGenerator random;

  ChangeGenerator(RandomGenerator random) {
    this.random = random;
  }

  List<String> schema() {
    var all = new ArrayList<String>();
    all.add(
        "CREATE TABLE parent (id int PRIMARY KEY, ref int %s, n numeric(4,1) DEFAULT 1 %s, s varchar(3))"
            .formatted(pick("UNIQUE", ""), pick("NOT NULL", "CHECK (n < 9)", "")));
    all.add(
        "CREATE TABLE child (id %s UNIQUE, ref %s DEFAULT 1 REFERENCES parent %s, n numeric, s text, g numeric GENERATED ALWAYS AS (n * 2) STORED)"
            .formatted(pick("int NOT NULL", "bigint"), pick("int", "smallint"), actions()));
    all.add(
        "CREATE TABLE leaf (id int PRIMARY KEY, ref int REFERENCES %s (id) %s, n numeric(4,1), s char(3) DEFAULT 'd')"
            .formatted(pick("child", "leaf"), actions().replace("RESTRICT", "NO ACTION")));
    all.add("CREATE TABLE audit (what text)");
    all.add("CREATE INDEX ON %s (%s)".formatted(table(), pick("s, n", "n", "ref, s", "(n + 1)")));
    all.add("CREATE INDEX ON %s (s) WHERE n > 2".formatted(table()));
    all.add(
        "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit VALUES (concat_ws(' ', TG_OP, OLD, NEW)); RETURN NULL; END $$");
    all.add(
        "CREATE FUNCTION edit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.n = 3 THEN RETURN NULL; END IF; NEW.s := upper(NEW.s); RETURN NEW; END $$");
    all.add(
        "CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION note()"
            .formatted(pick("parent", "child")));
    all.add(
        "CREATE TRIGGER edit BEFORE INSERT OR UPDATE ON parent FOR EACH ROW WHEN (NEW.id > %d) EXECUTE FUNCTION edit()"
            .formatted(random.nextInt(20)));
    return all;
  }

  private String actions() {
    String[] all = {"NO ACTION", "RESTRICT", "CASCADE", "CASCADE", "SET NULL", "SET DEFAULT"};
    return "ON DELETE %s ON UPDATE %s %s"
        .formatted(
            pick(all), pick(all), pick("", "", "DEFERRABLE", "DEFERRABLE INITIALLY DEFERRED"));
  }

  String statement() {
    String table = table();
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5 ->
          "INSERT INTO %s AS t VALUES %s %s %s".formatted(table, rows(), conflict(), returning());
      case 6 ->
          "INSERT INTO %s AS t SELECT id + %d, ref, n, s FROM %s t WHERE %s %s"
              .formatted(table, random.nextInt(4), table(), condition(), returning());
      case 7, 8 ->
          "UPDATE %s t SET %s WHERE %s %s".formatted(table, assignment(), condition(), returning());
      case 9 ->
          "UPDATE %s t SET %s = %s WHERE id = %d %s"
              .formatted(table, pick("id", "ref"), key(), random.nextInt(12), returning());
      case 10 ->
          "UPDATE %s t SET n = o.n FROM %s o WHERE o.id = t.%s RETURNING t.id, o.*"
              .formatted(table, table(), pick("id", "ref"));
      case 11 ->
          "DELETE FROM %s t WHERE %s AND %s %s"
              .formatted(table, condition(), condition(), returning());
      case 12 ->
          "DELETE FROM %s t USING %s o WHERE o.ref = t.id AND o.n > 6 %s"
              .formatted(table, table(), returning());
      case 13, 14 ->
          "MERGE INTO %s t USING (VALUES (%d, %d), (%d, %d)) o (k, v) ON t.id = k WHEN MATCHED AND %s THEN %s WHEN MATCHED THEN UPDATE SET %s WHEN NOT MATCHED THEN INSERT (id, n) VALUES (k, v)"
              .formatted(
                  table,
                  random.nextInt(12),
                  random.nextInt(10),
                  random.nextInt(12),
                  random.nextInt(10),
                  condition(),
                  pick("DELETE", "DO NOTHING"),
                  assignment());
      case 15 ->
          "WITH gone AS (DELETE FROM %s t WHERE id = %d RETURNING *) INSERT INTO %s AS t SELECT id, ref, n, s FROM gone %s"
              .formatted(table, random.nextInt(12), table(), returning());
      case 16 -> "SELECT * FROM %s t WHERE %s".formatted(table, condition());
      default ->
          pick(
              "BEGIN",
              "BEGIN",
              "COMMIT",
              "COMMIT",
              "ROLLBACK",
              "SAVEPOINT s",
              "ROLLBACK TO s",
              "SET CONSTRAINTS ALL DEFERRED",
              "SET CONSTRAINTS ALL IMMEDIATE");
    };
  }

  private String rows() {
    return Stream.generate(
            () ->
                "(%d, %s, %s, %s)"
                    .formatted(
                        random.nextInt(12),
                        pick(key(), key(), "NULL", "DEFAULT"),
                        number(),
                        text()))
        .limit(1 + random.nextInt(3))
        .collect(Collectors.joining(", "));
  }

  private String conflict() {
    return pick(
        "",
        "ON CONFLICT DO NOTHING",
        "ON CONFLICT (id) DO NOTHING",
        "ON CONFLICT (id) DO UPDATE SET ref = excluded.ref, n = t.n + excluded.n",
        "ON CONFLICT (id) DO UPDATE SET %s WHERE %s".formatted(assignment(), condition()));
  }

  private String assignment() {
    return pick(
        "n = t.n + 1",
        "n = " + number(),
        "s = " + text(),
        "(n, s) = (%s, %s)".formatted(number(), text()),
        "n = (SELECT max(n) FROM %s WHERE id <= t.id)".formatted(table()));
  }

  private String condition() {
    String operator = pick("=", "<", ">", "<=", ">=", "<>");
    return pick(
        "t.id %s %s".formatted(operator, key()),
        "t.ref %s %s".formatted(operator, key()),
        "t.n %s %d.%02d".formatted(operator, random.nextInt(9), 25 * random.nextInt(3)),
        "t.s %s '%s'".formatted(operator, pick("a", "b", "B")),
        "t.n + 1 %s 4".formatted(operator),
        "t.s = 'a' AND t.n > 2",
        "t.id IN (%s, %s, %s)".formatted(key(), key(), key()),
        "t.id %s (SELECT ref FROM %s)".formatted(pick("IN", "NOT IN"), table()),
        "t.ref IS NULL");
  }

  private String returning() {
    return pick(
        "", "RETURNING t.*", "RETURNING t.id, (SELECT count(*) FROM %s)".formatted(table()));
  }

  private String table() {
    return pick("parent", "parent", "child", "child", "leaf");
  }

  private String key() {
    return Integer.toString(random.nextInt(12));
  }

  private String number() {
    return pick(key(), key(), "2.25", "0.5", "NULL", "DEFAULT");
  }

  private String text() {
    return pick(
        "'a'",
        "'a'",
        "'b'",
        "'b  '",
        "''",
        "NULL",
        "DEFAULT",
        random.nextInt(5) == 0 ? "'long'" : "'c'");
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
