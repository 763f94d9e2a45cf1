package meridian.gateway.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DeferredForeignKeysTest {
  @AutoClose private final TestGateway gateway = new TestGateway();
  @AutoClose private final WireClient client = WireClient.login(gateway);

  DeferredForeignKeysTest() throws Exception {
    client.ask(
        "create table p(id int primary key); create table c(p int references p); insert into p values (1)");
    client.ask("alter table c disable trigger all; alter table public.p disable trigger all");
  }

  @Test
  void aChildMayPrecedeItsParentUntilTriggersAreEnabled() throws Exception {
    assertEquals(
        "C BEGIN, C INSERT 0 2, C INSERT 0 1, C COMMIT, Z I",
        client.ask("begin; insert into c values (2), (null); insert into p values (2); commit"));
    assertEquals("C BEGIN, C DELETE 2, E 0A000, Z I", client.ask("begin; delete from p; commit"));
    client.ask("alter table c enable trigger all");
    client.ask("begin; alter table c disable trigger all; rollback");
    assertEquals("C BEGIN, E 23503, Z E", client.ask("begin; insert into c values (3)"));
  }

  @Test
  void anOrphanNeverCommits() throws Exception {
    assertEquals("E 0A000, Z I", client.ask("insert into c values (2)"));
    for (String next :
        List.of(
            "commit",
            "savepoint s; delete from c; rollback to s; commit",
            "alter table c enable trigger all; commit",
            "update p set id = id; commit")) {
      assertEquals("C BEGIN, C INSERT 0 1, Z T", client.ask("begin; insert into c values (2)"));
      assertTrue(client.ask(next).contains("E 0A000"), next);
      client.ask("commit");
      assertEquals("C SELECT 0, Z I", client.ask("table c"));
    }
  }

  @Test
  void nothingCascades() throws Exception {
    client.ask("create table d(p int references p on delete cascade on update set null)");
    client.ask("insert into d values (1)");
    assertEquals("C BEGIN, C DELETE 1, E 0A000, Z I", client.ask("begin; delete from p; commit"));
    assertEquals("E 0A000, Z I", client.ask("delete from p"));
    client.ask("begin; update p set id = 2; delete from p; insert into p values (1); commit");
    assertEquals("C DELETE 1, Z I", client.ask("delete from d where p = 1"));
  }

  @Test
  void theCommitFindsAChildThatAnotherSessionHasAdded() throws Exception {
    client.ask("set meridian.read_committed = on");
    client.ask("begin; delete from p");
    try (var other = WireClient.login(gateway)) {
      assertEquals("E 23503, Z I", other.ask("insert into c values (2)"));
      assertEquals("C INSERT 0 1, Z I", other.ask("insert into c values (1)"));
    }
    assertEquals("E 0A000, Z I", client.ask("commit"));
  }

  /// The checks that pass are dropped on the way, to bound their memory.
  @Test
  void manyPassingChecksHideNoOrphan() throws Exception {
    String many = "insert into c select 1 from generate_series(1, 10100)";
    for (String script :
        List.of(
            "insert into c values (1), (2); " + many,
            many + "; delete from p",
            "insert into c values (1), (2); savepoint s; insert into p values (2); "
                + many
                + "; rollback to s")) {
      assertTrue(client.ask("begin; " + script).endsWith("Z T"), script);
      assertEquals("E 0A000, Z I", client.ask("commit"), script);
    }
    assertTrue(
        client
            .ask("begin; insert into c values (2); " + many + "; insert into p values (2); commit")
            .endsWith("C COMMIT, Z I"));
  }
}
