package meridian.backup.format;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;
import meridian.backup.ProgressReporter;
import meridian.backup.store.BackupLocation;
import meridian.backup.store.ReadAhead;
import meridian.base.Sha256;
import meridian.model.Timestamp;

/// The changes after a backup's snapshot, as immutable [ChangeLogSegment] files numbered from 1.
///
/// Each file begins with a checksum that also covers the previous file's checksum. The first file's
/// covers the manifest's checksum instead. This chain detects a file from another backup, or from a
/// copy that has diverged.
public final class ChangeLog {
  static final String FOLDER = "log";
  private static final int SUM_BYTES = 32;

  /// The number of names that one S3 list request returns.
  private static final int PAGE_NAMES = 1_000;

  /// The name of an empty file beside the manifest that marks a backup as continuous. Without it, a
  /// copy that lacks the log's directory would be mistaken for an ordinary backup.
  static final String MARKER = "continuous";

  private final BackupLocation backup;
  private final BackupLocation folder;
  private final CompressionCodec codec;
  private final byte[] seal;
  private long length;
  private boolean isMarked;

  /// The log length at which an append next checks that all earlier files still exist.
  private long fullCheckDue;

  /// The number and the checksum of the file that was read or written last.
  private long lastNumber;

  private byte[] lastSum;

  public ChangeLog(BackupLocation backup, Manifest finished) throws IOException {
    this.backup = backup;
    this.folder = backup.resolve(FOLDER);
    this.codec = finished.head().codec();
    this.seal = HexFormat.of().parseHex(finished.seal().orElseThrow());
    this.lastSum = seal;
    this.isMarked = backup.storage().list().contains(MARKER);
    this.length = numbers().max().orElse(isMarked ? 1 : 0);
  }

  static boolean existsIn(BackupLocation backup) throws IOException {
    return backup.storage().exists(MARKER) || backup.storage().resolve(FOLDER).exists(name(1));
  }

  private LongStream numbers() throws IOException {
    return folder.storage().list().stream()
        .filter(name -> name.matches("\\d{12}"))
        .mapToLong(Long::parseLong);
  }

  /// The number of the last segment; 0 if the backup is not continuous.
  long length() {
    return length;
  }

  /// Whether the log has all changes up to a timestamp.
  boolean reaches(Timestamp time) throws IOException {
    return length > 0 && !read(length).through().isBefore(time);
  }

  /// Returns the last segment, or empty if the log has none.
  ///
  /// @throws BackupException if an earlier segment is missing, since later ones would be useless
  public Optional<ChangeLogSegment> last() throws IOException {
    requireSegments();
    return length == 0 ? Optional.empty() : Optional.of(read(length));
  }

  private void requireSegments() throws IOException {
    if (numbers().count() < length) {
      throw folder.incomplete("some of its files");
    }
  }

  /// Checks that the backup's earlier files still exist. Without them a new segment could not be
  /// restored, so the caller must not advance the change feed past its changes. Most calls on a
  /// long log check only the manifest and the last segment. Checks of all files become rarer as the
  /// log grows, so that they cost about one S3 list request per segment on average.
  private void requireRestorable() throws IOException {
    if (!ManifestFile.read(backup).seal().equals(Optional.of(HexFormat.of().formatHex(seal)))) {
      throw backup.incomplete("the backup that this command was continuing");
    }
    if (length >= fullCheckDue) {
      Backup.open(backup).requireFiles();
      requireSegments();
      fullCheckDue = length + 1 + length / PAGE_NAMES;
    } else if (!folder.storage().exists(name(length))) {
      throw folder.incomplete(name(length));
    }
  }

  /// @throws BackupException if any segment is missing or damaged
  void verify(ProgressReporter progress) throws IOException {
    try (ReadAhead files = files()) {
      for (long number = 1; number <= length; number++) {
        List<ChangeLogSegment.Version> versions = read(number, files.next()).versions();
        progress.add(versions.size(), versions.stream().mapToLong(one -> one.row().size()).sum());
      }
    }
  }

  /// The files of all segments, in order.
  ReadAhead files() {
    return new ReadAhead(
        folder, LongStream.rangeClosed(1, length).mapToObj(ChangeLog::name).iterator());
  }

  /// @throws BackupException if the segment is missing or damaged
  ChangeLogSegment read(long number) throws IOException {
    return read(number, folder.read(name(number)));
  }

  /// Verifies and decodes a segment that [#files] has opened.
  ChangeLogSegment read(long number, InputStream opened) throws IOException {
    byte[] file = content(number, opened);
    byte[] body = Arrays.copyOfRange(file, Math.min(SUM_BYTES, file.length), file.length);
    byte[] sum = checksum(number, body);
    if (!Arrays.equals(sum, Arrays.copyOf(file, SUM_BYTES))) {
      throw folder.damaged(name(number), "is damaged, or belongs to another backup");
    }
    lastNumber = number;
    lastSum = sum;
    try (var in =
        new DataInputStream(
            new BufferedInputStream(codec.decompress(new ByteArrayInputStream(body))))) {
      return ChangeLogSegment.readFrom(in, folder + "/" + name(number));
    }
  }

  /// Returns when the segment is durable.
  ///
  /// @throws BackupException if another command has appended one, or an earlier file is gone
  public void append(ChangeLogSegment segment, int compression) throws IOException {
    requireRestorable();
    var compressed = new ByteArrayOutputStream();
    try (var out =
        new DataOutputStream(new BufferedOutputStream(codec.compress(compressed, compression)))) {
      segment.writeTo(out);
    }
    byte[] body = compressed.toByteArray();
    byte[] sum = checksum(length + 1, body);
    folder.create(
        name(length + 1), ByteBuffer.allocate(SUM_BYTES + body.length).put(sum).put(body).array());
    length++;
    lastNumber = length;
    lastSum = sum;
    if (!isMarked) {
      backup.storage().create(MARKER, new byte[0]);
      isMarked = true;
    }
  }

  private byte[] checksum(long number, byte[] body) throws IOException {
    MessageDigest digest = Sha256.start();
    digest.update(storedSum(number - 1));
    return digest.digest(body);
  }

  private byte[] storedSum(long number) throws IOException {
    if (number == lastNumber) {
      return lastSum;
    }
    return number == 0
        ? seal
        : Arrays.copyOf(content(number, folder.read(name(number))), SUM_BYTES);
  }

  private byte[] content(long number, InputStream opened) throws IOException {
    var content = new ByteArrayOutputStream();
    folder.copy(name(number), opened, content);
    return content.toByteArray();
  }

  private static String name(long number) {
    return String.format(Locale.ROOT, "%012d", number);
  }
}
