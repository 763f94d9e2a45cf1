package meridian.shell.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.jdbc.MeridianDriver;
import meridian.sql.syntax.Token;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// `.dump` to a file and `.read` of it give the same database, for random schemas and values.
/// `-Ddump.seeds=N` tries more of them.
@Tag("slow")
class DumpPropertyTest {
  private static final List<String> PIECES =
      List.of(
          "\r",
          "\n",
          "\r\n",
          "\t",
          "'",
          "\"",
          "\\",
          ";",
          "--",
          "/*",
          "$$",
          " ",
          "é",
          "😀",
          "\uFEFF",
          "\u2028",
          "\n.quit\n",
          "\\x00",
          "\"main\".",
          "?",
          "{d}",
          "`",
          "a");

  private static final List<String> NAMES =
      List.of("a", "select", "Two words", "it's", "q\"q", "é;", "value", "x\ry", "main", "--");

  private record Type(String sql, boolean isOrdered, Function<Random, Object> value) {}

  private static final List<Type> TYPES =
      List.of(
          new Type("varchar", true, DumpPropertyTest::text),
          new Type("char(40)", true, DumpPropertyTest::text),
          new Type("bigint", true, r -> pick(r, List.of(Long.MIN_VALUE, r.nextLong(), 0L))),
          new Type("numeric(30, 9)", true, r -> BigDecimal.valueOf(r.nextLong(), 9)),
          new Type("numeric", false, r -> pick(r, List.of("NaN", "-Infinity", "1E+400", "-0.5"))),
          new Type("real", true, r -> Float.intBitsToFloat(r.nextInt())),
          new Type(
              "double precision",
              true,
              r ->
                  pick(
                      r,
                      List.of(
                          Double.longBitsToDouble(r.nextLong()),
                          Double.NaN,
                          Double.MIN_VALUE,
                          Double.NEGATIVE_INFINITY))),
          new Type("boolean", true, Random::nextBoolean),
          new Type("bytea", true, r -> text(r).getBytes(StandardCharsets.UTF_16LE)),
          new Type("uuid", true, r -> new UUID(r.nextLong(), r.nextLong())),
          new Type("date", true, r -> LocalDate.ofEpochDay(r.nextInt(-900_000, 4_000_000))),
          new Type("time", true, r -> LocalTime.ofNanoOfDay(r.nextLong(86_400_000_000_000L))),
          new Type("timestamp", true, r -> time(r).toLocalDateTime()),
          new Type("timestamptz", true, DumpPropertyTest::time),
          new Type("interval", true, r -> r.nextInt(-99, 99) + " months " + r.nextInt() + " ms"),
          new Type("text[]", false, r -> new String[] {text(r), "NULL", ""}),
          new Type("json", false, _ -> "{\"é'\" :\r\n[1.50,\"\\r\\\\\"]}"),
          new Type("jsonb", false, _ -> "{\"é'\":[1.50,\"\\r\\\\\"]}"));

  @TempDir private Path folder;

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("dump.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aLoadedDumpHasTheSameDefinitionsAndRows(int seed) throws Exception {
    Path file = folder.resolve("dump.sql");
    try (var first = new TestShell(false);
        var second = new TestShell(false);
        Connection connection = MeridianDriver.connect(first.database())) {
      List<String> relations = fill(connection, new Random(seed));
      first.run(".output " + file + "\n.dump\n.output");
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      // With such small steps the tables count as large, so their indexes and foreign keys are
      // added in steps.
      second.shell().session().steps().setRows(5);
      second.run(".read " + file + "\n.check");
      for (String name : relations) {
        assertEquals(rows(first, name), rows(second, name), name);
      }
      assertEquals(Files.readString(file), second.run(".dump"));
    }
  }

  @Test
  void aScriptKeepsTheLineBreaksWithinItsLiterals() throws Exception {
    try (var sql = new TestShell(false)) {
      assertEquals("s\n\"a\r\nb\rc\"\n", sql.run("-- old Mac\rselect\r\n'a\r\nb\rc' s;\r\n"));
    }
  }

  /// @return the quoted names of the tables and views
  private static List<String> fill(Connection c, Random random) throws SQLException {
    var relations = new ArrayList<String>();
    try (Statement s = c.createStatement()) {
      s.execute("create view early as select 1 as id");
      s.execute("create sequence numbers start with 5 increment by -2 minvalue -99 maxvalue 9");
      for (int i = 0; i < 3; i++) {
        String table = Token.quoted(pick(random, NAMES) + i);
        relations.add(table);
        var types = new ArrayList<Type>();
        var columns = new StringBuilder();
        for (String name : NAMES.subList(0, random.nextInt(2, NAMES.size() + 1))) {
          types.add(pick(random, TYPES));
          columns.append(", ").append(Token.quoted(name)).append(' ').append(types.getLast().sql());
        }
        s.execute(
            "create table %s(id int not null %s, parent int, note text default %s%s)"
                .formatted(
                    table,
                    pick(random, List.of("primary key", "unique", "unique nulls not distinct")),
                    Token.literal(text(random)),
                    columns));
        insert(c, table, types, random);
        s.execute("comment on table " + table + " is " + Token.literal(text(random)));
        if (types.getFirst().isOrdered()) {
          s.execute("create index i%d on %s(a desc, parent)".formatted(i, table));
        }
      }
      for (String table : relations) { // references may form cycles
        s.execute(
            "alter table %s add foreign key(parent) references %s(id) on delete %s"
                .formatted(
                    table, pick(random, relations), pick(random, List.of("cascade", "set null"))));
      }
      s.execute(
          "create view late as select id, %s as s from %s"
              .formatted(Token.literal("\"main\"." + text(random)), relations.getFirst()));
      s.execute("create or replace view early as select id from late");
    }
    relations.addAll(List.of("early", "late"));
    return relations;
  }

  private static void insert(Connection c, String table, List<Type> types, Random random)
      throws SQLException {
    String sql =
        "insert into %s values (?, ?, default%s)".formatted(table, ", ?".repeat(types.size()));
    try (PreparedStatement insert = c.prepareStatement(sql)) {
      for (int id = 0; id < 12; id++) {
        insert.setInt(1, id);
        insert.setInt(2, random.nextInt(12));
        for (int i = 0; i < types.size(); i++) {
          insert.setObject(
              i + 3, random.nextInt(6) == 0 ? null : types.get(i).value().apply(random));
        }
        insert.executeUpdate();
      }
    }
  }

  private static String rows(TestShell sql, String relation) throws IOException {
    return sql.run("select * from " + relation + " order by id");
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String text(Random random) {
    return IntStream.range(0, random.nextInt(5))
        .mapToObj(any -> pick(random, PIECES))
        .collect(Collectors.joining());
  }

  private static OffsetDateTime time(Random random) {
    return Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000_000))
        .atOffset(ZoneOffset.ofTotalSeconds(900 * random.nextInt(-40, 40)));
  }
}
