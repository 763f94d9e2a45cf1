package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.zip.Deflater;
import meridian.backup.BackupException;
import meridian.backup.KeyUtils;
import meridian.backup.ProgressReporter;
import meridian.backup.TimestampText;
import meridian.backup.format.Backup;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.CompressionCodec;
import meridian.backup.format.Manifest;
import meridian.backup.job.BackupRun;
import meridian.backup.job.ContinuousBackupRun;
import meridian.backup.service.BackupService;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.model.ChangeFeed;
import meridian.model.KeyRange;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian backup`: writes a consistent snapshot of a running cluster to files.
@Command(
    name = "backup",
    description = "Writes a consistent snapshot of a running cluster to a directory or to S3.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the backup is finished",
      "64:invalid arguments",
      "65:the backup named by --since is damaged or not finished, or the one to resume or follow"
          + " is damaged",
      "69:the cluster is unreachable or refuses the request",
      "73:the directory contains other data, or the S3 service ignores conditional writes",
      "74:a file could not be written or read",
      "75:the cluster no longer has the snapshot of an unfinished backup, or the changes for --follow",
      ExitCode.HELP_NO_PERMISSION
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian backup --connect localhost:7101 --to s3://backups/shop --every 1d --retain 7d",
      "  meridian backup --connect localhost:7101 --to /backups/monday --codec zstd",
      "  meridian backup --connect localhost:7101 --to s3://backups/monday --key-file backup.key",
      "  meridian backup --connect localhost:7101 --to /backups/week --follow",
      "  meridian backup --connect localhost:7101 --to /backups/tuesday --since /backups/monday"
    })
public final class BackupCommand implements Callable<Integer> {
  private static final long PART_BYTES = 64 * 1024 * 1024;

  /// The number of threads that compress and write data files. Each needs a processor, unlike the
  /// threads that prefetch rows.
  private static final int WRITER_THREADS = 4;

  private static final long BYTES_PER_MB = 1_000_000;
  private static final Duration INTERVAL_DEFAULT = Duration.ofSeconds(10);
  private static final Duration KEEP_DEFAULT = Duration.ofDays(1);

  @Mixin private ClusterConnectionOptions connection = new ClusterConnectionOptions();
  @Mixin private StorageOptions storage = new StorageOptions();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description =
          "Where to write the backup: a new directory or s3://BUCKET/PREFIX. The location"
              + " of an interrupted backup resumes that backup.")
  private String location = "";

  @Option(
      names = "--every",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "Run as a service that takes a full backup this often, stores all changes in"
              + " between, verifies the backups and deletes old ones.")
  private Optional<Duration> every = Optional.empty();

  @Option(
      names = "--retain",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "Required with --every: how far back restores must reach. Older backups are deleted.")
  private Optional<Duration> retain = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "DIR",
      description =
          "Write an incremental backup, which holds only what has changed since the"
              + " backup at this location. A restore needs both.")
  private Optional<String> since = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description =
          "Back up only the keys with this prefix: text, a tuple, or 0x and hexadecimal digits.",
      defaultValue = "")
  private String prefix = "";

  @Option(
      names = "--rate",
      paramLabel = "MB",
      description =
          "Read at most this many megabytes per second, to limit the load on the cluster"
              + " and the network (default: no limit).",
      defaultValue = "0")
  private long megabytesPerSecond;

  @Option(
      names = "--full-speed",
      description =
          "Do not slow down while the cluster is busy. The backup finishes sooner, at the"
              + " expense of other clients.")
  private boolean isFullSpeed;

  @Option(
      names = "--codec",
      paramLabel = "gzip|zstd",
      description =
          "The compression method (default: ${DEFAULT-VALUE}). gzip takes more CPU time, but"
              + " needs no native library.",
      defaultValue = "zstd")
  private CompressionCodec codec = CompressionCodec.zstd;

  @Option(
      names = "--compression",
      paramLabel = "LEVEL",
      description =
          "The compression level, from 0 for the fastest to 9 for the smallest files"
              + " (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private int compression;

  @Option(
      names = "--no-metadata",
      description =
          "Back up only keys and values, without users, settings and procedures. --prefix"
              + " implies this.")
  private boolean skipsMetadata;

  @Option(
      names = "--follow",
      description =
          "After the snapshot, keep appending every change until stopped, so that"
              + " `restore --at` can restore any point in time. Repeat the command to resume.")
  private boolean follows;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "How often --follow or --every stores the changes, 100ms to 10m (default: 10s).")
  private Optional<Duration> interval = Optional.empty();

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "How long the cluster retains changes while --follow or --every is down, 1h to 7d (default: 1d).")
  private Optional<Duration> keep = Optional.empty();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    String goOn =
        "; run the same command again: it resumes if the cause is fixed within 30 seconds"
            + (follows ? " or, once the snapshot is finished, within --keep" : "");
    return CommandBody.of(spec, goOn, this::run);
  }

  private void run(PrintWriter out, PrintWriter err) throws IOException {
    if (megabytesPerSecond < 0) {
      throw new BackupException(ExitCode.USAGE, "--rate must be at least 1");
    }
    if (compression < Deflater.NO_COMPRESSION || compression > Deflater.BEST_COMPRESSION) {
      throw new BackupException(ExitCode.USAGE, "--compression must be from 0 to 9");
    }
    checkFollowOption(
        "--interval must be from 100ms to 10m",
        interval,
        Duration.ofMillis(100),
        Duration.ofMinutes(10));
    checkFollowOption(
        "--keep must be from 1h to 7d",
        keep,
        Duration.ofHours(1),
        Duration.ofMillis(ChangeFeed.KEEP_MILLIS_MAX));
    checkServiceOptions();
    var keys = KeyRange.prefix(KeyUtils.parse(prefix));
    BackupLocation folder = storage.folder(location);
    BackupSeries.refuseGeneration(folder);
    Optional<Backup> base =
        since.isPresent()
            ? Optional.of(base(storage.folder(since.get()), keys, err))
            : Optional.empty();
    try (Database database = connection.open(err)) {
      if (follows || every.isPresent()) {
        FederationChecks.refuse(
            database,
            "continuous backup",
            "omit --follow and --every, and take backups with --since");
      }
      folder.storage().requireExclusiveWrites();
      var effort =
          new BackupRun.WriteSettings(
              megabytesPerSecond * BYTES_PER_MB,
              !isFullSpeed,
              codec,
              compression,
              PART_BYTES,
              WRITER_THREADS);
      boolean withMetadata = !skipsMetadata && keys.equals(KeyRange.ALL);
      if (every.isPresent()) {
        var settings =
            new BackupService.Settings(
                every.get(),
                retain.orElseThrow(),
                interval.orElse(INTERVAL_DEFAULT),
                keep.orElse(KEEP_DEFAULT),
                keys,
                withMetadata,
                effort);
        new BackupService(database, BackupSeries.findOrCreate(folder), settings, err).run();
        return;
      }
      var run = new BackupRun(database, folder, keys, base, effort, err);
      Optional<Manifest> finished = follows ? run.finished() : Optional.empty();
      Manifest written = finished.isPresent() ? finished.get() : run.run(withMetadata);
      report(folder, written, out);
      if (follows) {
        new ContinuousBackupRun(
                database, folder, written, interval.orElse(INTERVAL_DEFAULT), compression, err)
            .run(keep.orElse(KEEP_DEFAULT), out);
      }
    }
  }

  private void checkServiceOptions() {
    if (every.isPresent() != retain.isPresent() || (every.isPresent() && since.isPresent())) {
      throw new BackupException(
          ExitCode.USAGE,
          "the backup service requires both --every and --retain, such as --every 1d --retain 7d, and takes no --since");
    }
    if (every.isPresent()
        && (every.get().toSeconds() < 1
            || retain.orElseThrow().compareTo(every.get()) < 0
            || retain.orElseThrow().toDays() > 3650)) {
      throw new BackupException(
          ExitCode.USAGE,
          "--every must be at least 1s, and --retain from --every to 3650d; m means minutes");
    }
  }

  private void checkFollowOption(
      String rule, Optional<Duration> given, Duration min, Duration max) {
    if (given
        .filter(
            time ->
                (!follows && every.isEmpty()) || time.compareTo(min) < 0 || time.compareTo(max) > 0)
        .isPresent()) {
      throw new BackupException(ExitCode.USAGE, rule + ", and requires --follow or --every");
    }
  }

  private static void report(BackupLocation folder, Manifest written, PrintWriter out) {
    out.printf(
        Locale.ROOT,
        "%s has a backup of %s: %,d %s, %,d bytes%s%n",
        folder,
        TimestampText.text(written.head().moment()),
        written.rows(),
        written.head().base().isPresent() ? "changes" : "keys",
        written.bytes(),
        written.head().metadata().isPresent() ? "; and its users, settings and procedures" : "");
  }

  private static Backup base(BackupLocation folder, KeyRange keys, PrintWriter err)
      throws IOException {
    BackupSeries.refuseGeneration(folder);
    Backup base = Backup.open(folder);
    if (!base.keys().equals(keys)) {
      throw new BackupException(
          ExitCode.USAGE,
          "the backup in " + folder + " was made with another --prefix: specify the same prefix");
    }
    base.verify(new ProgressReporter(err, "verified"));
    return base;
  }
}
