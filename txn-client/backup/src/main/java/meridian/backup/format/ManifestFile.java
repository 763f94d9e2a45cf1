package meridian.backup.format;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.backup.BackupException;
import meridian.backup.format.Manifest.Head;
import meridian.backup.format.Manifest.Part;
import meridian.backup.store.BackupLocation;
import meridian.backup.store.Encryption;
import meridian.backup.store.Storage;
import meridian.exit.ExitCode;

/// The append-only manifest of a backup in progress. A line is added once its file is durable, so
/// an interrupted backup resumes after the last line. No other command can write to the backup
/// meanwhile.
public final class ManifestFile implements Closeable {
  static final String NAME = "manifest.jsonl";

  /// Matches the names of the files that a manifest can list.
  static final String CONTENT_NAMES = "\\d{6,}\\.(gz|zst)|\\d*metadata\\.jsonl";

  private final BackupLocation folder;
  private final Storage.Journal file;

  /// Where the last complete line ends. A full disk may leave part of another line after it.
  private int end;

  private ManifestFile(BackupLocation folder, Storage.Journal file) {
    this.folder = folder;
    this.file = file;
  }

  /// Opens the manifest of a new or unfinished backup, creating the folder if necessary.
  ///
  /// @throws BackupException if the folder has other content, or another command is writing to it
  public static ManifestFile open(BackupLocation folder) throws IOException {
    Set<String> files = folder.storage().list();
    if (!files.isEmpty() && !files.contains(NAME)) {
      throw new BackupException(
          ExitCode.CANNOT_CREATE,
          folder + " has other files in it: name a new or an empty directory");
    }
    return new ManifestFile(folder, folder.storage().journal(NAME));
  }

  /// Reads the manifest of a finished or unfinished backup.
  ///
  /// @throws BackupException if it is missing or damaged
  public static Manifest read(BackupLocation folder) throws IOException {
    try (InputStream in = folder.storage().read(NAME)) {
      return parse(folder, in.readAllBytes());
    } catch (NoSuchFileException missing) {
      throw new BackupException(
          ExitCode.DATA, folder + " has no backup in it: there is no " + NAME);
    }
  }

  /// Decrypts a manifest if an encryption key was given. An unencrypted manifest is then refused,
  /// since it could be forged.
  private static byte[] decrypt(BackupLocation folder, byte[] text) {
    boolean hasKey = folder.encryption().isPresent();
    if (ManifestJsonCodec.wholeLines(text) > 0 && hasKey != Encryption.isEncrypted(text)) {
      throw new BackupException(
          ExitCode.USAGE,
          "the backup in "
              + folder
              + (hasKey
                  ? " is not encrypted: omit --key-file and MERIDIAN_BACKUP_KEY_FILE"
                  : " is encrypted: specify its --key-file"));
    }
    if (!hasKey) {
      return text;
    }
    return folder
        .encryption()
        .get()
        .decryptLines(text)
        .orElseThrow(
            () ->
                new BackupException(
                    ExitCode.DATA,
                    "cannot decrypt %s/%s: the key is wrong, or the file is damaged"
                        .formatted(folder, NAME)));
  }

  private static Manifest parse(BackupLocation folder, byte[] text) {
    try {
      return ManifestJsonCodec.parse(decrypt(folder, text));
    } catch (ManifestJsonCodec.Malformed malformed) {
      throw new BackupException(
          ExitCode.DATA,
          "%s/%s is damaged or not a backup: %s".formatted(folder, NAME, malformed.getMessage()));
    }
  }

  /// Returns the manifest of an earlier run, if any. An unfinished manifest is ignored unless it
  /// has a row that identifies the source cluster. Without such a row, the backup could resume on a
  /// cluster that has replaced the source. That cluster has no rows at the backup's timestamp, so
  /// the backup would record every key as deleted (rule N19).
  public Optional<Manifest> begun() throws IOException {
    byte[] text = file.read();
    int whole = ManifestJsonCodec.wholeLines(text);
    if (whole > 0) {
      Manifest before = parse(folder, text);
      if (before.isFinished()) {
        return Optional.of(before);
      }
      if (before.witness().isPresent()) {
        end = whole;
        file.write(end, new byte[0]);
        return Optional.of(before);
      }
    }
    return Optional.empty();
  }

  /// Begins a new backup.
  public Manifest begin(Head first) throws IOException {
    end = 0;
    append(ManifestJsonCodec.line(first));
    return new Manifest(first, List.of(), Optional.empty());
  }

  /// Records a data file, which must already be durable.
  public synchronized void add(Part part) throws IOException {
    append(ManifestJsonCodec.line(part));
  }

  /// Marks the backup as finished by appending the manifest's checksum, and then deletes the files
  /// left by interrupted runs. Deleting earlier could remove the files of a concurrent run.
  public void finish() throws IOException {
    append(ManifestJsonCodec.seal(decrypt(folder, file.read())));
    Manifest finished = parse(folder, file.read());
    Set<String> unlisted = folder.storage().list();
    finished.parts().forEach(part -> unlisted.remove(part.file()));
    finished.head().metadata().ifPresent(metadata -> unlisted.remove(metadata.file()));
    for (String name : unlisted) {
      if (name.matches(CONTENT_NAMES)) {
        folder.storage().delete(name);
      }
    }
  }

  private void append(byte[] line) throws IOException {
    byte[] stored =
        folder.encryption().isPresent() ? folder.encryption().get().encryptLine(line) : line;
    file.write(end, stored);
    end += stored.length;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
