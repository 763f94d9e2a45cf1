package meridian.checker.format;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import meridian.checker.BadHistory;
import meridian.checker.History;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/// A history read from a file or a directory, with the name of its format.
///
/// @param unread the names of unknown transaction fields, which were ignored
public record Recording(History history, String format, SortedSet<String> unread) {
  /// @throws BadHistory if there are no transactions, since every level would hold vacuously
  public Recording {
    if (history.transactions() == 0) {
      throw new BadHistory("the history has no transactions");
    }
    unread = Collections.unmodifiableSortedSet(new TreeSet<>(unread));
  }

  public Recording(History history, String format) {
    this(history, format, new TreeSet<>());
  }

  /// The format of Jepsen and Knossos histories of `:read`, `:write` and `:cas`.
  public static final String JEPSEN_REGISTER = "Jepsen register";

  /// The path that denotes standard input.
  public static final Path STANDARD_INPUT = Path.of("-");

  /// Reads a recording in whatever format it is, compressed or not.
  ///
  /// @throws BadHistory with file, line and column if it cannot be read
  public static Recording read(Path path) throws IOException {
    try {
      if (Files.isDirectory(path)) {
        return new Recording(CobraReader.read(path), "Cobra");
      }
      return of(path);
    } catch (BadHistory e) {
      throw new BadHistory(path + ": " + e.getMessage());
    }
  }

  /// Streams Meridian and Jepsen recordings where possible, and loads others whole.
  private static Recording of(Path path) throws IOException {
    try (var in = new BufferedInputStream(open(path))) {
      in.mark(FIRST_BYTES);
      var first = in.readNBytes(FIRST_BYTES);
      in.reset();
      boolean isUtf8 = !isWide(first) && !startsWithZeros(first);
      if (isUtf8 && starts(first, MeridianReader::recognises)) {
        return MeridianReader.read(new BlockSplitter(in));
      }
      // Load a pipe whole, because it cannot be read again if streaming fails.
      if (!Files.isRegularFile(path)) {
        return of(in.readAllBytes());
      }
      if (isUtf8
          && starts(first, JepsenReader::recognises)
          && !starts(first, DbcopReaders::isJson)
          && !starts(first, LineReaders::isDbcop)) {
        try {
          return JepsenReader.read(new BlockSplitter(in));
        } catch (BadHistory _) {
          // The file may be valid, but formatted so that it cannot be split into blocks. Parse it
          // whole below, which reports the error again if the file is really invalid.
        }
      }
    }
    return of(Files.readAllBytes(path));
  }

  private static InputStream open(Path path) throws IOException {
    return path.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(path);
  }

  /// Whether the first bytes contain a complete record of a format.
  private static boolean starts(byte[] first, Predicate<TextCursor> recognises) {
    try {
      return recognises.test(new TextCursor(first));
    } catch (BadHistory _) {
      return false; // The first record is longer, or the format differs.
    }
  }

  private static final int FIRST_BYTES = 1 << 16;

  /// Whether a text begins with the byte order mark of UTF-16 or UTF-32.
  private static boolean isWide(byte[] bytes) throws IOException {
    try (var text = withoutWideMark(bytes)) {
      return text.hasBOM();
    }
  }

  /// An invalid character becomes U+FFFD, which the history then refuses with its line.
  private static byte[] asUtf8(byte[] wide) throws IOException {
    try (var text = withoutWideMark(wide)) {
      return new String(text.readAllBytes(), Charset.forName(text.getBOMCharsetName()))
          .getBytes(StandardCharsets.UTF_8);
    }
  }

  private static BOMInputStream withoutWideMark(byte[] bytes) throws IOException {
    return BOMInputStream.builder()
        .setByteArray(bytes)
        .setByteOrderMarks(
            ByteOrderMark.UTF_16BE,
            ByteOrderMark.UTF_16LE,
            ByteOrderMark.UTF_32BE,
            ByteOrderMark.UTF_32LE)
        .get();
  }

  /// Whether the bytes are binary, or text in UTF-16 or UTF-32 without a byte order mark.
  private static boolean startsWithZeros(byte[] bytes) {
    return bytes.length > 1 && (bytes[0] == 0 || bytes[1] == 0);
  }

  /// Reads a recording from its bytes.
  public static Recording of(byte[] bytes) throws IOException {
    if (isWide(bytes)) {
      return of(asUtf8(bytes));
    }
    if (bytes.length > 2 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b) {
      return of(unpacked(bytes));
    }
    if (startsWithZeros(bytes) && !DbcopReaders.isBincode(bytes)) {
      throw new BadHistory(
          "line 1: the text is not UTF-8: convert it, or begin it with a byte order mark");
    }
    // Test for YAML first: the other readers would parse a leading YAML comment as an EDN tag.
    if (DbcopYaml.startsWithComment(bytes) && DbcopYaml.recognises(bytes)) {
      return DbcopYaml.read(bytes);
    }
    if (MeridianReader.recognises(new TextCursor(bytes))) {
      var blocks = new BlockSplitter(new ByteArrayInputStream(bytes), bytes.length + 1);
      return MeridianReader.read(blocks);
    }
    if (LineReaders.isDbcop(new TextCursor(bytes))) {
      return new Recording(LineReaders.dbcop(bytes), "dbcop text");
    }
    if (DbcopReaders.isJson(new TextCursor(bytes))) {
      return DbcopReaders.json(bytes);
    }
    if (JepsenReader.recognises(new TextCursor(bytes))) {
      return JepsenReader.read(bytes);
    }
    if (DbcopYaml.recognises(bytes)) {
      return DbcopYaml.read(bytes);
    }
    if (LineReaders.isPlume(new TextCursor(bytes))) {
      return new Recording(LineReaders.plume(bytes), "Plume");
    }
    if (LineReaders.isAwdit(new TextCursor(bytes))) {
      return new Recording(LineReaders.awdit(bytes), "AWDIT");
    }
    if (DbcopReaders.isBincode(bytes)) {
      return new Recording(DbcopReaders.bincode(bytes), "dbcop bincode");
    }
    if (bytes.length == 0) {
      throw new BadHistory("the file is empty");
    }
    throw LineReaders.unknown(new TextCursor(bytes));
  }

  private static byte[] unpacked(byte[] bytes) throws IOException {
    try (var unpacked = new GZIPInputStream(new ByteArrayInputStream(bytes), 1 << 16)) {
      return unpacked.readAllBytes();
    } catch (EOFException _) {
      throw new BadHistory("the gzip data is truncated");
    } catch (ZipException e) {
      throw new BadHistory("the gzip data is corrupt: " + e.getMessage());
    }
  }
}
