package meridian.backup.format;

import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import meridian.backup.BackupException;
import meridian.backup.MergedRows;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.TimestampText;
import meridian.backup.format.Manifest.Base;
import meridian.backup.format.Manifest.Part;
import meridian.backup.store.BackupLocation;
import meridian.base.Sha256;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.MetadataRow;

/// A finished backup with its chain of base backups; together they form one snapshot.
public final class Backup {

  private record Layer(BackupLocation folder, Manifest manifest) {
    ChangeLog log() throws IOException {
      return new ChangeLog(folder, manifest);
    }
  }

  /// The backup chain. The last element is a full backup; each of the others has the changes since
  /// the next in the list.
  private final List<Layer> newestFirst;

  /// The keys that may be read; see [#only].
  private final List<KeyRange> wanted;

  private Backup(List<Layer> newestFirst, List<KeyRange> wanted) {
    this.wanted = List.copyOf(wanted);
    this.newestFirst = List.copyOf(newestFirst);
  }

  /// Opens the backup in a folder, and its base backups.
  ///
  /// @throws BackupException if one of them is missing, damaged, unfinished or not the expected
  ///   base
  public static Backup open(BackupLocation folder) throws IOException {
    var layers = new ArrayList<Layer>();
    Layer layer = layer(folder);
    layers.add(layer);
    while (layer.manifest().head().base().isPresent()) {
      Base base = layer.manifest().head().base().get();
      BackupLocation at = layer.folder().resolve(base.folder());
      if (at.storage().list().isEmpty()) {
        throw new BackupException(
            ExitCode.DATA,
            "%s is incremental, and its base backup in %s is missing: put it back"
                .formatted(layer.folder(), at));
      }
      Layer below = layer(at);
      if (!below.manifest().seal().equals(Optional.of(base.seal()))) {
        throw new BackupException(
            ExitCode.DATA,
            "%s is based on a different backup from the one now in %s"
                .formatted(layer.folder(), at));
      }
      layers.add(below);
      layer = below;
    }
    return new Backup(layers, List.of(KeyRange.ALL));
  }

  private static Layer layer(BackupLocation folder) throws IOException {
    Manifest manifest = ManifestFile.read(folder);
    if (!manifest.isFinished()) {
      throw new BackupException(
          ExitCode.DATA,
          ("the backup in %s is not finished, or its manifest is truncated: run its command"
                  + " again, or use another copy")
              .formatted(folder));
    }
    return new Layer(folder, manifest);
  }

  /// Returns this backup with another incremental layer on top.
  Backup plus(BackupLocation folder, Manifest changes) {
    var layers = new ArrayList<>(newestFirst);
    layers.addFirst(new Layer(folder, changes));
    return new Backup(layers, wanted);
  }

  /// Returns a view that verifies and replays only what some ranges need. Other keys must not be
  /// read from it.
  public Backup only(List<KeyRange> ranges) {
    var layers = new ArrayList<Layer>();
    for (Layer layer : newestFirst) {
      Manifest whole = layer.manifest();
      List<Part> parts =
          whole.parts().stream()
              .filter(
                  part ->
                      ranges.stream()
                          .anyMatch(KeyRange.of(part.first(), part.last().next())::overlaps))
              .toList();
      layers.add(new Layer(layer.folder(), new Manifest(whole.head(), parts, whole.seal())));
    }
    return new Backup(layers, ranges);
  }

  boolean includes(Key key) {
    for (KeyRange range : wanted) {
      if (range.contains(key)) {
        return true;
      }
    }
    return false;
  }

  public boolean isContinuous() throws IOException {
    return ChangeLog.existsIn(folder());
  }

  /// The newest time that this backup and its log can restore now.
  public Timestamp end() throws IOException {
    return LogReplay.end(
        timestamp(),
        newestFirst.getFirst().log().last().map(ChangeLogSegment::through).orElse(timestamp()));
  }

  public Manifest manifest() {
    return newestFirst.getFirst().manifest();
  }

  public BackupLocation folder() {
    return newestFirst.getFirst().folder();
  }

  /// The locations of this backup and its bases, newest first.
  public List<BackupLocation> chain() {
    return newestFirst.stream().map(Layer::folder).toList();
  }

  public Timestamp timestamp() {
    return manifest().head().moment();
  }

  public KeyRange keys() {
    return manifest().head().keys();
  }

  /// The length of the longest key.
  public int longestKey() {
    return newestFirst.stream().mapToInt(layer -> layer.manifest().longest()).max().orElse(0);
  }

  /// Divides the keys with a prefix into at most `count` parts of similar size, at the boundaries
  /// of the full backup's files. Returns the gaps between the parts, each from the last key of one
  /// to the first key of the next.
  public List<KeyRange> gaps(Key prefix, int count) {
    List<Part> parts =
        newestFirst.getLast().manifest().parts().stream()
            .filter(part -> part.first().startsWith(prefix) || part.last().startsWith(prefix))
            .toList();
    long total = parts.stream().mapToLong(Part::bytes).sum();
    List<KeyRange> gaps = new ArrayList<>();
    long before = 0;
    for (int i = 1; i < parts.size(); i++) {
      before += parts.get(i - 1).bytes();
      if ((before + parts.get(i).bytes() / 2) * count > (gaps.size() + 1L) * total) {
        gaps.add(KeyRange.of(parts.get(i - 1).last(), parts.get(i).first()));
      }
    }
    return gaps;
  }

  /// Returns the total size of the data files, in bytes.
  long bytes() {
    return newestFirst.stream().mapToLong(layer -> layer.manifest().bytes()).sum();
  }

  /// Returns the chain's newest backup at or before a timestamp.
  ///
  /// @throws BackupException if there is none
  Backup asOf(Timestamp moment) {
    for (int i = 0; i < newestFirst.size(); i++) {
      if (!newestFirst.get(i).manifest().head().moment().isAfter(moment)) {
        return new Backup(newestFirst.subList(i, newestFirst.size()), wanted);
      }
    }
    throw new BackupException(
        ExitCode.USAGE,
        "there is no backup at or before that time; available: "
            + newestFirst.reversed().stream()
                .map(layer -> TimestampText.text(layer.manifest().head().moment()))
                .collect(Collectors.joining(", ")));
  }

  /// Returns the backup of this chain from which to restore to `time`. This is normally the newest
  /// backup at or before `time`. If that backup is older than `time` and has no change log, an
  /// earlier backup whose change log reaches `time` is preferred.
  public Backup baseFor(Timestamp time) throws IOException {
    Backup last = asOf(time);
    List<Layer> layers = last.newestFirst;
    if (time.millis() > last.timestamp().millis() && layers.getFirst().log().length() == 0) {
      for (int i = 1; i < layers.size(); i++) {
        if (layers.get(i).log().reaches(time)) {
          return new Backup(layers.subList(i, layers.size()), wanted);
        }
      }
    }
    return last;
  }

  /// Verifies the change log of every backup in the chain. A restore reads only one log, and only
  /// up to its target time.
  ///
  /// @throws BackupException if a segment is missing or damaged
  public void verifyLogs(ProgressReporter progress) throws IOException {
    for (Layer layer : newestFirst) {
      layer.log().verify(progress);
    }
  }

  /// @throws BackupException if a file that the manifests list is missing
  void requireFiles() throws IOException {
    for (Layer layer : newestFirst) {
      var missing = new TreeSet<String>();
      layer.manifest().parts().forEach(part -> missing.add(part.file()));
      layer.manifest().head().metadata().ifPresent(metadata -> missing.add(metadata.file()));
      missing.removeAll(layer.folder().storage().list());
      if (!missing.isEmpty()) {
        throw layer.folder().incomplete(missing.first());
      }
    }
  }

  /// Verifies every file that the manifests list.
  ///
  /// @throws BackupException if a file is missing or fails its checksum
  public void verify(ProgressReporter progress) throws IOException {
    for (Layer layer : newestFirst) {
      verify(layer.folder(), layer.manifest(), progress);
    }
  }

  /// Verifies the files of one folder, whose backup need not be finished.
  public static void verify(BackupLocation folder, Manifest manifest, ProgressReporter progress)
      throws IOException {
    if (manifest.head().metadata().isPresent()) {
      verify(folder, manifest.head().metadata().get());
    }
    for (Part part : manifest.parts()) {
      verify(folder, new Manifest.Checksum(part.file(), part.bytes(), part.sha256()));
      progress.add(part.rows(), part.bytes());
    }
  }

  private static void verify(BackupLocation folder, Manifest.Checksum written) throws IOException {
    MessageDigest digest = Sha256.start();
    long bytes =
        folder.copy(
            written.file(), new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    if (bytes != written.bytes()) {
      throw folder.damaged(
          written.file(),
          "has %d bytes, and had %d when it was written".formatted(bytes, written.bytes()));
    }
    if (!HexFormat.of().formatHex(digest.digest()).equals(written.sha256())) {
      throw folder.damaged(written.file(), "was changed since it was written");
    }
  }

  /// Returns the snapshot's users, settings and procedures, if they were backed up.
  public Optional<List<MetadataRow>> metadata() throws IOException {
    return manifest().head().metadata().isPresent()
        ? Optional.of(MetadataFile.read(folder(), manifest().head().metadata().get().file()))
        : Optional.empty();
  }

  /// Whether the cluster had users when a layer without them was written.
  public boolean omitsUsers() {
    return newestFirst.stream().anyMatch(layer -> layer.manifest().head().omitsUsers());
  }

  /// Returns the snapshot's rows, starting at a key.
  public RowIterator rows(Key from) throws IOException {
    var all = new ArrayList<RowIterator>();
    for (Layer layer : newestFirst) {
      all.add(new LayerRows(layer.folder(), layer.manifest().parts(), from));
    }
    return new MergedRows(all);
  }

  /// Reads the data files of one folder in key order.
  private static final class LayerRows implements RowIterator {
    private final BackupLocation folder;
    private final List<Part> left;
    private final Key from;
    private Optional<DataFileReader> open = Optional.empty();

    LayerRows(BackupLocation folder, List<Part> parts, Key from) {
      this.folder = folder;
      this.left =
          new ArrayList<>(parts.stream().filter(part -> part.last().compareTo(from) >= 0).toList());
      this.from = from;
    }

    @Override
    public Optional<Row> next() throws IOException {
      while (true) {
        if (open.isEmpty()) {
          if (left.isEmpty()) {
            return Optional.empty();
          }
          open = Optional.of(new DataFileReader(folder, left.removeFirst().file()));
        }
        Optional<Row> row = open.get().next();
        if (row.isEmpty()) {
          close();
        } else if (row.get().key().compareTo(from) >= 0) {
          return row;
        }
      }
    }

    @Override
    public void close() throws IOException {
      if (open.isPresent()) {
        open.get().close();
        open = Optional.empty();
      }
    }
  }
}
