package meridian.sql.engine;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.ByteaType.BYTEA;
import static meridian.sql.engine.types.IntegerType.INT4;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.Local;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.CallSite;
import meridian.sql.engine.functions.GinTerms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.types.ArrayValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A `gin` index changes what a search costs, and never its result.
class GinIndexTest {
  private final Local store = new Local(100);
  private final Client client = new Client(store.database());
  private final RandomGenerator random = new SplittableRandom(1);

  @AfterEach
  void close() throws Exception {
    client.close();
    store.close();
  }

  @Test
  void aSearchReadsTheRowsOfItsRarestTerm() {
    client.each(
        "create table doc(id int primary key, body jsonb)",
        "insert into doc select n, jsonb_build_object('kind', 'order', 'n', n, 'k' || n % 200, true) from generate_series(1, 600) n",
        "create index on doc using gin (body)");
    assertEquals(List.of(), client.notices);

    for (String condition :
        List.of(
            "body @> '{\"kind\": \"order\", \"n\": 7}'",
            "body ?& '{kind,k7}'",
            "body ?| '{k7,k8}'")) {
      client.each("select id from doc where " + condition);
      assertTrue(client.cost().keys() < 60, condition + " has read " + client.cost().keys());
    }
  }

  @Test
  void searchesOfChangingRowsAgreeWithScans() {
    client.each(
        "create table doc(id int primary key, body jsonb, copy jsonb generated always as (body) stored, plain jsonb generated always as (body) stored)",
        "create index on doc using gin (body)",
        "create index on doc using gin (copy jsonb_path_ops)");
    int found = 0;
    for (int i = 0; i < 150; i++) {
      int id = random.nextInt(30);
      client.each(
          random.nextInt(8) == 0
              ? "delete from doc where id = " + id
              : "insert into doc values (%d, '%s') on conflict (id) do update set body = excluded.body"
                  .formatted(id, json(3)));

      String keys = "'{%s,%s}'".formatted(key(), key());
      String test =
          List.of("@> '" + json(2) + "'", "? '" + key() + "'", "?| " + keys, "?& " + keys)
              .get(i % 4);
      String query = "select id from doc where %s " + test + " order by id";
      String expected = client.rows(query.formatted("plain"));
      assertEquals(expected, client.rows(query.formatted("body")), test);
      assertEquals(expected, client.rows(query.formatted("copy")), test);
      assertTrue(
          client.rows("explain select id from doc where body " + test).contains("doc_body_idx"),
          test);
      found += expected.isEmpty() ? 0 : 1;
    }

    assertTrue(found > 75, "only " + found + " searches have found rows");
    assertTrue(client.rows("check table doc").endsWith("all well"));
  }

  @Test
  void aValueWithTooManyTermsHasOneEntryThatEverySearchFinds() {
    client.each(
        "create table doc(id int primary key, tags int[])",
        "create index on doc using gin (tags)",
        "insert into doc select 1, array_agg(n) from generate_series(1, 20000) n",
        "insert into doc values (2, '{5}')");
    assertEquals("1;2", client.rows("select id from doc where tags && '{5,6}' order by id"));
    assertEquals("", client.rows("select id from doc where tags @> '{-1}'"));
    assertEquals("42704", client.state("alter table doc alter tags type text"));

    client.each("update doc set tags = tags[:10]");
    assertEquals("1", client.rows("select id from doc where tags @> '{6}'"));
    assertTrue(client.rows("check table doc").endsWith("all well"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "with (tablespace_column = 'home')", "with (replicated = true)"})
  void entriesFollowPlacementsAndChangesInStages(String placement) {
    client.session.steps().setRows(3);
    client.each(
        "create tablespace eu with (regions = 'belgium')",
        "create tablespace us with (regions = 'oregon')",
        "create table doc(home text, id int, tags int[], primary key (home, id)) " + placement,
        "insert into doc select (array['eu', 'us'])[1 + n % 2], n, array[n, n + 1, 0] from generate_series(1, 9) n",
        "create index on doc using gin (tags)",
        "alter table doc alter tags type numeric[]",
        "update doc set home = 'eu' where tags @> '{0,4}'");

    assertEquals(
        "eu|3;eu|4;us|5",
        client.rows("select home, id from doc where tags && '{4,5.0}' order by id"));
    assertTrue(
        client.rows("explain select id from doc where tags && '{4}'").contains("doc_tags_idx"));
    assertTrue(client.rows("check table doc").endsWith("all well"));
  }

  @Test
  void aTemporaryTableHasEntriesToo() {
    client.each(
        "create temp table doc(body jsonb)",
        "create index on doc using gin (body)",
        "insert into doc values ('[1, 2]'), ('[1]')");
    assertEquals("[1, 2]", client.rows("select * from doc where body @> '[2, 1]'"));
  }

  /// The value is the start of the SHA-256 of the number 2 in eight bytes, and the key `15 05`.
  @Test
  void aStoredTermNeverChanges() {
    Overload terms = GinTerms.ofStored(INT4.array(), "").orElseThrow();
    var site = new CallSite(List.of(INT4.array()), BYTEA, false);
    var call = new Call(site, NeutralContext.INSTANCE, new Object[] {ArrayValue.of(List.of(5))});
    assertEquals(
        "8d0a9e3b75efa51e",
        HexFormat.of()
            .formatHex((byte[]) requireNonNull(((Body.General<?>) terms.body()).apply(call))));
  }

  private String key() {
    return String.valueOf((char) ('a' + random.nextInt(3)));
  }

  private String json(int depth) {
    return switch (random.nextInt(depth == 0 ? 2 : 5)) {
      case 0 -> '"' + key() + '"';
      case 1 -> List.of("1", "1.0", "2", "null", "true").get(random.nextInt(5));
      case 2 ->
          Stream.generate(() -> json(depth - 1))
              .limit(random.nextInt(4))
              .collect(Collectors.joining(",", "[", "]"));
      default ->
          Stream.generate(() -> '"' + key() + "\":" + json(depth - 1))
              .limit(random.nextInt(4))
              .collect(Collectors.joining(",", "{", "}"));
    };
  }
}
