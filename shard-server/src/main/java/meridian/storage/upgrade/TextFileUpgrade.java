package meridian.storage.upgrade;

import java.util.List;
import java.util.stream.Stream;
import meridian.storage.Feature;

/// Adds checksums to the text files of a data directory, and decides which files may lack one until
/// then (rule M26).
///
/// The files get their checksums all at once: when a server first opens its log, or when its
/// federation leaves `rules: 1`. This is also a gate for release 0.5.0, which follows the same
/// rule. If the checksums were added sooner, that release would after a rollback write a file
/// without the checksum that it then requires.
///
/// @param <E> the exception of an I/O error
public record TextFileUpgrade<E extends Exception>(Folder<E> folder) {
  private static final String FORMAT = "FORMAT";
  private static final String IDENTITY = "IDENTITY";
  private static final String LEDGER_KEY = "LEDGER_KEY";

  /// The files that have existed without a checksum. `IDENTITY` comes last, so that its checksum
  /// shows that all must have one.
  private static final List<String> FILES =
      List.of(FORMAT, "JOINED", "MAP", "ROSTER", "REVOKED", LEDGER_KEY, "PASSWORD_RESET", IDENTITY);

  /// The text files of a data directory.
  public interface Folder<E extends Exception> {
    boolean exists(String name);

    /// Returns a file's content without verifying it, or the empty string if it is missing.
    String stored(String name) throws E;

    /// Whether a file ends with a checksum, right or wrong.
    boolean hasChecksum(String name) throws E;

    /// Reads a file, and writes its text again, atomically and durably.
    void rewrite(String name) throws E;
  }

  /// Whether a file must still be written without a checksum.
  public boolean omitsChecksum(String name) throws E {
    return FILES.contains(name) && !allowsChecksums();
  }

  /// Whether a file that is read after this call may still lack its checksum.
  public boolean mayLackChecksum(String name) throws E {
    return FILES.contains(name) && !isConverted();
  }

  /// Whether a file is a ledger key that was restored from a copy older than the conversion. Its
  /// length shows that it is complete.
  public static boolean isBareKey(String name, String stored) {
    return name.equals(LEDGER_KEY) && stored.matches("[0-9a-f]{64}\\s*");
  }

  public boolean isDue() throws E {
    return !isConverted() && allowsChecksums();
  }

  /// Rewrites the files with checksums. It can be repeated after a crash.
  public void run() throws E {
    for (String name : FILES) {
      if (folder.exists(name)) {
        folder.rewrite(name);
      }
    }
  }

  /// Whether `FORMAT` lists a label that implies checksums.
  private boolean allowsChecksums() throws E {
    String format = folder.stored(FORMAT);
    return Stream.of("sorted-runs", Feature.RECORD_JOURNAL.label())
        .anyMatch(label -> format.contains("\n" + label + " "));
  }

  private boolean isConverted() throws E {
    return folder.exists(FORMAT) && folder.hasChecksum(IDENTITY);
  }
}
