package meridian.sql.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import meridian.client.Database;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.session.CopyOut;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Quota;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.table.Cost;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.SqlError;

/// A session of the engine, with results as texts.
public final class Client implements AutoCloseable {
  public final Session session;
  final List<String> notices = new ArrayList<>();

  /// What the next COPY FROM reads, or what the last COPY TO has written.
  public byte[] copyData = {};

  /// What the last statement has read.
  Cost cost = new Cost();

  public Client(Database kv) {
    this(kv, "test");
  }

  Client(Database kv, String user) {
    session =
        new Session(
            kv,
            new Session.Options(
                DatabaseId.DEFAULT,
                "meridian",
                user,
                0,
                InstantSource.system(),
                Thread::sleep,
                () -> new Memory(256 << 20),
                Quota.UNLIMITED,
                notice -> notices.add(notice.message().getMessage())));
  }

  Outcome outcome(String sql) {
    try (Portal portal = session.execute(sql)) {
      cost = portal.cost();
      if (portal.copyOut().isPresent()) {
        return copyOut(portal.copyOut().get(), portal.result());
      }
      if (portal.copyIn().isPresent()) {
        session.write(portal.copyIn().get(), copyData);
        session.finish(portal.copyIn().get());
      }
      return outcome(portal.result());
    } catch (SqlError refused) {
      return Outcome.error(refused.state(), refused.getMessage());
    }
  }

  Outcome outcome(StatementResult result) {
    if (result.fields().isEmpty()) {
      return Outcome.ofCount(result.count());
    }
    List<Field> fields = result.fields().get();
    Context context = session.context();
    var rows = new ArrayList<String>();
    result
        .rows()
        .forEach(
            row ->
                rows.add(
                    Outcome.row(
                        IntStream.range(0, row.length)
                            .mapToObj(
                                i ->
                                    row[i] == null
                                        ? null
                                        : fields.get(i).type().erased().format(row[i], context)))));
    return Outcome.of(fields.stream().map(Outcome::column), rows);
  }

  /// Runs statements that must succeed.
  public void each(String... statements) {
    for (String sql : statements) {
      var _ = rows(sql);
    }
  }

  /// Returns the rows of a statement that must succeed, separated by semicolons.
  public String rows(String sql) {
    Outcome outcome = outcome(sql);
    assertFalse(outcome.isError(), () -> sql + ": " + outcome);
    return String.join(";", outcome.rows());
  }

  /// What the last statement has read.
  public Cost cost() {
    return cost;
  }

  /// Returns the SQLSTATE with which a statement fails, or "ok".
  public String state(String sql) {
    Outcome outcome = outcome(sql);
    return outcome.isError() ? outcome.header().substring("ERROR ".length()) : "ok";
  }

  private Outcome copyOut(CopyOut copy, StatementResult result) {
    var out = new ByteArrayOutputStream();
    var rows = new ArrayList<byte[]>();
    out.writeBytes(copy.names());
    result.rows().forEach(row -> rows.add(copy.row(row, session.context())));
    rows.forEach(out::writeBytes);
    out.writeBytes(copy.end());
    copyData = out.toByteArray();
    return Outcome.ofCount(rows.size());
  }

  @Override
  public void close() {
    session.close();
  }
}
