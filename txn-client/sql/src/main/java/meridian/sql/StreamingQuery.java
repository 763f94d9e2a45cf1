package meridian.sql;

import java.sql.SQLException;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.Snapshot;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.Engine;

/// Holds the session's streaming query, if any. The query reads a snapshot page by page, so its
/// result may be of any size.
final class StreamingQuery implements AutoCloseable {
  private final Database kv;
  private final Engine engine;
  private final CatalogCache known;
  private Optional<Reader> reader = Optional.empty();

  /// @param owner the cursor that consumes the rows
  /// @param then the snapshot that the query reads
  private record Reader(SqlSession.Cursor owner, Snapshot then) {}

  StreamingQuery(Database kv, Engine engine, CatalogCache known) {
    this.kv = kv;
    this.engine = engine;
    this.known = known;
  }

  /// Starts a query whose rows are fetched on demand until it is closed.
  ///
  /// @param held the snapshot of the open transaction, if there is one
  <T> T open(
      SqlSession.Cursor owner,
      Optional<String> asOf,
      Optional<Snapshot> held,
      SqlSession.Work<T> work)
      throws SQLException {
    try {
      Snapshot then =
          asOf.isPresent()
              ? kv.snapshotAt(AsOfTimeParser.parse(asOf.get(), kv.now(), engine.timeZone()))
              : held.map(one -> kv.snapshotAt(one.at())).orElseGet(this::present);
      reader = Optional.of(new Reader(owner, then));
      known.refresh(then.reads());
      engine.stream(then);
      return work.run();
    } catch (SQLException failed) {
      close();
      throw SqlErrorTranslator.store(failed).map(known::translated).orElse(failed);
    } catch (MeridianException failed) {
      close();
      throw known.translated(failed);
    }
  }

  /// Opens a snapshot with every acknowledged commit, whichever tables the query turns out to read.
  private Snapshot present() {
    return kv.snapshotAt(kv.afterAllCommits(SqlKeyLayout.keysOf(engine.databaseId())));
  }

  /// Detaches the cursor and closes the query, because another statement needs the engine.
  void displace() {
    try {
      reader.ifPresent(one -> one.owner().detach());
    } finally {
      close();
    }
  }

  /// Closes the query if it belongs to `owner`.
  void close(SqlSession.Cursor owner) {
    if (reader.filter(one -> one.owner().equals(owner)).isPresent()) {
      close();
    }
  }

  @Override
  public void close() {
    if (reader.isPresent()) {
      engine.end();
      reader.get().then().close();
      reader = Optional.empty();
    }
  }
}
