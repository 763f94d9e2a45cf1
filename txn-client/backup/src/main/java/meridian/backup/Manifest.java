package meridian.backup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// What a folder says of the backup in it.
///
/// @param parts its files, in the order of their keys
/// @param seal a checksum of all the rest, which is there once the backup is finished; no two
///   backups have the same
record Manifest(Head head, List<Part> parts, Optional<String> seal) {
  Manifest {
    parts = parts.stream().sorted(Comparator.comparing(Part::first)).toList();
  }

  /// What was settled when the backup began.
  ///
  /// @param moment as of when it shows everything
  /// @param keys what it covers
  /// @param base the backup since which it has only the changes
  /// @param metadata of the file of users, settings and procedures, if the backup has one
  record Head(
      Timestamp moment,
      KeyRange keys,
      Optional<Base> base,
      Optional<Checksum> metadata,
      Codec codec) {}

  /// The name, the size and the hash of a file.
  record Checksum(String file, long bytes, String sha256) {}

  /// Another backup.
  ///
  /// @param folder where it is, as seen from this one
  record Base(String folder, String seal) {}

  /// A file.
  ///
  /// @param bytes how large it is
  /// @param longest the length of its longest key
  /// @param sha256 its checksum
  /// @param witness by which to tell the cluster again
  record Part(
      String file,
      long rows,
      long bytes,
      Key first,
      Key last,
      int longest,
      String sha256,
      Optional<Witness> witness,
      boolean hasDeadlines) {}

  /// A key that the cluster had at the backup's moment, and when its value was committed. No other
  /// cluster has the same at the same time, not even one restored from a backup.
  record Witness(Key key, Timestamp committed) {}

  boolean isFinished() {
    return seal.isPresent();
  }

  /// Empty if no file is finished, or each is of a range in which the cluster had no rows.
  Optional<Witness> witness() {
    return parts.stream().flatMap(part -> part.witness().stream()).findFirst();
  }

  /// The keys that no file speaks for: between files there may be some yet.
  List<KeyRange> left() {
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

  /// How many rows it has.
  long rows() {
    return parts.stream().mapToLong(Part::rows).sum();
  }

  /// The length of the longest key.
  int longest() {
    return parts.stream().mapToInt(Part::longest).max().orElse(0);
  }

  /// How much room its files take.
  long bytes() {
    return parts.stream().mapToLong(Part::bytes).sum();
  }
}
