package meridian.sql.engine.define;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.FixedContext;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.Signatures;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import org.junit.jupiter.api.Test;

/// Schema changes as pure functions: the catalogs that they make, and the work that they ask for.
class SchemaChangeTest {
  private BoundCatalog catalog =
      new BoundCatalog(Catalog.EMPTY, List.of("app", "public"), Signatures.INSTANCE);
  private int rows = 1;

  private List<RowWork> run(String script) {
    List<RowWork> work = List.of();
    for (String sql : script.split(";\\s*", -1)) {
      SchemaChange change =
          SchemaChange.of(
              StatementParser.parse(sql).statement(),
              catalog,
              new FixedContext(),
              (_, limit) -> rows > limit);
      catalog = catalog.with(catalog.stored().nextVersion(change.after()));
      work = change.work();
    }
    return work;
  }

  private String work(String sql) {
    return run(sql).stream()
        .map(one -> one.getClass().getSimpleName())
        .collect(Collectors.joining(" "));
  }

  private String failure(String sql) {
    return assertThrows(SqlError.class, () -> run(sql)).state();
  }

  private Definition named(String name) {
    return catalog.names().relation(List.of(name)).orElseThrow().definition();
  }

  private List<String> expressions(String table) {
    return ((TableDefinition) named(table))
        .expressions()
        .map(catalog.printer()::expression)
        .toList();
  }

  private String view(String name) {
    return catalog.printer().view((ViewDefinition) named(name));
  }

  @Test
  void everyTypeOfAColumnIsReadBackAsDeclared() {
    for (String type :
        List.of(
            "boolean",
            "smallint",
            "integer",
            "bigint",
            "real",
            "double precision",
            "numeric",
            "numeric(8,2)",
            "numeric(3,-1)",
            "oid",
            "text",
            "character varying",
            "character varying(7)",
            "character(3)",
            "bpchar",
            "name",
            "bytea",
            "uuid",
            "inet",
            "cidr",
            "date",
            "time without time zone",
            "time(2) without time zone",
            "time(6) with time zone",
            "timestamp without time zone",
            "timestamp(6) with time zone",
            "timestamp(0) without time zone",
            "interval",
            "interval day to second(3)",
            "json",
            "jsonb")) {
      run("CREATE TABLE t (a %1$s, b %1$s[])".formatted(type));
      assertEquals(
          List.of(type, type + "[]"),
          ((TableDefinition) named("t"))
              .columns().stream()
                  .map(catalog::field)
                  .map(field -> ColumnTypes.declared(field.type(), field.modifier()))
                  .toList());
      run("DROP TABLE t");
    }
  }

  @Test
  void omittedNamesAreThoseOfPostgres() {
    run(
        "CREATE TABLE t (id serial PRIMARY KEY, a int UNIQUE CHECK (a > 0) CHECK (a < 9), b int REFERENCES t, CHECK (a < b)); CREATE INDEX ON t (a, (a + b), abs(b), (-a))");
    assertEquals(
        List.of("t_a_check", "t_a_check1", "t_check", "t_pkey", "t_a_key", "t_b_fkey"),
        ((TableDefinition) named("t")).constraints().stream().map(Names::of).toList());
    assertEquals(named("t"), named("t_a_expr_abs_expr1_idx"));
    assertEquals(Integer.MAX_VALUE, ((Definition.Sequence) named("t_id_seq")).most());
  }

  @Test
  void expressionsKeepTheirMeaningThroughRenames() {
    run(
        """
        CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE SEQUENCE s;
        CREATE FUNCTION f(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
        CREATE TABLE t (a int DEFAULT nextval('s'::regclass), m mood DEFAULT 'ok', d date DEFAULT 'today', CHECK (f(t.a) > 0));
        CREATE SCHEMA other; ALTER TYPE mood SET SCHEMA other; ALTER TYPE other.mood RENAME VALUE 'ok' TO 'fine';
        ALTER SEQUENCE s RENAME TO "S"; ALTER SEQUENCE "S" INCREMENT 2; ALTER FUNCTION f RENAME TO g;
        ALTER TABLE t RENAME a TO b; CREATE SCHEMA app; CREATE FUNCTION g(int) RETURNS int LANGUAGE sql AS 'SELECT 2'""");
    assertEquals(
        List.of(
            "nextval('\"S\"'::regclass)",
            "'fine'::other.mood",
            "'2026-01-02'::date",
            "public.g(b) > 0"),
        expressions("t"));
  }

  @Test
  void aViewKeepsTheColumnsThatItWasWrittenFor() {
    run(
        "CREATE TABLE t (a int, b text, c int); CREATE VIEW all_of AS SELECT * FROM t; CREATE VIEW one AS SELECT t.a FROM t");
    run("ALTER TABLE t ADD d int; ALTER TABLE t RENAME b TO e; ALTER TABLE t RENAME TO u");
    assertEquals("select * from (SELECT a, e AS b, c FROM u) t", view("all_of"));
    assertEquals("select t.a from u t", view("one"));
    assertEquals("2BP01", failure("ALTER TABLE u DROP c"));
    run("ALTER TABLE u DROP d; ALTER TABLE u DROP c CASCADE");
    assertEquals(List.of(named("one")), catalog.stored().all(ViewDefinition.class));
    assertEquals("0A000", failure("ALTER TABLE u ALTER a TYPE bigint"));
  }

  @Test
  void rowsAreTouchedOnlyIfTheChangeNeedsIt() {
    run("CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE t (id int, s varchar(5))");
    assertEquals(
        "", work("ALTER TABLE t ADD a int NOT NULL DEFAULT 7, ADD b timestamptz DEFAULT now()"));
    assertEquals("", work("ALTER TABLE t ALTER s TYPE text, ALTER a TYPE bigint, DROP b"));
    assertEquals("Copy", work("ALTER TABLE t ADD r float8 DEFAULT random()"));
    assertEquals("Copy", work("ALTER TABLE t ALTER a TYPE numeric"));
    assertEquals("Copy", work("ALTER TABLE t ADD PRIMARY KEY (id)"));
    assertEquals("CheckParents", work("ALTER TABLE t ADD FOREIGN KEY (id) REFERENCES p"));
    assertEquals("Copy", work("ALTER TABLE t DROP CONSTRAINT t_pkey"));
    assertEquals("Copy", work("ALTER TABLE p DROP CONSTRAINT p_pkey CASCADE"));
    assertEquals("Clear", work("TRUNCATE t"));
    rows = 10_000;
    long number = named("t").number();
    assertEquals("", work("TRUNCATE t"));
    assertTrue(catalog.stored().get(number) instanceof Definition.Dropped);
  }

  @Test
  void aLargeTableIsCopiedForItsPrimaryKeyUnlessThatUsesAnIndex() {
    String add = "CREATE UNIQUE INDEX k ON t (id); ALTER TABLE t ADD PRIMARY KEY USING INDEX k";
    assertEquals("Copy", work("CREATE TABLE t (id int); " + add));
    rows = 10_000;
    assertEquals("CheckRows", work("DROP TABLE t; CREATE TABLE t (id int); " + add));
    assertEquals("Copy", work("ALTER TABLE t DROP CONSTRAINT k, ADD PRIMARY KEY (id)"));
  }

  @Test
  void namesThatDifferInCaseAreDifferentObjects() {
    run(
        "CREATE TABLE \"Post\" (id int); CREATE TABLE IF NOT EXISTS post (id int); DROP TABLE post");
    assertEquals("42P01", failure("DROP TABLE post"));
    assertEquals(List.of(named("Post")), catalog.stored().all(TableDefinition.class));
  }
}
