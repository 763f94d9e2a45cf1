package meridian.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.backup.Changes.Change;
import meridian.backup.Manifest.Base;
import meridian.backup.Manifest.Head;
import meridian.backup.Manifest.Witness;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Writes one moment of a cluster into a folder, or what has changed since another backup. A run
/// that was interrupted is gone on with by another one, as long as the cluster has the moment.
final class BackupRun {
  /// How hard it works.
  ///
  /// @param bytesPerSecond how much to read at most, or 0
  /// @param givesWay whether it slows down while the cluster is busy
  /// @param codec of a new backup; one that was begun keeps its own
  /// @param compression the level, 0 to 9
  /// @param partBytes after how many bytes of rows a file ends
  /// @param threads how many files are written at the same time, at most
  record Effort(
      long bytesPerSecond,
      boolean givesWay,
      Codec codec,
      int compression,
      long partBytes,
      int threads) {}

  private final Database database;
  private final Folder folder;
  private final Optional<Backup> base;
  private final KeyRange keys;
  private final Effort effort;
  private final PrintWriter err;

  /// @param keys what to back up
  /// @param base since which backup
  BackupRun(
      Database database,
      Folder folder,
      KeyRange keys,
      Optional<Backup> base,
      Effort effort,
      PrintWriter err) {
    this.database = database;
    this.folder = folder;
    this.keys = keys;
    this.base = base;
    this.effort = effort;
    this.err = err;
  }

  /// @param wantsMetadata whether a new backup takes users, settings and procedures, too
  /// @return what is in the folder now
  Manifest run(boolean wantsMetadata) throws IOException {
    Optional<Base> link = link();
    try (ManifestFile file = ManifestFile.open(folder)) {
      Optional<Manifest> before = file.begun();
      before.ifPresent(this::refuseAnother);
      Supplier<Timestamp> choice =
          () -> before.map(begun -> begun.head().moment()).orElseGet(this::nextMoment);
      try (Moment moment = Moment.keep(database, choice, keys)) {
        if (before.isPresent()) {
          ClusterWitness.refuseAnotherCluster(database, folder, before.get());
          refuseDamaged(before.get());
          copy(before.get(), moment, file);
        } else {
          var head =
              new Head(
                  moment.at(),
                  keys,
                  link,
                  wantsMetadata ? copyMetadata(moment.at()) : Optional.empty(),
                  effort.codec());
          copy(file.begin(head), moment, file);
        }
        moment.confirm();
      }
      file.finish();
    }
    return ManifestFile.read(folder);
  }

  /// The backup in the folder, if an earlier run with the same options has finished it.
  Optional<Manifest> finished() throws IOException {
    try (ManifestFile file = ManifestFile.open(folder)) {
      Optional<Base> link = link();
      return file.begun()
          .filter(Manifest::isFinished)
          .filter(done -> done.head().keys().equals(keys) && done.head().base().equals(link));
    }
  }

  /// A user who is no administrator still gets the keys, and so does one of an earlier release.
  private Optional<Manifest.Checksum> copyMetadata(Timestamp at) throws IOException {
    try {
      return Optional.of(
          MetadataFile.write(folder, new Patience().retry(() -> database.metadata().read(at))));
    } catch (PermanentException refused) {
      if (refused.errorReason() == ErrorReason.UNAUTHENTICATED) {
        throw refused;
      }
      err.println("warning: this backup has only keys: " + refused.getMessage());
      err.flush();
      return Optional.empty();
    }
  }

  /// Otherwise nobody would learn of the damage before the backup is needed.
  private void refuseDamaged(Manifest begun) throws IOException {
    try {
      Backup.verify(folder, begun, new Progress(err, "verified"));
    } catch (BackupException damaged) {
      if (damaged.exitCode() != ExitCode.DATA) {
        throw damaged; // such as expired S3 credentials
      }
      throw new BackupException(
          ExitCode.DATA, damaged.getMessage() + ", or remove the directory and begin again");
    }
  }

  private Timestamp nextMoment() {
    Timestamp moment = Moment.next(database);
    if (base.filter(before -> !before.moment().isBefore(moment)).isPresent()) {
      throw new BackupException(
          ExitCode.DATA,
          "the backup in %s shows %s, and the cluster's time is before that: make a full backup"
              .formatted(base.get().folder(), Moments.text(base.get().moment())));
    }
    return moment;
  }

  private Optional<Base> link() {
    return base.map(
        before ->
            new Base(
                folder.storage().pathTo(before.folder().storage()),
                before.manifest().seal().orElseThrow()));
  }

  private void refuseAnother(Manifest begun) {
    String moment = Moments.text(begun.head().moment());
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

  private ClusterRows read(KeyRange range, Moment moment, Pace pace, Progress told) {
    return new ClusterRows(database, range, moment.reads(), pace, told);
  }

  /// Several threads write files at the same time, each of keys of its own, until none are left.
  private void copy(Manifest begun, Moment moment, ManifestFile manifest) throws IOException {
    var shares = new Shares(database, moment.reads(), begun.left());
    var files = new FileNames(folder, begun);
    var pace =
        effort.givesWay()
            ? new Pace(effort.bytesPerSecond(), () -> moment.ask(keys), database::isServerQuiet)
            : Pace.steady(effort.bytesPerSecond());
    var progress = new Progress(err, "read");
    Together.run(
        effort.threads(),
        () -> {
          for (var share = shares.take(); share.isPresent(); share = shares.take()) {
            Key from = share.get().left().start();
            Rows before = base.isPresent() ? base.get().rows(from) : Rows.none();
            ClusterRows now = read(share.get().left(), moment, pace, progress);
            try (var changes = new Changes(share.get().of(before), share.get().of(now))) {
              copy(changes, now, files, manifest);
            }
            shares.done(share.get());
          }
        });
  }

  private void copy(Changes changes, ClusterRows now, FileNames files, ManifestFile manifest)
      throws IOException {
    Optional<Change> change = changes.next();
    while (change.isPresent()) {
      try (var part = new PartWriter(folder, files.next(), effort.compression())) {
        while (change.isPresent() && part.contentBytes() < effort.partBytes()) {
          part.write(change.get().after().orElse(new Row(change.get().key(), Optional.empty())));
          change = changes.next();
        }
        manifest.add(part.finish(witness(now)));
      }
    }
  }

  private static Optional<Witness> witness(ClusterRows rows) {
    return rows.last()
        .flatMap(entry -> entry.version().map(committed -> new Witness(entry.key(), committed)));
  }
}
