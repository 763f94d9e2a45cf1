package meridian.sql.engine.define;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.Connection;
import java.sql.SQLException;
import meridian.sql.Cases;
import meridian.sql.Local;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.dump.Dump;
import meridian.sql.engine.session.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a definition records although no row depends on it: NOT VALID, INCLUDE, the order of
/// keys, and comments.
@Tag("slow")
class DeclarationsTest extends Cases {
  private static final String CONSTRAINTS =
      "select conname, convalidated, pg_get_constraintdef(oid) from pg_constraint where conrelid = 't'::regclass and contype <> 'p' order by 1";

  private void survivesADump(String query) throws SQLException {
    try (var second = new Local(50);
        Connection copy = second.connect()) {
      Local.each(copy, Dump.text(local.database(), DatabaseId.DEFAULT));
      assertEquals(Local.rows(c, query), Local.rows(copy, query));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5_000})
  void oldRowsMayViolateAConstraintUntilItIsValidated(int stepRows) throws SQLException {
    c.unwrap(Session.class).steps().setRows(stepRows);
    run(
        "create table p(id int primary key)",
        "insert into p values (1)",
        "create table t(id int primary key, p int, n int)",
        "insert into t select i, i, i from generate_series(1, 5) i",
        "alter table t add constraint f foreign key (p) references p not valid, add constraint k check (p < 2) not valid",
        "alter table t alter n set not null",
        "alter table t alter n type text");
    gives(
        "f f FOREIGN KEY (p) REFERENCES p(id) NOT VALID;k f CHECK ((p < 2)) NOT VALID",
        CONSTRAINTS);
    survivesADump(CONSTRAINTS);
    fails("23503", "\"f\"", "insert into t values (6, 0, '')");
    fails("23514", "\"k\"", "update t set n = '' where id = 2");
    fails("23503", "\"f\"", "alter table t validate constraint f");
    fails("23514", "violated by some row", "alter table t validate constraint k");
    fails("23514", "violated by some row", "alter table t add check (p < 2)");

    run("update t set p = 1", "alter table t validate constraint f, validate constraint k");
    gives("f t FOREIGN KEY (p) REFERENCES p(id);k t CHECK ((p < 2))", CONSTRAINTS);
    isIntact("t");
  }

  @Test
  void anIndexKeepsItsOrderAndIsDroppedWithAnIncludedColumn() throws SQLException {
    String indexes = "select indexdef from pg_indexes where tablename = 't' order by indexname";
    run(
        "create table t(a int, b int, c int, constraint k unique (a) include (b))",
        "create index i on t(a desc nulls last, b asc nulls first) include (c)",
        "create index j on t(abs(a) desc nulls first)");
    gives(
        "CREATE INDEX i ON public.t USING btree (a DESC NULLS LAST, b NULLS FIRST) INCLUDE (c);"
            + "CREATE INDEX j ON public.t USING btree (abs(a) DESC);"
            + "CREATE UNIQUE INDEX k ON public.t USING btree (a) INCLUDE (b)",
        indexes);
    survivesADump(indexes);
    run("alter table t drop b");
    gives("CREATE INDEX j ON public.t USING btree (abs(a) DESC)", indexes);
    gives("", CONSTRAINTS);
  }

  @Test
  void commentsFollowTheirObjects() throws SQLException {
    String comments =
        "select classoid::regclass, objsubid, description from pg_description where objoid >= 16384 or objoid = 2200 order by 3";
    run(
        "create schema s",
        "create type e as enum ()",
        "create table t(id serial constraint k primary key, n int constraint c check (n > 0))",
        "create view v as select 1 a, 2 b",
        "comment on schema public is 'a'",
        "comment on schema s is 'b'",
        "comment on type e is 'c'",
        "comment on sequence t_id_seq is 'd'",
        "comment on index k is 'e'",
        "comment on constraint c on t is 'f'",
        "comment on column v.b is 'g'",
        "alter schema s rename to r",
        "alter table t rename constraint k to k2",
        "alter table t rename constraint c to c2",
        "alter table t alter n type numeric",
        "alter sequence t_id_seq restart");
    gives(
        "pg_namespace 0 a;pg_namespace 0 b;pg_type 0 c;pg_class 0 d;pg_class 0 e;pg_constraint 0 f;pg_class 2 g",
        comments);
    survivesADump(comments);
    run(
        "comment on schema public is null",
        "comment on type e is null",
        "drop schema r",
        "drop view v",
        "alter table t drop id, drop n");
    gives("", comments);
    assertEquals(1, c.unwrap(Session.class).catalog().all(Definition.Comment.class).size());
  }

  @Test
  void aNewStartDoesNotMoveASequence() throws SQLException {
    run("create sequence s", "select setval('s', 7)", "alter sequence s start with 100");
    gives("8", "select nextval('s')");
    run("alter sequence s restart");
    gives("100", "select nextval('s')");
  }

  @Test
  void anOperatorThatStandsForAnExpressionIsStoredAsWritten() throws SQLException {
    run(
        "create table t(n int default 7, a text generated always as (n::text || 'x') stored, b text default 1.5 || repeat('x', 2) check (n || b <> ''))",
        "insert into t default values");
    gives("7 7x 1.5xx", "table t");
  }
}
