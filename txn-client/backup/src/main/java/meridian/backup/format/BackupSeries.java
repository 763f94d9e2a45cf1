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
import meridian.backup.TimestampText;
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

  /// One subdirectory of the series.
  ///
  /// @param feed the name of the change feed that its log reads
  public record Generation(long number, BackupLocation folder, String feed) {
    public boolean hasLog() throws IOException {
      return ChangeLog.existsIn(folder);
    }

    /// Whether its snapshot was completed. It may have been damaged since.
    public boolean isFinished() throws IOException {
      return hasLog()
          || unlessDamaged(() -> ManifestFile.read(folder))
              .filter(Manifest::isFinished)
              .isPresent();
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
  public List<Generation> finished() throws IOException {
    var finished = new ArrayList<Generation>();
    for (Generation generation : all()) {
      if (generation.isFinished()) {
        finished.add(generation);
      }
    }
    return finished;
  }

  /// Deletes the files that the service has written, in reverse order, so that an interruption
  /// leaves a backup with a shorter log, or an unfinished one.
  public void delete(Generation generation) throws IOException {
    Storage files = generation.folder.storage();
    files.delete(ChangeLog.MARKER);
    deleteMatching(files.resolve(ChangeLog.FOLDER), "\\d{12}");
    files.delete(ManifestFile.NAME);
    deleteMatching(files, ManifestFile.CONTENT_NAMES);
  }

  private static void deleteMatching(Storage folder, String names) throws IOException {
    for (String name : folder.list().reversed()) {
      if (name.matches(names + "|lock|incomplete")) {
        folder.delete(name);
      }
    }
    if (folder instanceof LocalStorage(Path directory) && folder.list().isEmpty()) {
      Files.deleteIfExists(directory);
    }
  }

  /// Refuses a generation's directory as the target or the base of another backup.
  public static void refuseGeneration(BackupLocation folder) throws IOException {
    Storage files = folder.storage();
    if (files.resolve(".").toString().matches(".*/full-\\d{6,18}")
        && files.resolve("..").exists(MARKER)) {
      throw new BackupException(
          ExitCode.USAGE,
          folder
              + " belongs to a backup service, which will prune it: take a full backup elsewhere, or copy that directory");
    }
  }

  /// The backups at a location, newest first: those of a series, or else the location itself.
  public static List<BackupLocation> backupsAt(BackupLocation location) throws IOException {
    Optional<BackupSeries> series = find(location);
    if (series.isEmpty()) {
      return List.of(location);
    }
    List<Generation> finished = series.get().finished();
    if (finished.isEmpty()) {
      throw new BackupException(
          ExitCode.DATA,
          location + " has no finished backup yet: see the log of the backup service");
    }
    return finished.reversed().stream().map(Generation::folder).toList();
  }

  /// Opens the backup from which to restore to a time, or else the one that reaches furthest. That
  /// is not the newest one until its log has caught up with its predecessor's.
  public static Backup select(BackupLocation location, Optional<Timestamp> time)
      throws IOException {
    if (find(location).isEmpty()) {
      Backup backup = Backup.open(location);
      return time.isPresent() ? backup.baseFor(time.get()) : backup;
    }
    List<BackupLocation> folders = backupsAt(location);
    return time.isPresent() ? covering(folders, time.get()) : furthest(folders);
  }

  private record Coverage(Backup backup, Timestamp end) {
    static Coverage of(BackupLocation folder) throws IOException {
      Backup backup = Backup.open(folder);
      return new Coverage(backup, backup.end());
    }
  }

  /// Damage to the newest backup is an error, since an earlier one may lack its writes.
  private static Backup furthest(List<BackupLocation> newestFirst) throws IOException {
    Coverage best = Coverage.of(newestFirst.getFirst());
    for (BackupLocation folder : newestFirst.subList(1, newestFirst.size())) {
      Coverage other = unlessDamaged(() -> Coverage.of(folder)).orElse(best);
      best = other.end.isAfter(best.end) ? other : best;
    }
    return best.backup;
  }

  private static Backup covering(List<BackupLocation> newestFirst, Timestamp time)
      throws IOException {
    Optional<Backup> withDamagedLog = Optional.empty();
    for (BackupLocation folder : newestFirst) {
      Optional<Backup> backup =
          unlessDamaged(() -> Backup.open(folder)).filter(one -> !one.timestamp().isAfter(time));
      if (backup.isPresent()) {
        Optional<Timestamp> end = unlessDamaged(backup.get()::end);
        if (end.isEmpty()) {
          withDamagedLog = withDamagedLog.or(() -> backup); // the damage may lie after that time
        } else if (end.get().millis() >= time.millis()) {
          return backup.get();
        }
      }
    }
    return withDamagedLog.orElseThrow(
        () ->
            new BackupException(
                ExitCode.USAGE,
                "no intact backup covers %s: choose a time that `restore --list` shows, or omit --at"
                    .formatted(TimestampText.text(time))));
  }

  private interface Read<T> {
    T get() throws IOException;
  }

  private static <T> Optional<T> unlessDamaged(Read<T> read) throws IOException {
    try {
      return Optional.of(read.get());
    } catch (BackupException failure) {
      if (failure.exitCode() != ExitCode.DATA) {
        throw failure;
      }
      return Optional.empty();
    }
  }
}
