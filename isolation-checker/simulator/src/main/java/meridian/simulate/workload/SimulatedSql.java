package meridian.simulate.workload;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.simulate.cluster.ApplicationThread;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.coordination.SharedSequences;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.stats.Statistics;
import org.jspecify.annotations.Nullable;

/// A SQL session of a simulated application. It must be used on the application's thread.
public final class SimulatedSql {
  private static final long MEMORY_BYTES = 64 << 20;

  private final Session session;

  /// @param micros the only clock that the session reads
  public SimulatedSql(ApplicationThread thread, LongSupplier micros) {
    Database connection = Meridian.over(thread, Options.defaults());
    var _ = SharedSequences.of(connection, () -> 1_000 * micros.getAsLong());
    Statistics.analyzeWith(connection, Runnable::run);
    session =
        new Session(
            connection,
            new Session.Options(
                DatabaseId.DEFAULT,
                "meridian",
                "simulator",
                1,
                () -> Instant.EPOCH.plusNanos(1_000 * micros.getAsLong()),
                time -> {
                  long end = micros.getAsLong() + TimeUnit.MICROSECONDS.convert(time);
                  thread.beforeWaiting(() -> micros.getAsLong() >= end);
                },
                () -> new Memory(MEMORY_BYTES),
                Quota.UNLIMITED,
                _ -> {}));
  }

  public Session session() {
    return session;
  }

  /// Runs a statement, and returns its rows as texts. A NULL is `null`, as a text.
  public List<List<String>> execute(String sql) {
    try (Portal portal = session.execute(sql)) {
      StatementResult result = portal.result();
      var rows = new ArrayList<List<String>>();
      result
          .fields()
          .ifPresent(fields -> result.rows().forEach(row -> rows.add(texts(row, fields))));
      return rows;
    }
  }

  private List<String> texts(@Nullable Object[] row, List<Field> fields) {
    Context context = session.context();
    return IntStream.range(0, row.length)
        .mapToObj(
            i ->
                Optional.ofNullable(row[i])
                    .map(value -> fields.get(i).type().erased().format(value, context))
                    .orElse("null"))
        .toList();
  }
}
