package meridian.sql.engine.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Transaction;
import meridian.model.Value;
import meridian.sql.Local;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.StoredTable;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.engine.Client;
import meridian.sql.engine.dump.Dump;
import meridian.sql.engine.upgrade.UpgradeReport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Uses the definitions that release 0.5.0 has stored, before and after their conversion.
@Tag("slow")
class UpgradeTest {
  private final ReleasedStore store = new ReleasedStore("definitions");
  private final Client client = store.client;

  @AfterEach
  void close() {
    store.close();
  }

  private void convertIf(boolean converts) {
    if (converts) {
      store.finishUpgrade();
      client.each("create table trigger_of_conversion()");
      assertEquals(Set.of(), store.catalog().former());
    }
  }

  private String rows(String sql, String prefix) {
    return client.rows(sql.replace("X_", prefix));
  }

  private String state(String sql, String prefix) {
    return client.state(sql.replace("X_", prefix));
  }

  private static List<String> sorted(String rows) {
    return Stream.of(rows.split(";", -1)).sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void viewsDefaultsAndDomainsHavePostgresResults(boolean converts) {
    convertIf(converts);
    for (String prefix : Recorder.PREFIXES) {
      assertEquals(
          "7|abc|ok|{\"a\": []}|t|t|4.50|1|{1,2}|10.0.0.1",
          rows(
              "insert into X_app.d default values returning id, c, m, j, u is not null, at = now(), x, s, a, ip",
              prefix));
      assertEquals("23514", state("insert into X_app.d(c) values ('bad')", prefix));
      for (String view : store.statements("create view X_v\\d+ .*")) {
        String[] parts = view.substring("create view ".length()).split(" as ", 2);
        String expected = rows(parts[1], prefix);
        assertNotEquals("", expected, view);
        assertEquals(sorted(expected), sorted(rows("select * from " + parts[0], prefix)), view);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void namesOfJdbcStayReachableWithoutQuotes(boolean converts) {
    assertTrue(client.rows("check upgrade").contains("table j_customer|renamed from j_Customer"));
    convertIf(converts);
    for (String prefix : Recorder.PREFIXES) {
      assertEquals(
          "Bo|Low|2|t",
          rows(
              "insert into X_Customer(CustomerId, FullName, \"Order\") values (2, ' Bo ', 1) returning FullName, Grade::X_Level, NameLength, Ticket < nextval('X_Tickets')",
              prefix));
      assertEquals("23514", state("insert into X_Customer values (3, '')", prefix));
      assertEquals("1|ADA;2|BO", rows("select CustomerId, Loud from X_Names order by 1", prefix));
      assertEquals("X", rows("select X_Shout(Word => 'x')", prefix));
      assertEquals("ok", state("delete from X_Customer where FullName = 'Ada'", prefix));
      assertEquals("0", rows("select count(*) from X_Sale", prefix));
      assertEquals("ok", state("drop index X_ByName", prefix));
      assertEquals("ok", state("alter table X_Customer drop constraint X_NameGiven", prefix));
      assertEquals("ok", state("alter table X_Sale drop constraint X_SaleBuyer", prefix));
      assertEquals("ok", state("drop trigger X_TidyName on X_Customer", prefix));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unnamedConstraintsHavePostgresNames(boolean converts) {
    convertIf(converts);
    String names = "select conname from pg_constraint where conrelid = '%s'::regclass order by 1";
    for (String prefix : Recorder.PREFIXES) {
      assertEquals(
          "X_fine_pkey;X_fine_zoned_key".replace("X_", prefix),
          rows(names.formatted("X_fine"), prefix));
      assertEquals(
          "ok",
          state(
              "insert into X_sale values (1, 1) on conflict on constraint X_sale_pkey do nothing",
              prefix));
      assertEquals("ok", state("alter table X_fine drop constraint X_fine_zoned_key", prefix));
      assertEquals("ok", state("create table X_child(t int references X_touched)", prefix));
      assertEquals("ok", state("alter table X_touched rename to X_moved", prefix));
      assertEquals(prefix + "touched_pkey", rows(names.formatted("X_moved"), prefix));
      assertEquals("23503", state("insert into X_child values (9)", prefix));
    }
  }

  /// Release 0.5.0 finds the key that a foreign key references by its stored name.
  @Test
  void untilTheUpgradeIsFinishedForeignKeysNameStoredConstraints() {
    client.each(
        "create table child(t int references p_t, u int references j_touched)",
        "alter table p_customer add note text",
        "alter table j_touched rename to moved");
    Catalog catalog = store.catalog();
    assertTrue(
        catalog
            .table("p_customer")
            .orElseThrow()
            .primaryKey()
            .orElseThrow()
            .name()
            .startsWith("CONSTRAINT_"));
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      for (ForeignKey key : table.constraints(ForeignKey.class)) {
        assertTrue(
            catalog.table(key.parent()).orElseThrow().constraint(key.key()).isPresent(),
            key.name());
      }
    }
  }

  /// A converted database looks empty to release 0.5.0, whose application may then create its
  /// types.
  @Test
  void aTypeOfAnEarlierDriverDoesNotHideAConvertedOne() {
    convertIf(true);
    Catalog before = store.catalog();
    long number = before.numberLast() + 1;
    Catalog after =
        new Catalog(before.version() + 1, number, before.definitions())
            .with(new Definition.EnumType(number, "p_mood", List.of("other")))
            .withFormer(Set.of(number));
    store
        .kv()
        .withReservedKeys()
        .transact(
            (Transaction tx) -> {
              after.write(tx, before);
            });
    try (var other = new Client(store.kv())) {
      assertEquals(
          "type p_mood_" + number + "|renamed from p_mood",
          other.rows("check upgrade").replaceAll("(?s).*(type p_mood[^|]*\\|[^|]*).*", "$1"));
      assertEquals("sad;ok;happy", other.rows("select m from p_t order by m"));
      other.each("drop type p_mood_" + number, "insert into p_t(id, m) values (9, 'ok')");
    }
    assertEquals(List.of(), store.problems("p_t"));
  }

  @Test
  void aConvertedNameIsNotFoldedAgain() {
    convertIf(true);
    client.each("alter table j_customer rename to \"j_Customer\"");
    try (var other = new Client(store.kv())) {
      assertEquals("1", other.rows("select count(*) from \"j_Customer\""));
      assertEquals("42P01", other.state("select * from j_Customer"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"j_", "p_", "c_"})
  void anIndexOnLowerServesSearchesAndConflicts(String prefix) {
    for (String search :
        List.of(
            "1 lower(mail) = 'ada@mail.org'",
            "2 lower(mail) = 'iris@mail.org'",
            "3 lower(mail) = lower('ΟΔΟΣ')",
            "4 upper(mail) = 'STRAßE'",
            "5 lower(mail) in ('user5', 'User6')")) {
      String[] parts = search.split(" ", 2);
      assertEquals(parts[0], rows("select id from X_login where " + parts[1], prefix));
      assertTrue(client.cost().rowsScanned() <= 2, search);
    }
    assertEquals("", rows("select id from X_login where upper(mail) = 'STRASSE'", prefix));
    assertEquals(
        "1|1",
        rows(
            "insert into X_login values (99, 'ADA@mail.org', 0) on conflict (lower(mail)) do update set n = 1 returning id, n",
            prefix));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onUpdateSetsAColumnWhenOthersChange(boolean converts) {
    convertIf(converts);
    String update = "update j_touched set %s where id = %d returning changes, at > '2001-01-01'";
    assertEquals("1|t", client.rows(update.formatted("note = 'new'", 1)));
    assertEquals("0|f", client.rows(update.formatted("note = 'b'", 2)));
    assertEquals("0|t", client.rows(update.formatted("note = 'new', changes = changes", 3)));
  }

  @Test
  void timesKeepTheirNanoseconds() {
    client.each(
        "update j_fine set n = n + 10", "insert into j_fine(at, n) values ('2021-01-01', 3)");
    assertEquals(
        "2020-01-02 03:04:05.123456788|∅|∅|12;"
            + "2020-01-02 03:04:05.123456789|1969-12-31 23:59:59.000000001+00|03:04:05.00000001|11;"
            + "2021-01-01 00:00:00|∅|∅|3",
        client.rows("select * from j_fine order by at"));
    assertEquals(List.of(), store.problems("j_fine"));
    client.each("delete from j_fine");
    assertEquals(List.of(), store.stored(store.catalog(), "j_fine"));
  }

  @Test
  void aDumpOfUpgradedDefinitionsRestoresWithTheirResults() throws SQLException {
    for (String prefix : Recorder.PREFIXES) {
      assertEquals("ok", state("drop table X_odd, X_fine cascade", prefix));
    }
    try (var copy = new Local(100);
        Connection connection = copy.connect();
        var restored = new Client(copy.database())) {
      Local.each(connection, Dump.text(store.kv(), DatabaseId.DEFAULT));
      for (String query :
          List.of(
              "select * from j_names",
              "select * from p_v2 order by b",
              "update c_touched set note = 'new' returning changes")) {
        assertEquals(client.rows(query), restored.rows(query));
      }
      // With PostgreSQL's lower, the stored İris would be the same name.
      assertEquals("ok", restored.state("insert into p_login values (98, 'iris@mail.org')"));
      assertEquals("23505", restored.state("insert into p_login values (99, 'ADA@mail.org')"));
    }
  }

  private List<UpgradeReport.Finding> leftovers() {
    return UpgradeReport.of(store.catalog()).stream()
        .filter(one -> one.object().contains(" j_") && !one.finding().startsWith("renamed"))
        .toList();
  }

  @Test
  void whatCannotBeTranslatedIsNamedAndTheRowsStayReadable() {
    assertEquals(
        List.of(
            "constraint j_round of j_odd",
            "constraint j_sounds of j_odd",
            "index j_odd_sine",
            "view j_hashed"),
        leftovers().stream().map(UpgradeReport.Finding::object).sorted().toList());
    assertEquals("1|Ada", client.rows("select * from j_odd where sin(id) > 0"));
    assertEquals("0A000", client.state("select * from j_hashed"));
    assertEquals("0A000", client.state("insert into j_odd values (3, 'Bo')"));

    store.finishUpgrade();
    List<String[]> remedies =
        leftovers().stream()
            .filter(one -> one.remedy().contains("; "))
            .map(one -> one.remedy().split("; ", -1))
            .toList();
    client.each("alter table j_odd drop constraint j_sounds");
    remedies.forEach(remedy -> client.each(remedy[0]));
    remedies.forEach(remedy -> client.each(remedy[1]));
    client.each("create or replace view j_hashed as select id h from j_odd");
    assertEquals("ok", client.state("insert into j_odd values (3, 'Bo')"));
    assertEquals("23514", client.state("insert into j_odd values (2, 'Cy')"));
    assertEquals(List.of(), leftovers());
    assertEquals(List.of(), store.problems("j_odd"));
  }

  @Test
  void untilTheUpgradeIsFinishedAChangeKeepsFormat4OrIsRefused() {
    var wrong = new ArrayList<String>();
    for (String change :
        List.of(
            "0A000 create table n(id int default 1 + 1)",
            "0A000 create table n(id int default 1.5)",
            "0A000 create table n(id int check (id > 0))",
            "0A000 create table n(span interval)",
            "0A000 create table n(clock timetz)",
            "0A000 create table n(doc jsonb primary key)",
            "0A000 create table n(c p_code)",
            "0A000 create table n(a int, \"A\" int)",
            "0A000 create table \"P_T\"(a int)",
            "0A000 create view n as select 1",
            "0A000 create function n() returns int language sql as 'select 1'",
            "0A000 create domain n as int",
            "0A000 create index on p_t(lower(t))",
            "0A000 create index on p_t using gin ((array[n]))",
            "0A000 create extension citext",
            "0A000 create table n(id uuid default uuidv7())",
            "0A000 create index on p_t(n) include (p)",
            "0A000 create trigger n after insert on p_t for each row execute function p_tidy()",
            "0A000 create or replace view p_v0 as select id, t, m from p_t",
            "0A000 alter table p_t rename to n",
            "0A000 alter table p_t rename n to other",
            "0A000 alter table p_customer rename fullname to other",
            "0A000 alter table p_touched alter changes set default abs(5)",
            "0A000 alter table p_odd rename id to other",
            "ok create table plain(id bigint generated by default as identity primary key, name varchar(9) not null unique, m p_mood, at timestamptz, price numeric(8,2), t int references p_t)",
            "ok alter table plain rename to simple",
            "ok create unlogged table scratch(id int)",
            "ok insert into scratch values (2), (1)",
            "ok alter table scratch add primary key (id)",
            "ok create table above_scratch(id int references scratch)",
            "ok alter table p_t add added text[]",
            "ok create index on p_t(n, day)",
            "ok create index on j_customer(ticket)",
            "ok comment on table p_customer is 'text'",
            "ok alter type p_mood add value 'angry'",
            "ok create table filled(id serial, n numeric(4,1) default -1.5, b bool default true, t text default 'it''s', at timestamptz default now())",
            "ok alter table p_t add more int not null default 4",
            "ok alter table p_touched alter note set default 'none'",
            "ok alter sequence p_app.ids restart with 100",
            "ok reindex table p_customer",
            "ok create sequence numbers",
            "ok create schema more",
            "ok truncate p_t, simple",
            "ok truncate j_customer cascade",
            "ok drop view p_v1",
            "ok drop table simple")) {
      String[] parts = change.split(" ", 2);
      Catalog before = store.catalog();
      String state = client.state(parts[1]);
      if (!state.equals(parts[0]) || !(state.equals("ok") || store.catalog().equals(before))) {
        wrong.add(change + ": " + state);
      }
    }
    assertEquals(List.of(), wrong);
    assertEquals(
        "1|-1.5|t|it's|t",
        client.rows("insert into filled default values returning id, n, b, t, at = now()"));
    assertEquals(4, Collections.max(formatsOfTables()));
    for (TableDefinition table : store.catalog().all(TableDefinition.class)) {
      assertTrue(table.expressions().noneMatch(StoredSql::isCurrent), table.name());
    }
    assertEquals(
        "Ada|ADA",
        client.rows(
            "insert into j_customer values (1, ' Ada') returning fullname, j_shout(fullname)"));
  }

  private Set<Long> formatsOfTables() {
    return store.catalog().all(TableDefinition.class).stream()
        .map(table -> store.kv().get(StoredTable.keyOf(table)).orElseThrow())
        .map(value -> new TupleReader(value.unsafeBytes()).integer())
        .collect(Collectors.toSet());
  }

  /// An earlier driver notices a new definition only by its table's stamp.
  @Test
  void theFirstChangeAfterTheUpgradeConvertsAndStampsEveryDefinition() {
    store.finishUpgrade();
    client.each("insert into p_t(id) values (9)");
    assertFalse(formatsOfTables().contains(5L));
    client.each("create table n(id serial)");
    assertEquals(Set.of(5L), formatsOfTables());
    assertEquals(Set.of(), store.catalog().former());
    Catalog converted = store.catalog();
    for (TableDefinition table : converted.all(TableDefinition.class)) {
      assertEquals(
          Value.number(converted.version()),
          store.kv().get(table.keys().stamps().getFirst()).orElseThrow(),
          table.name());
    }
  }
}
