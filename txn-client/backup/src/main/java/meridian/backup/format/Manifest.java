package meridian.backup.format;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// Describes a backup and lists its files.
///
/// @param parts the data files, in key order
/// @param seal a checksum of the rest of the manifest, present once the backup is finished; it
///   identifies the backup
public record Manifest(Head head, List<Part> parts, Optional<String> seal) {
  public Manifest {
    parts = parts.stream().sorted(Comparator.comparing(Part::first)).toList();
  }

  /// The properties that are fixed when a backup begins.
  ///
  /// @param moment the snapshot's timestamp
  /// @param keys the range that the backup covers
  /// @param base the base of an incremental backup
  /// @param metadata the checksum of the file of users, settings and procedures, if the backup has
  ///   one
  /// @param omitsUsers whether the cluster had users, and the backup lacks them
  public record Head(
      Timestamp moment,
      KeyRange keys,
      Optional<Base> base,
      Optional<Checksum> metadata,
      CompressionCodec codec,
      boolean omitsUsers) {
    public Head(
        Timestamp moment,
        KeyRange keys,
        Optional<Base> base,
        Optional<Checksum> metadata,
        CompressionCodec codec) {
      this(moment, keys, base, metadata, codec, false);
    }
  }

  /// The name, the size and the hash of a file.
  public record Checksum(String file, long bytes, String sha256) {}

  /// A reference to the base of an incremental backup.
  ///
  /// @param folder its path, relative to this backup
  public record Base(String folder, String seal) {}

  /// One data file.
  ///
  /// @param bytes its size
  /// @param longest the length of its longest key
  /// @param sha256 its checksum
  /// @param witness a row that identifies the source cluster
  public record Part(
      String file,
      long rows,
      long bytes,
      Key first,
      Key last,
      int longest,
      String sha256,
      Optional<Witness> witness,
      boolean hasDeadlines) {}

  /// A key of the snapshot with its commit timestamp, which identifies the source cluster. No other
  /// cluster has the same pair, not even one restored from a backup.
  public record Witness(Key key, Timestamp committed) {}

  public boolean isFinished() {
    return seal.isPresent();
  }

  /// Returns a row that identifies the source cluster; empty if no file is finished, or all cover
  /// ranges in which the cluster had no rows.
  public Optional<Witness> witness() {
    return parts.stream().flatMap(part -> part.witness().stream()).findFirst();
  }

  /// Returns the key ranges that no file covers yet, including gaps between files.
  public List<KeyRange> uncoveredRanges() {
    var left = new ArrayList<KeyRange>();
    Key from = head.keys().start();
    for (Part part : parts) {
      left.add(KeyRange.of(from, part.first()));
      from = part.last().next();
    }
    left.add(new KeyRange(from, head.keys().end()));
    left.removeIf(KeyRange::isEmpty);
    return left;
  }

  /// Returns the total number of rows.
  public long rows() {
    return parts.stream().mapToLong(Part::rows).sum();
  }

  /// The length of the longest key.
  int longest() {
    return parts.stream().mapToInt(Part::longest).max().orElse(0);
  }

  /// Returns the total size of the data files.
  public long bytes() {
    return parts.stream().mapToLong(Part::bytes).sum();
  }
}
