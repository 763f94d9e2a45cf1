package meridian.storage.cells;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import meridian.model.Key;
import meridian.storage.Version;

/// An encoded version. It has the same name, content and checksums in a run as in the base, so
/// moving it neither hides damage nor needs an intact value.
@SuppressWarnings("ArrayRecordComponent") // Cells are compared only by `BY_NAME`.
record VersionCell(byte[] name, byte[] content) {
  static final Comparator<VersionCell> BY_NAME = (a, b) -> Arrays.compareUnsigned(a.name, b.name);

  static VersionCell of(KeyTrieLayer layer, Key key, Version version) {
    byte[] name = layer.version(key, version.ts());
    return new VersionCell(name, VersionContent.encode(name, version));
  }

  static int bytesOf(List<VersionCell> cells) {
    return cells.stream().mapToInt(VersionCell::bytes).sum();
  }

  int bytes() {
    return name.length + content.length;
  }

  /// The length of the name without its timestamp.
  int keyBytes() {
    return name.length - Long.BYTES;
  }

  boolean hasSameKey(VersionCell other) {
    return Arrays.equals(name, 0, keyBytes(), other.name, 0, other.keyBytes());
  }
}
