package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.backup.BackupException;
import meridian.backup.BatchWriter;
import meridian.backup.ClusterRowScanner;
import meridian.backup.EtcdCopies;
import meridian.backup.KeyMapping;
import meridian.backup.PermanentRows;
import meridian.backup.ProgressReporter;
import meridian.backup.ReadThrottle;
import meridian.backup.RequestRetrier;
import meridian.backup.Row;
import meridian.backup.RowDiff;
import meridian.backup.RowDiff.Change;
import meridian.backup.RowIterator;
import meridian.backup.Ticker;
import meridian.backup.format.Backup;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.Entry;

/// Writes a backup into a cluster. The target range must be empty or hold part of the same backup,
/// which lets a run resume an interrupted one.
public final class RestoreRun {
  /// The parts of a restore that use threads or time, which the simulator replaces.
  ///
  /// @param reader scans a range with strictly serializable reads
  record Io(
      BiFunction<KeyRange, ProgressReporter, RowIterator> reader,
      BatchWriter writer,
      Ticker ticker) {
    static Io threaded(Database database) {
      return new Io(
          (keys, progress) ->
              new ClusterRowScanner(
                  database, keys, ReadOptions.STRICT, ReadThrottle.unlimited(), progress),
          new BatchWriter(database.withReservedKeys()),
          Ticker.SYSTEM);
    }
  }

  private final Database database;
  private final Io io;
  private final Backup backup;
  private final KeyMapping mapping;
  private final KeyRange target;
  private final PrintWriter err;
  private UnaryOperator<RowIterator> selection = UnaryOperator.identity();
  private Predicate<Key> isSkipped = _ -> false;

  public RestoreRun(Database database, Backup backup, KeyMapping mapping, PrintWriter err) {
    this(database, Io.threaded(database), backup, mapping, err);
  }

  RestoreRun(Database database, Io io, Backup backup, KeyMapping mapping, PrintWriter err) {
    this.database = database;
    this.io = io;
    this.backup = backup;
    this.mapping = mapping;
    this.err = err;
    this.target = mapping.apply(backup.keys());
  }

  /// Makes this run restore the backup's [PermanentRows].
  public void dropExpiry() {
    selection = rows -> new PermanentRows(rows, backup.timestamp());
  }

  /// Makes this run neither write nor compare some keys of the target.
  public void skip(Predicate<Key> keys) {
    isSkipped = keys;
  }

  /// @return how many rows were written
  public long run() throws IOException {
    return runWith(io.writer());
  }

  /// Throws if the target has other data than the backup's. Writes nothing.
  public void check() throws IOException {
    refuseLongKeys();
    var _ = EtcdRestore.of(database, backup, mapping, true);
    if (!isTargetEmpty()) {
      refuseOtherData();
    }
  }

  /// Like [#run], for a target that has passed [#check].
  ///
  /// @param ifEmpty runs before the first write, if the target has no rows
  public long runChecked(Runnable ifEmpty) throws IOException {
    return write(io.writer(), RestoreRun::refuseOther, false, ifEmpty);
  }

  /// Like [#run], with the given writer.
  long runWith(BatchWriter writer) throws IOException {
    return write(writer, RestoreRun::refuseOther, true, () -> {});
  }

  /// Like [#run], but safe while other clients write to the target. In place, the target may have
  /// other data.
  public long runBesideWriters() throws IOException {
    if (target.overlaps(KeyRange.prefix(SqlKeyLayout.root()))) {
      // A table would be writable before its indexes have arrived.
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "the prefix %s overlaps the keys of SQL, which begin with sql: use --table, a longer prefix, --as, or a full restore"
              .formatted(mapping.to()));
    }
    var _ = EtcdRestore.of(database, backup, mapping, false);
    boolean merges = mapping.from().equals(mapping.to());
    var differing = new LongAdder();
    var overtaken = new LongAdder();
    long sent =
        write(
            BatchWriter.ofAbsentKeys(database.withReservedKeys(), overtaken),
            merges ? _ -> differing.increment() : RestoreRun::refuseOther,
            !merges,
            () -> {});
    long kept = differing.sum() + overtaken.sum();
    if (kept > 0 && !merges) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "other clients wrote %d keys under %s during the restore: choose an unused prefix with --as"
              .formatted(kept, mapping.to()));
    } else if (kept > 0) {
      err.printf(
          Locale.ROOT,
          "warning: %,d keys were written since that time, and keep their values: use --as to see the earlier state%n",
          kept);
      err.flush();
    }
    return sent - overtaken.sum();
  }

  /// @param onOtherData receives each key of the target that differs from the backup
  /// @param comparesFirst whether to refuse such keys before writing anything
  private long write(
      BatchWriter writer, Consumer<Change> onOtherData, boolean comparesFirst, Runnable ifEmpty)
      throws IOException {
    refuseLongKeys();
    Optional<EtcdRestore> etcd = EtcdRestore.of(database, backup, mapping, true);
    Timestamp lastEtcdWrite = etcd.map(EtcdRestore::awaitLastWrite).orElse(Timestamp.ZERO);
    // Witnesses are keys that are reread at the end, to detect that the cluster was replaced during
    // the restore. They are the first non-expiring key found in the target, and the first one
    // written.
    List<Key> witnesses = new ArrayList<>();
    boolean isEmpty = isTargetEmpty();
    if (!isEmpty) {
      firstPermanentKey().ifPresent(witnesses::add);
      if (comparesFirst) {
        refuseOtherData();
      }
    }
    int found = witnesses.size();
    var progress = new ProgressReporter(err, "written");

    var written = new LongAdder();
    Consumer<Row> put =
        row -> {
          writer.putDistinct(row);
          if (witnesses.size() == found && row.deadline().isEmpty()) {
            // This row is a witness, so commit it before sending later rows. Otherwise those
            // could go to the original cluster while a retry writes the witness to a replacement
            // cluster. The final check would then pass although those rows are missing.
            writer.finish();
            witnesses.add(row.key());
          }
          progress.add(1, row.size());
          written.increment();
        };
    if (isEmpty) {
      ifEmpty.run();
    }
    etcd.ifPresent(restore -> restore.close(lastEtcdWrite));
    if (isEmpty) {
      putAll(writer, put);
    } else {
      putMissing(put, onOtherData);
    }
    writer.finish();
    confirmCluster(witnesses);
    if (etcd.isPresent()) {
      etcd.get().open();
    }
    return written.sum();
  }

  private boolean isTargetEmpty() {
    Optional<Entry> first = database.scanInPieces(target).limit(1).stream().findAny();
    // A gateway that serves the etcd API writes a few rows even into an empty cluster.
    return first.isEmpty()
        || (EtcdCopies.isBookkeeping(first.get().key())
            && database.scanInPieces(target).stream()
                .map(Entry::key)
                .allMatch(EtcdCopies::isBookkeeping));
  }

  private RowIterator targetRows(ProgressReporter progress) {
    return io.reader()
        .apply(target, progress)
        .without(EtcdCopies::isBookkeeping)
        .without(isSkipped);
  }

  private RowIterator selected(RowIterator rows) {
    return selection
        .apply(rows)
        .without(EtcdCopies::isBookkeeping)
        .without(key -> key.startsWith(mapping.from()) && isSkipped.test(mapping.apply(key)));
  }

  private void putAll(BatchWriter writer, Consumer<Row> put) throws IOException {
    try (var lanes = new RestoreLanes(backup, this::selected, mapping)) {
      for (var row = lanes.next(); row.isPresent(); row = lanes.next()) {
        put.accept(row.get());
        if (writer.isBetweenBatches()) {
          lanes.rotate();
        }
      }
    }
  }

  private void putMissing(Consumer<Row> put, Consumer<Change> onOtherData) throws IOException {
    try (RowDiff changes = changes(ProgressReporter.silent())) {
      for (var change = changes.next(); change.isPresent(); change = changes.next()) {
        if (change.get().before().isPresent()) {
          onOtherData.accept(change.get());
        } else {
          put.accept(change.get().after().orElseThrow());
        }
      }
    }
  }

  private Optional<Key> firstPermanentKey() throws IOException {
    try (RowIterator rows = targetRows(ProgressReporter.silent())) {
      Optional<Row> row = rows.next();
      while (row.flatMap(Row::deadline).isPresent()) {
        row = rows.next();
      }
      return row.map(Row::key);
    }
  }

  /// Checks that the witnesses, which are keys found or written at the start of the restore, still
  /// exist. The client reconnects to whichever cluster answers at its addresses. If the cluster was
  /// replaced midway, the restore would otherwise report success although the rows written before
  /// the replacement are missing (rule N20).
  private void confirmCluster(List<Key> witnesses) {
    for (Key key : witnesses) {
      if (new RequestRetrier(io.ticker()).retry(() -> database.get(key)).isEmpty()) {
        throw new BackupException(
            ExitCode.GONE,
            ("the restored key %s is gone, so the cluster was replaced, a shard was rebuilt, or"
                    + " another client has deleted it: run the same command again")
                .formatted(key));
      }
    }
  }

  private void refuseLongKeys() {
    int longest = mapping.to().size() - mapping.from().size() + backup.longestKey();
    if (longest > Limits.KEY_BYTES_MAX) {
      throw new BackupException(
          ExitCode.USAGE,
          "with that prefix a key would have %d bytes, the limit is %d: use a shorter prefix"
              .formatted(longest, Limits.KEY_BYTES_MAX));
    }
  }

  private void refuseOtherData() throws IOException {
    try (RowDiff changes = changes(new ProgressReporter(err, "compared"))) {
      for (var change = changes.next(); change.isPresent(); change = changes.next()) {
        refuseOther(change.get());
      }
    }
  }

  private static void refuseOther(Change change) {
    if (change.before().isPresent()) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          ("the cluster has other data there, such as the key %s: restore into an empty"
                  + " cluster, or --under an unused prefix, or only one --table")
              .formatted(change.key()));
    }
  }

  /// Returns the differences between the cluster and the backup.
  private RowDiff changes(ProgressReporter progress) throws IOException {
    return new RowDiff(targetRows(progress), mapping.apply(selected(backup.rows(mapping.from()))));
  }
}
