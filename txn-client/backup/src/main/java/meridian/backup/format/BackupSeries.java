package meridian.backup.format;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.backup.BackupException;
import meridian.backup.store.BackupLocation;
import meridian.backup.store.LocalStorage;
import meridian.backup.store.Storage;
import meridian.exit.ExitCode;
import meridian.model.Timestamp;

/// The location of a backup service: numbered generations, each a full backup with its own change
/// log. No generation depends on another, so deleting one breaks no chain.
///
/// @param id distinguishes this series' change feeds from those of others
public record BackupSeries(BackupLocation root, String id) {
  private static final String MARKER = "series";
  private static final String HEADER = "meridian backup series 1 ";
  private static final int ID_BYTES = 6;

  /// How many logs can overlap: the current one, a damaged successor, and its replacement.
  private static final int OVERLAPPING_MAX = 3;

  /// One subdirectory of the series.
  ///
  /// @param feed the name of the change feed that its log reads
  public record Generation(long number, BackupLocation folder, String feed) {
    /// Whether its snapshot is complete.
    public boolean isFinished() throws IOException {
      try {
        return ManifestFile.read(folder).isFinished();
      } catch (BackupException failure) {
        if (failure.exitCode() != ExitCode.DATA) {
          throw failure;
        }
        return false;
      }
    }

    /// Whether its log has begun. Until then, restores use it only if there is no other.
    public boolean isEstablished() throws IOException {
      return ChangeLog.existsIn(folder);
    }

    @Override
    public String toString() {
      return folder.toString();
    }
  }

  /// @throws BackupException if the location has a series with another encryption key
  public static Optional<BackupSeries> find(BackupLocation root) throws IOException {
    if (!root.storage().list().contains(MARKER)) {
      return Optional.empty();
    }
    String text = "";
    InputStream file = root.read(MARKER);
    try (file) {
      text = new String(file.readNBytes(100), StandardCharsets.UTF_8).strip();
    } catch (IOException undecryptable) {
      // Reported below, like a file that is read without its key.
    }
    if (!text.matches(HEADER + "\\p{XDigit}+")) {
      throw new BackupException(
          ExitCode.USAGE,
          "cannot read %s/%s: specify the --key-file that these backups were made with, if any"
              .formatted(root, MARKER));
    }
    return Optional.of(new BackupSeries(root, text.substring(HEADER.length())));
  }

  /// @throws BackupException if the location has other files
  public static BackupSeries findOrCreate(BackupLocation root) throws IOException {
    // A directory may have the files of an interrupted Storage.create, or be a volume's root.
    if (Set.of("lock", "incomplete", "lost+found").containsAll(root.storage().list())) {
      var id = new byte[ID_BYTES];
      new SecureRandom().nextBytes(id);
      try {
        root.create(
            MARKER,
            (HEADER + HexFormat.of().formatHex(id) + "\n").getBytes(StandardCharsets.UTF_8));
      } catch (BackupException failure) {
        return find(root).orElseThrow(() -> failure); // another instance may have been faster
      }
    }
    return find(root)
        .orElseThrow(
            () ->
                new BackupException(
                    ExitCode.CANNOT_CREATE,
                    root
                        + " has other files in it: give the backup service a new or an empty directory"));
  }

  public Generation generation(long number) {
    return new Generation(
        number,
        root.resolve(String.format(Locale.ROOT, "full-%06d", number)),
        "backup-" + id + "-" + number);
  }

  /// All generations, including unfinished ones, oldest first.
  public List<Generation> all() throws IOException {
    return root.storage().list().stream()
        .filter(name -> name.matches("full-\\d{6,18}/?"))
        .map(name -> Long.valueOf(name.replaceAll("\\D", "")))
        .sorted()
        .map(this::generation)
        .toList();
  }

  /// The generations that can be restored, oldest first.
  public List<Generation> established() throws IOException {
    var established = new ArrayList<Generation>();
    for (Generation generation : all()) {
      if (generation.isEstablished()) {
        established.add(generation);
      }
    }
    return established;
  }

  /// Deletes the snapshot before the log, so that an interruption leaves nothing that looks whole.
  public void delete(Generation generation) throws IOException {
    Storage files = generation.folder.storage();
    for (Storage folder : List.of(files, files.resolve(ChangeLog.FOLDER))) {
      for (String name : folder.list()) {
        if (!name.matches(ChangeLog.FOLDER + "/?")) {
          folder.delete(name);
        }
      }
    }
    if (files instanceof LocalStorage(Path directory)) {
      files.delete(ChangeLog.FOLDER);
      Files.deleteIfExists(directory);
    }
  }

  /// The backups at a location: those of a series, or else the location itself. The one that
  /// reaches furthest is first. That is not the last one taken while its log is still catching up.
  public static List<BackupLocation> backupsAt(BackupLocation location) throws IOException {
    Optional<BackupSeries> series = find(location);
    if (series.isEmpty()) {
      return List.of(location);
    }
    List<Generation> established = series.get().established();
    if (established.isEmpty()) {
      for (Generation generation : series.get().all().reversed()) {
        if (generation.isFinished()) {
          return List.of(generation.folder());
        }
      }
      throw new BackupException(
          ExitCode.DATA,
          location + " has no finished backup yet: see the log of the backup service");
    }
    var folders = new ArrayList<>(established.reversed().stream().map(Generation::folder).toList());
    // A damaged newest backup stays first, so that it is reported.
    Timestamp furthest = end(folders.getFirst()).orElse(Timestamp.MAX);
    for (int i = 1; i < Math.min(folders.size(), OVERLAPPING_MAX); i++) {
      Timestamp end = end(folders.get(i)).orElse(Timestamp.ZERO);
      if (end.isAfter(furthest)) {
        furthest = end;
        folders.addFirst(folders.remove(i));
      }
    }
    return folders;
  }

  /// Returns empty for a damaged backup.
  private static Optional<Timestamp> end(BackupLocation folder) throws IOException {
    try {
      return Optional.of(Backup.open(folder).end());
    } catch (BackupException failure) {
      if (failure.exitCode() != ExitCode.DATA) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /// Whether a backup belongs to a series, and so will be pruned.
  public static boolean contains(BackupLocation folder) throws IOException {
    return folder.toString().matches(".*full-\\d{6,}/?")
        && folder.resolve("..").storage().exists(MARKER);
  }

  /// Opens the backup from which to restore to a time, or else the newest one.
  public static Backup select(BackupLocation location, Optional<Timestamp> time)
      throws IOException {
    List<BackupLocation> folders = backupsAt(location);
    if (time.isEmpty()) {
      return Backup.open(folders.getFirst());
    }
    for (BackupLocation folder : folders.subList(0, folders.size() - 1)) {
      try {
        Backup backup = Backup.open(folder);
        if (!backup.timestamp().isAfter(time.get())) {
          return backup;
        }
      } catch (BackupException failure) {
        // Skipping a damaged backup is safe: an earlier one refuses a time beyond its log.
        if (failure.exitCode() != ExitCode.DATA) {
          throw failure;
        }
      }
    }
    return Backup.open(folders.getLast()).baseFor(time.get());
  }
}
