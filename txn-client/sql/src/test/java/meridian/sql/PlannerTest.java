package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.engine.Client;
import meridian.sql.engine.table.Cost;
import meridian.sql.stats.Statistics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Counts the rounds of reads of indexed queries. A scan of `sale` takes 31, and one of `buyer` 11.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PlannerTest {
  private final Local local = new Local(1_000);
  private Client c = new Client(local.database());

  @BeforeAll
  void fill() {
    Statistics.analyzeWith(local.database(), _ -> {}); // Only ANALYZE gathers statistics.
    c.each(
        "create table buyer(id int primary key, parent int, name text)",
        "create table sale(id int primary key, buyer int, state int, total int)",
        "create index by_state on sale(state)",
        "create index by_buyer on sale(buyer)",
        "insert into buyer select x, x / 2, 'b' || x from generate_series(1, 10000) x");
    for (int i = 0; i < 30_000; i += 5_000) {
      c.each(
          "insert into sale select x, 1 + mod(x, 10000), mod(x, 2), 1 from generate_series(%d, %d) x"
              .formatted(i + 1, i + 5_000));
    }
  }

  @AfterAll
  void close() {
    c.close();
    local.close();
  }

  private Cost check(String result, int roundsMax, String query) {
    String plan = c.rows("explain " + query);
    assertEquals(result, c.rows(query), query);
    Cost cost = c.cost();
    assertTrue(cost.rounds() > 0 && cost.rounds() <= roundsMax, cost.rounds() + " rounds: " + plan);
    return cost;
  }

  private void checkThatExplainShowsTheUnionOfAGroupedQuery() {
    String query = "select state, count(*) from sale where buyer = 8 or id = 1 group by state";
    check("1|4", 3, query);
    String plan = c.rows("explain " + query);
    assertTrue(plan.contains("Append"), plan);
  }

  private void checkIndexedQueries() {
    check("3", 2, "select sum(total) from sale where state = 1 and buyer = 8");
    check(
        "300",
        5,
        "select sum(s.total) from buyer b join sale s on s.buyer = b.id where b.id <= 100");
    check(
        "3",
        13,
        "select sum(s.total) from sale s join buyer b on s.buyer = b.id where b.name = 'b8'");
    check(
        "500",
        5,
        "select count(p.id) from sale s join buyer b on b.id = s.buyer join buyer p on p.id = b.parent where s.id <= 500");
    check("4", 3, "select sum(total) from sale where id = 5 or buyer = 8");
  }

  /// It runs first, because the other tests need its ANALYZE.
  @Test
  @Order(1)
  void indexedQueriesReadNoWholeTableWithOrWithoutAnalyze() {
    checkIndexedQueries();
    c.each("analyze verbose sale(state), buyer");
    checkIndexedQueries();
    c.close();
    c = new Client(local.database().newSession()); // has only the stored statistics
    check("0", 1, "select count(*) from sale where state = 7 and id > 5");
    check("1;2", 4, "select s.id from buyer b join sale s on s.buyer = b.id order by s.id limit 2");
    checkThatExplainShowsTheUnionOfAGroupedQuery();
    assertEquals("42P01", c.state("analyze missing"));
  }

  @Test
  void aKeysetQueryFetchesLittleMoreThanItsLimit() {
    for (String rest :
        List.of(
            "id > 500 order by id",
            "(buyer, id) > (9000, 0) order by buyer nulls last, id",
            "state = 1 order by id desc")) {
      assertEquals(
          10,
          check(
                  "10",
                  2,
                  "select count(*) from (select * from sale where " + rest + " limit 10) page")
              .rowsScanned(),
          rest);
    }
  }

  @Test
  void commonQueriesReadLittleMoreThanTheyReturn() {
    c.each(
        "create table job(id int primary key, queue int, due int, done boolean, name text)",
        "create index on job(due) where not done",
        "create index finished on job(queue, id) where done",
        "create index on job(lower(name))",
        "create index named on job(queue, name)",
        "insert into job select x, mod(x, 2), 9000 - x, x < 2000, case when x < 1000 then 'N' || x end from generate_series(1, 4000) x",
        "analyze job");
    checkRows("4000", 3, "select id from job where not done order by due nulls last limit 1");
    c.each("create index on job(name)", "create index on job(id) where due < 5003");
    checkRows(
        "3998", 3, "select id from job where due < 5003 order by name nulls last, id limit 1");
    checkRows("1;3", 4, "select id from job where done and queue = 1 order by id limit 2");
    checkRows("n1;n10", 4, "select lower(name) from job order by lower(name) nulls last limit 2");
    checkRows("N1", 3, "select name from job where queue = 1 order by name nulls last limit 1");
    checkRows("10000;10000", 4, "select buyer from sale order by buyer desc nulls first limit 2");
    checkRows(
        "11", 11, "select count(*) from sale where id between 1 and 5 or id between 50 and 55");
    checkRows("5", 7, "select count(*) from job where id < 3 or id > 3997");
  }

  private void checkRows(String result, int rowsMax, String query) {
    long scanned = check(result, 4, query).rowsScanned();
    assertTrue(scanned <= rowsMax, scanned + " rows: " + c.rows("explain " + query));
  }

  @Test
  void rangesBetweenParametersUseTheirIndex() {
    String ranges =
        IntStream.range(0, 20)
            .mapToObj(i -> "id between $%d and $%d".formatted(2 * i + 1, 2 * i + 2))
            .collect(Collectors.joining(" or "));
    c.each("prepare counted as select count(*) from sale where " + ranges);
    assertEquals(
        "40",
        c.rows(
            IntStream.rangeClosed(1, 20)
                .mapToObj(i -> 1_000 * i + ", " + (1_000 * i + 1))
                .collect(Collectors.joining(", ", "execute counted(", ")"))));
    assertEquals(1, c.cost().rounds());
  }

  @Test
  void extremesComeFromTheEndsOfIndexes() {
    checkRows("1|30000", 2, "select min(id), max(id) from sale");
    checkRows("10000", 1, "select max(buyer) from sale");
    checkRows("20007", 1, "select max(id) from sale where buyer = 8");
  }

  /// UTF-16, and so an index, has U+FB01 after the emoji.
  @Test
  void anIndexKeepsTheOrderOfCodePoints() {
    c.each(
        "create table word(w text primary key)",
        "insert into word values ('a'), ('a😀'), ('aﬁ'), ('b'), ('😀'), ('ﬁ')");
    assertEquals("a;aﬁ;a😀;b;ﬁ;😀", c.rows("select w from word order by w"));
    assertEquals("😀;ﬁ;b;a😀", c.rows("select w from word order by w desc limit 4"));
    assertEquals("a😀;b;ﬁ", c.rows("select w from word where w > 'aﬁ' and w < '😀' order by w"));
    assertEquals("😀", c.rows("select max(w) from word"));
  }

  @Test
  void aPageOfAJoinReadsOnlyItsRows() {
    checkRows(
        "30000|b1;29999|b10000",
        4,
        "select s.id, b.name from sale s join buyer b on b.id = s.buyer order by s.id desc limit 2");
    checkRows(
        "29999|b10000;19999|b10000",
        4,
        "select s.id, b.name from sale s join buyer b on b.id = s.buyer order by s.buyer desc, s.id desc limit 2");
  }

  @Test
  void aConditionOnAColumnThatTheGroupsKeyDeterminesReachesItsIndex() {
    c.each(
        "create view totals as select s.id, s.buyer, count(b.id) n from sale s left join buyer b on b.id = s.state group by s.id");
    checkRows("3", 6, "select sum(n) from totals where buyer = 8");
  }

  @Test
  void anEqualityThatAllAlternativesShareJoinsTheTables() {
    check(
        "6",
        45, // One scan of each table.
        "select count(*) from sale s, buyer b where (s.buyer = b.id and b.name = 'b8')"
            + " or (b.id = s.buyer and b.name = 'b9' and s.total = 1)"
            + " or (s.buyer = b.id and b.name = 'b7' and b.parent = 0)");
  }

  @Test
  void indexesDoNotChangeResults() {
    c.each(
        "create table plain as select x id, nullif(mod(x, 4), 0) a, nullif(mod(x * x, 7), 0) b from generate_series(1, 60) x",
        "create table keyed(id int primary key, a int, b int)",
        "create index on keyed(a, b)",
        "create index on keyed(b)",
        "create index on keyed((a + b))",
        "create index on keyed(b, a) where a > 1",
        "create index on keyed((id % 3), b)",
        "insert into keyed select * from plain");
    var random = new Random(1);
    List<String> conditions =
        List.of(
            "a = 1",
            "a is null",
            "a > 1",
            "b < 4",
            "b = 2",
            "b is null",
            "a in (1, 3)",
            "b in (1, 4)",
            "id = 9",
            "id between 20 and 24",
            "b between 2 and 3",
            "id % 3 = 1",
            "a + b > 3",
            "(a, b) >= (2, 2)",
            "a = 2 and b = 4");
    List<String> keys =
        List.of(
            "",
            "a, ",
            "a desc, ",
            "b, ",
            "b desc, ",
            "b nulls last, ",
            "b desc nulls first, ",
            "a nulls last, b, ",
            "a + b, ",
            "a + b nulls last, ",
            "a + b desc nulls first, ",
            "a, b, ",
            "a desc, b desc nulls first, ",
            "a, b desc, ");
    Function<List<String>, String> any = all -> all.get(random.nextInt(all.size()));
    for (int i = 0; i < 1_000; i++) {
      String rest =
          " where %s %s order by %s id %s limit 4 offset %d"
              .formatted(
                  i % 7 == 0 ? "true" : any.apply(conditions),
                  i % 3 == 0 ? "" : any.apply(List.of("and ", "or ")) + any.apply(conditions),
                  any.apply(keys),
                  any.apply(List.of("asc", "desc")),
                  random.nextInt(3));
      assertEquals(
          c.rows("select * from plain" + rest), c.rows("select * from keyed" + rest), rest);
    }
    for (String table : List.of("plain", "keyed")) {
      c.each("update " + table + " set a = a + 1 where a = 1 or b = 2");
    }
    assertEquals("", c.rows("select * from plain except select * from keyed"));
  }

  @Test
  void aLargeUnionOfIndexesReturnsEachRowOnce() {
    check("30000", 31, "select count(*) from sale where buyer = 8 or state in (0, 1)");
    c.each(
        "create table grown(id int primary key, a int)",
        "create index on grown(a)",
        "analyze grown",
        "insert into grown select x, 1 from generate_series(1, 5500) x");
    assertEquals(
        "5500|5500",
        c.rows("select count(*), count(distinct id) from grown where id = 7 or a = 1"));
  }

  @Test
  void aLargeJoinStartsAtItsSelectiveTable() {
    String joins =
        IntStream.range(1, 30)
            .mapToObj(i -> " join buyer b%d on b%1$d.id = b%d.id".formatted(i, i - 1))
            .collect(Collectors.joining());
    check("b7", 1, "select b0.name from buyer b0" + joins + " where b17.id = 7");
  }
}
