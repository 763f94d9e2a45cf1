package meridian.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage.OfMetadata;
import meridian.txn.ClientMessage.ReadMetadata;
import meridian.txn.ClientMessage.RestoreMetadata;
import meridian.txn.ClientMessage.RestoreMetadata.Step;
import meridian.txn.MetadataRow;
import meridian.txn.PlacementRequest;
import meridian.txn.Session;

/// Provides a cluster's users, settings and procedures as rows, for backups. Nodes and shards are
/// never included. Every method throws [PermanentException] unless the caller is an administrator.
public final class Metadata {
  /// The target size of the rows in one request, far below the transaction size limit.
  private static final int REQUEST_BYTES = 512 * 1024;

  private final BlockingSession driver;
  private final Session session;
  private final long timeoutMicros;

  Metadata(BlockingSession driver, long timeoutMicros) {
    this.driver = driver;
    this.session = driver.query(own -> own);
    this.timeoutMicros = timeoutMicros;
  }

  /// Returns the latest rows in key order.
  public List<MetadataRow> read() {
    return read(Timestamp.ZERO);
  }

  /// Returns the rows as of a timestamp that the cluster still retains.
  public List<MetadataRow> read(Timestamp at) {
    var rows = new ArrayList<MetadataRow>();
    while (true) {
      Key from = rows.isEmpty() ? Key.EMPTY : rows.getLast().key().next();
      List<MetadataRow> page = ask(id -> new ReadMetadata(id, at, from));
      if (page.isEmpty()) {
        return rows;
      }
      rows.addAll(page);
    }
  }

  /// Throws an exception if the cluster would refuse to restore any of the rows. Makes no changes.
  public void check(List<MetadataRow> rows) {
    send(rows, Step.CHECK, Step.CHECK);
  }

  /// Restores rows returned by [#read()] on this or another cluster. The rows must be in their
  /// original order. A large restore uses several transactions; if it fails partway, call this
  /// method again. Restoring a cluster's first users enables authentication, including for this
  /// connection.
  ///
  /// @throws PermanentException if one of the rows already exists with a different value
  public void restore(List<MetadataRow> rows) {
    // Users come last, since they may lock this connection out.
    Map<Boolean, List<MetadataRow>> byIsUser =
        rows.stream()
            .collect(Collectors.partitioningBy(row -> row.kind().equals(MetadataRow.USERS)));
    send(byIsUser.getOrDefault(false, List.of()), Step.WRITE, Step.WRITE_LAST);
    send(byIsUser.getOrDefault(true, List.of()), Step.WRITE, Step.WRITE_LAST);
  }

  /// Internal: throws an exception if the cluster would refuse a placement. Makes no changes.
  public void check(PlacementRequest request) {
    check(List.of(request.toRow()));
  }

  /// Internal: requests a placement, and returns whether its replicas are in place. The coordinator
  /// waits a moment for that.
  public boolean place(PlacementRequest request) {
    return !ask(id -> new RestoreMetadata(id, Step.WRITE, List.of(request.toRow()))).isEmpty();
  }

  private void send(List<MetadataRow> rows, Step step, Step lastStep) {
    int start = 0;
    long bytes = 0;
    for (int end = 1; end <= rows.size(); end++) {
      MetadataRow row = rows.get(end - 1);
      bytes += row.key().size() + row.value().size();
      boolean isLast = end == rows.size();
      if (isLast || bytes >= REQUEST_BYTES) {
        List<MetadataRow> some = rows.subList(start, end);
        ask(id -> new RestoreMetadata(id, isLast ? lastStep : step, some));
        start = end;
        bytes = 0;
      }
    }
  }

  private List<MetadataRow> ask(LongFunction<OfMetadata> request) {
    return driver.await(
        request.apply(0).isChange(), done -> session.askMetadata(request, timeoutMicros, done));
  }
}
