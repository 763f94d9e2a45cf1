package meridian.sql;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import meridian.fuzz.Fuzzer;
import meridian.fuzz.Fuzzer.Target;
import meridian.model.Value;
import meridian.sql.dialect.Dialect;
import org.junit.jupiter.api.Test;

/// Damaged statements, as far as they are read before H2 gets them.
class DialectFuzzTest {
  private static final List<String> STATEMENTS =
      List.of(
          "insert into t(id, n) values (1, 2), (?, ?) on conflict (id) do update set n = excluded.n where t.n < 3 returning *",
          "insert into t select * from u on conflict do nothing",
          "update \"t\" set n = length('it''s') /* why */ returning id -- end",
          "delete from t where n = $$1$$ returning n",
          "select a.n from t a join t b on a.id = b.n as of system time '-5s' where a.n > 1");

  private final Dialect dialect =
      new Dialect(
          "public",
          table ->
              List.of(new Dialect.Column("id", "INTEGER"), new Dialect.Column("n", "INTEGER")));

  @Test
  void damagedInputIsReadOrRefused() {
    Fuzzer.run(chance -> STATEMENTS.stream().map(this::target).toList());
  }

  private Target target(String sql) {
    return new Target(
        "statement",
        Value.utf8(sql),
        bytes -> dialect.translate(new String(bytes, StandardCharsets.UTF_8)),
        SQLException.class);
  }

  @Test
  void noValueIsDroppedWithoutAWord() {
    assertThrows(
        SQLException.class,
        () -> dialect.translate("insert into t(id) values (1), 2 on conflict (id) do nothing"));
  }
}
