package meridian.config.upgrade;

import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.model.Key;

/// Recognizes a cluster that was created before the boundaries in `shards.split` could be tuples,
/// when every boundary was hexadecimal bytes or text.
///
/// The boundaries are part of the identity in each data directory, so they must keep their meaning.
/// The cluster file belongs to the operator, and is therefore converted each time it is read.
///
/// @param <C> a parsed cluster file
/// @param splitYaml returns a `split` entry that every release reads as the cluster's boundaries
public record TextSplits<C>(Function<C, String> identity, Function<C, String> splitYaml) {
  private static final System.Logger LOG = System.getLogger("meridian.cluster");

  /// Rewrites a boundary in hexadecimal, so that it cannot be taken for a tuple.
  public static String convert(String boundary) {
    return boundary.startsWith("0x")
        ? boundary
        : "0x" + HexFormat.of().formatHex(Key.utf8(boundary).unsafeBytes());
  }

  /// Returns the reading of a cluster file that the data directory was created with.
  ///
  /// @param stored the cluster's identity in the data directory
  /// @param converted the cluster after [#convert], or empty if the file is then invalid
  /// @param plain reads the file as it is
  /// @param complaints receives the remedy if the file is valid only after the conversion
  public Optional<C> choose(
      Optional<String> stored,
      Optional<C> converted,
      Supplier<Optional<C>> plain,
      Consumer<String> complaints) {
    Optional<String> convertedIdentity = converted.map(identity);
    if (stored.isPresent() && stored.equals(convertedIdentity)) {
      return converted;
    }
    Optional<C> current = plain.get();
    if (converted.isPresent() && !convertedIdentity.equals(current.map(identity))) {
      String remedy =
          "shards.split: if this cluster was created before boundaries could be tuples,"
              + " they were read as text. In that case, give this process "
              + splitYaml.apply(converted.get());
      if (current.isEmpty()) {
        complaints.accept(remedy);
      } else if (stored.isEmpty()) {
        LOG.log(System.Logger.Level.WARNING, remedy);
      }
    }
    return current;
  }
}
