package meridian.harness.torture;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.harness.workload.Findings;

/// A table that only a trigger writes. It counts the rows of other tables by the value of a column,
/// so a firing that is lost, repeated or left over from an aborted run shows as a wrong count.
final class SqlCensus {
  /// These are changed by transactions, by upserts and deletions, and all at once.
  private static final List<Map.Entry<String, String>> COUNTED =
      List.of(Map.entry("element", "k"), Map.entry("parent", "tag"), Map.entry("tally", "n"));

  private static final String FUNCTION =
      """
      create or replace function count_rows_$() returns trigger language plpgsql as '
      begin
        if tg_op <> ''INSERT'' then
          update census_$ set n = n - 1 where k = tg_argv[0] || (to_jsonb(old) ->> tg_argv[1]);
        end if;
        if tg_op <> ''DELETE'' then
          insert into census_$ as c values (tg_argv[0] || (to_jsonb(new) ->> tg_argv[1]), 1)
            on conflict (k) do update set n = c.n + 1;
        end if;
        return null;
      end'""";

  private static final String TRIGGER =
      "create or replace trigger census after insert or update or delete on TABLE_$ for each row execute function count_rows_$('TABLE ', 'COLUMN')";

  private SqlCensus() {}

  /// The statements that start the census, while the counted tables are empty.
  static Stream<String> schema() {
    return Stream.concat(
        Stream.of("create table if not exists census_$(k text primary key, n int)", FUNCTION),
        ofEachCounted(TRIGGER));
  }

  private static Stream<String> ofEachCounted(String sql) {
    return COUNTED.stream()
        .map(one -> sql.replace("TABLE", one.getKey()).replace("COLUMN", one.getValue()));
  }

  static void check(SqlStore store, Findings findings) {
    SqlTables.reportRows(
        store,
        "select k, sum(n) from (select k, n from census_$"
            + ofEachCounted(" union all select 'TABLE ' || COLUMN, -1 from TABLE_$")
                .collect(Collectors.joining())
            + ") counts group by k having sum(n) <> 0",
        findings,
        "the census",
        row -> "a trigger's count of %s is off by %s".formatted(row.getFirst(), row.getLast()));
  }
}
