package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.ClusterRowScanner;
import meridian.backup.ParallelWorkers;
import meridian.backup.ProgressReporter;
import meridian.backup.ReadThrottle;
import meridian.backup.RequestRetrier;
import meridian.backup.Row;
import meridian.backup.RowDiff;
import meridian.backup.RowDiff.Change;
import meridian.backup.RowIterator;
import meridian.backup.Ticker;
import meridian.backup.TimestampText;
import meridian.backup.format.Backup;
import meridian.backup.format.CompressionCodec;
import meridian.backup.format.DataFileNameAllocator;
import meridian.backup.format.DataFileWriter;
import meridian.backup.format.Manifest;
import meridian.backup.format.Manifest.Base;
import meridian.backup.format.Manifest.Head;
import meridian.backup.format.Manifest.Witness;
import meridian.backup.format.ManifestFile;
import meridian.backup.format.MetadataFile;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Writes a snapshot of a cluster to a folder, in full or as the changes since another backup. It
/// resumes an interrupted run while the cluster still retains the snapshot.
public final class BackupRun {
  /// The throughput and compression settings.
  ///
  /// @param bytesPerSecond the maximum read rate, or 0 for no limit
  /// @param givesWay whether to slow down while the cluster is busy
  /// @param codec the codec of a new backup; a resumed one keeps its own
  /// @param compression the level, 0 to 9
  /// @param partBytes the uncompressed size at which a file ends
  /// @param threads the maximum number of files written concurrently
  public record WriteSettings(
      long bytesPerSecond,
      boolean givesWay,
      CompressionCodec codec,
      int compression,
      long partBytes,
      int threads) {}

  private final Database database;
  private final BackupLocation folder;
  private final Optional<Backup> base;
  private final KeyRange keys;
  private final WriteSettings effort;
  private final Ticker ticker;
  private final PrintWriter err;

  /// @param keys the range to back up
  /// @param base the base of an incremental backup
  public BackupRun(
      Database database,
      BackupLocation folder,
      KeyRange keys,
      Optional<Backup> base,
      WriteSettings effort,
      PrintWriter err) {
    this(database, folder, keys, base, effort, Ticker.SYSTEM, err);
  }

  /// @param ticker waits until the timestamp of the snapshot has passed
  public BackupRun(
      Database database,
      BackupLocation folder,
      KeyRange keys,
      Optional<Backup> base,
      WriteSettings effort,
      Ticker ticker,
      PrintWriter err) {
    this.ticker = ticker;
    this.database = database;
    this.folder = folder;
    this.keys = keys;
    this.base = base;
    this.effort = effort;
    this.err = err;
  }

  /// @param wantsMetadata whether a new backup includes users, settings and procedures
  /// @return the manifest of the finished backup
  public Manifest run(boolean wantsMetadata) throws IOException {
    return run(wantsMetadata, _ -> {});
  }

  /// Runs when all keys are copied, while the snapshot is still pinned and the backup unfinished.
  public interface LastStep {
    void run(Timestamp snapshot) throws IOException;
  }

  public Manifest run(boolean wantsMetadata, LastStep lastStep) throws IOException {
    Optional<Base> link = link();
    try (ManifestFile file = ManifestFile.open(folder)) {
      Optional<Manifest> before = file.begun();
      before.ifPresent(this::refuseAnother);
      Optional<Timestamp> resumed = before.map(begun -> begun.head().moment());
      try (PinnedSnapshot moment = PinnedSnapshot.pin(database, resumed, keys, ticker)) {
        if (before.isPresent()) {
          ClusterIdentityCheck.refuseAnotherCluster(database, folder, before.get());
          refuseDamaged(before.get());
          copy(before.get(), moment, file);
        } else {
          requireAfterBase(moment.at());
          Optional<Manifest.Checksum> metadata =
              wantsMetadata ? copyMetadata(moment.at()) : Optional.empty();
          var head =
              new Head(
                  moment.at(),
                  keys,
                  link,
                  metadata,
                  effort.codec(),
                  metadata.isEmpty() && hasUsers());
          copy(file.begin(head), moment, file);
        }
        lastStep.run(moment.at());
        moment.confirm();
      }
      file.finish();
    }
    return ManifestFile.read(folder);
  }

  /// The backup in the folder, if an earlier run with the same options has finished it.
  public Optional<Manifest> finished() throws IOException {
    try (ManifestFile file = ManifestFile.open(folder)) {
      Optional<Base> link = link();
      return file.begun()
          .filter(Manifest::isFinished)
          .filter(done -> done.head().keys().equals(keys) && done.head().base().equals(link));
    }
  }

  /// Backs up the metadata. If the user is not an administrator, or the cluster does not serve
  /// metadata, it only warns, so that the keys are still backed up.
  private Optional<Manifest.Checksum> copyMetadata(Timestamp at) throws IOException {
    try {
      return Optional.of(
          MetadataFile.write(
              folder, new RequestRetrier().retry(() -> database.metadata().read(at))));
    } catch (PermanentException refused) {
      if (refused.errorReason() == ErrorReason.UNAUTHENTICATED) {
        throw refused;
      }
      err.println("warning: this backup has only keys: " + refused.getMessage());
      err.flush();
      return Optional.empty();
    }
  }

  /// Only a cluster with users denies anybody its metadata.
  private boolean hasUsers() {
    try {
      return MetadataRestore.hasUser(new RequestRetrier().retry(() -> database.metadata().read()));
    } catch (PermanentException refused) {
      return refused.errorReason() == ErrorReason.PERMISSION_DENIED;
    }
  }

  /// Verifies the files of an interrupted run. Damage would otherwise go unnoticed until a restore.
  private void refuseDamaged(Manifest begun) throws IOException {
    try {
      Backup.verify(folder, begun, new ProgressReporter(err, "verified"));
    } catch (BackupException damaged) {
      if (damaged.exitCode() != ExitCode.DATA) {
        throw damaged; // such as expired S3 credentials
      }
      throw new BackupException(
          ExitCode.DATA, damaged.getMessage() + ", or remove the directory and begin again");
    }
  }

  private void requireAfterBase(Timestamp moment) {
    if (base.filter(before -> !before.timestamp().isBefore(moment)).isPresent()) {
      throw new BackupException(
          ExitCode.DATA,
          "the backup in %s shows %s, and the cluster's time is before that: make a full backup"
              .formatted(base.get().folder(), TimestampText.text(base.get().timestamp())));
    }
  }

  private Optional<Base> link() {
    return base.map(
        before ->
            new Base(
                folder.storage().pathTo(before.folder().storage()),
                before.manifest().seal().orElseThrow()));
  }

  private void refuseAnother(Manifest begun) {
    String moment = TimestampText.text(begun.head().moment());
    if (begun.isFinished()) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          "%s has a finished backup of %s: name another directory".formatted(folder, moment));
    }
    if (!begun.head().keys().equals(keys) || !begun.head().base().equals(link())) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          ("%s has an unfinished backup of %s with another --prefix or --since: finish that"
                  + " one, or name another directory")
              .formatted(folder, moment));
    }
  }

  private ClusterRowScanner read(
      KeyRange range, PinnedSnapshot moment, ReadThrottle pace, ProgressReporter told) {
    return new ClusterRowScanner(database, range, moment.reads(), pace, told);
  }

  /// Copies the remaining keys on several threads, each writing files for its own range.
  private void copy(Manifest begun, PinnedSnapshot moment, ManifestFile manifest)
      throws IOException {
    var shares = new WorkStealingRanges(database, moment.reads(), begun.uncoveredRanges());
    var files = new DataFileNameAllocator(folder, begun);
    var pace =
        effort.givesWay()
            ? new ReadThrottle(
                effort.bytesPerSecond(), () -> moment.probe(keys), database::isServerQuiet)
            : ReadThrottle.steady(effort.bytesPerSecond());
    var progress = new ProgressReporter(err, "read");
    ParallelWorkers.run(
        effort.threads(),
        () -> {
          for (var share = shares.take(); share.isPresent(); share = shares.take()) {
            Key from = share.get().left().start();
            RowIterator before = base.isPresent() ? base.get().rows(from) : RowIterator.none();
            ClusterRowScanner now = read(share.get().left(), moment, pace, progress);
            try (var changes = new RowDiff(share.get().of(before), share.get().of(now))) {
              copy(changes, now, files, manifest);
            }
            shares.done(share.get());
          }
        });
  }

  private void copy(
      RowDiff changes, ClusterRowScanner now, DataFileNameAllocator files, ManifestFile manifest)
      throws IOException {
    Optional<Change> change = changes.next();
    while (change.isPresent()) {
      try (var part = new DataFileWriter(folder, files.next(), effort.compression())) {
        while (change.isPresent() && part.contentBytes() < effort.partBytes()) {
          part.write(change.get().after().orElse(new Row(change.get().key(), Optional.empty())));
          change = changes.next();
        }
        manifest.add(part.finish(witness(now)));
      }
    }
  }

  private static Optional<Witness> witness(ClusterRowScanner rows) {
    return rows.last()
        .flatMap(entry -> entry.version().map(committed -> new Witness(entry.key(), committed)));
  }
}
