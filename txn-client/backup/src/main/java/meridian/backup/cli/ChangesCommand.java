package meridian.backup.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.backup.BackupException;
import meridian.backup.KeyUtils;
import meridian.backup.Ticker;
import meridian.backup.TimestampText;
import meridian.backup.feed.EventFile;
import meridian.backup.feed.EventFormat;
import meridian.backup.feed.EventOutput;
import meridian.backup.feed.FeedReader;
import meridian.backup.feed.KeyEventWriter;
import meridian.backup.feed.OutputProgress;
import meridian.backup.feed.SyncPoints;
import meridian.backup.feed.TableEventWriter;
import meridian.backup.feed.TruncationMarker;
import meridian.backup.job.PinnedSnapshot;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.PermanentException;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.exit.ExitCode;
import meridian.model.ChangeFeed;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.InvalidRequest;
import meridian.txn.WatchToken;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian changes`: change data capture for other programs.
@Command(
    name = "changes",
    description = "Writes the committed changes of keys or SQL tables as JSON lines.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:all changes up to the present were written",
      "64:invalid arguments",
      "65:a table definition cannot be read",
      "69:the cluster is unreachable or refuses the request",
      "73:the file has other content, or is in use",
      "74:the output could not be written",
      "75:the cluster no longer has the changes",
      ExitCode.HELP_NO_PERMISSION
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian changes --connect localhost:7101 --prefix order/ --follow",
      "  meridian changes --connect localhost:7101 --feed search --to changes.jsonl",
      "  meridian changes --connect localhost:7101 --feed search --confirm TOKEN",
      "  meridian changes --connect localhost:7101 --table orders --snapshot --follow"
    })
public final class ChangesCommand implements Callable<Integer> {
  private static final Duration SYNC_INTERVAL = Duration.ofSeconds(5);
  private static final long BYTES_PER_MB = 1_000_000;
  private static final Set<String> CONFIRM_OPTIONS =
      Set.of("--confirm", "--feed", "--table", "--connect", "--tls");

  @Mixin private ClusterConnectionOptions connection = new ClusterConnectionOptions();

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Only the keys with this prefix: text, a tuple, or 0x and hexadecimal digits.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = "Write the changes of this SQL table's rows, in Debezium's format. Repeatable.")
  private List<String> tables = new ArrayList<>();

  @Option(
      names = "--feed",
      paramLabel = "NAME",
      description =
          "Start at the position of this feed. With --to, changes are confirmed to the"
              + " feed once the file is synced. Changes on standard output are confirmed only by"
              + " a later --after or --confirm.")
  private Optional<String> feedName = Optional.empty();

  @Option(
      names = "--no-confirm",
      description =
          "Do not confirm the changes that are written to the file of --to. Confirm them"
              + " later with --after or --confirm.")
  private boolean skipsConfirm;

  @Option(
      names = "--confirm",
      paramLabel = "TOKEN",
      description =
          "Write nothing, but confirm to the feed that the consumer has stored all"
              + " changes up to this token.")
  private Optional<String> confirmed = Optional.empty();

  @Option(
      names = "--after",
      paramLabel = "TOKEN|TIME",
      description =
          "Start after a token from the output, or after a time such as 2026-12-22T04:00:00Z.")
  private Optional<String> after = Optional.empty();

  @Option(
      names = "--snapshot",
      description = "First write the current contents, and then the changes after them.")
  private boolean hasSnapshot;

  @Option(names = "--follow", description = "Keep waiting for new changes.")
  private boolean follows;

  @Option(
      names = "--resolved",
      description =
          "Also write a line with a new token every few seconds, so that a consumer's"
              + " position advances while nothing changes.")
  private boolean reportsProgress;

  @Option(
      names = "--to",
      paramLabel = "FILE",
      description =
          "Append to this file, and sync it before advancing the feed (default: standard output).")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--rotate",
      paramLabel = "MB",
      description = "Rename the file to FILE.MILLISECONDS at this size, between transactions.")
  private Optional<Integer> rotateMegabytes = Optional.empty();

  @Option(
      names = "--no-truncate",
      description = "With --table, write a deletion for each row instead of a truncation.")
  private boolean expandsTruncation;

  @Spec private CommandSpec spec;

  /// The resume tokens of recently synced output. If a snapshot was requested, there are none until
  /// the snapshot is synced.
  private SyncPoints synced = new SyncPoints();

  /// The latest timestamp that was synced, and so may be confirmed.
  private Timestamp reached = Timestamp.ZERO;

  private Optional<OutputProgress> progress = Optional.empty();

  /// The changes before the usual start that this run is fetching, until it has synced them.
  private Optional<OutputProgress.Gap> missed = Optional.empty();

  private BooleanSupplier isStopRequested = () -> false;

  /// Present from a truncation until the lines that it may have destroyed are synced again.
  private Optional<TruncationMarker> marker = Optional.empty();

  @Override
  public Integer call() {
    // Only the lines in a file are confirmed, so only these are worth waiting for.
    if (file.isEmpty()) {
      return CommandBody.of(spec, "", (_, err) -> run(err));
    }
    try (var signal = new StopSignal()) {
      isStopRequested = signal::isRaised;
      return CommandBody.of(spec, "", (_, err) -> run(err));
    }
  }

  private void run(PrintWriter err) throws IOException {
    if (confirmed.isPresent()) {
      confirm(confirmed.get(), err);
      return;
    }
    // Nothing shows that the reader of a pipe or a device has stored what was written to it.
    refuseIf(
        file.filter(path -> Files.exists(path) && !Files.isRegularFile(path)).isPresent(),
        "--to requires a regular file: omit it to write to standard output");
    refuseIf(
        prefix.isPresent() && (!tables.isEmpty() || feedName.isPresent()),
        "--table and --feed select their own keys: omit --prefix");
    refuseIf(hasSnapshot && after.isPresent(), "specify only one of --snapshot and --after");
    refuseIf(skipsConfirm && feedName.isEmpty(), "--no-confirm requires --feed");
    refuseIf(
        !follows && !hasSnapshot && after.isEmpty() && feedName.isEmpty(),
        "specify --follow, or a start: --feed, --after or --snapshot");
    refuseIf(expandsTruncation && tables.isEmpty(), "--no-truncate requires --table");
    refuseIf(
        rotateMegabytes
            .filter(size -> size < 1 || file.isEmpty() || feedName.isEmpty())
            .isPresent(),
        "--rotate must be at least 1, and requires --to and --feed");
    Optional<WatchToken> start = after.map(ChangesCommand::position);
    marker = file.map(TruncationMarker::new).filter(TruncationMarker::exists);
    if (start.isEmpty()
        && !hasSnapshot
        && marker.isPresent()
        && marker.get().gap(Optional.empty()).isEmpty()) {
      throw gap();
    }
    try (Database database = connection.open(err)) {
      if (feedName.isPresent()) {
        FederationChecks.refuse(database, "--feed", "use --follow, and resume with --after");
      }
      Optional<ChangeFeed> feed = feedName.map(name -> feed(database, name));
      reached = feed.map(ChangeFeed::position).orElse(Timestamp.ZERO);
      KeyRange keys = keys(feed);
      Optional<WatchToken> first =
          start.or(() -> feed.map(named -> WatchToken.after(named.position())));
      if (file.isPresent()) {
        String source = feedName.orElse("keys " + prefix.orElse("") + tables);
        progress = Optional.of(new OutputProgress(file.get(), source, err));
      }
      while (true) {
        try {
          write(database, keys, feed, first, err);
          return;
        } catch (PermanentException never) {
          if (missed.isEmpty() || never.errorReason() != ErrorReason.SNAPSHOT_TOO_OLD) {
            throw never;
          }
          throw tooOld(missed.get());
        } catch (EventFile.Displaced rotated) {
          if (rotated.isTruncated) {
            rewind(err);
          }
          err.println(
              "warning: "
                  + rotated.getMessage()
                  + ": reopening it, and repeating the latest changes");
          err.flush();
        }
      }
    } catch (PermanentException never) {
      throw FeedReader.explained(never, "start again with --snapshot");
    }
  }

  private void confirm(String token, PrintWriter err) {
    var given = spec.commandLine().getParseResult().matchedOptions();
    refuseIf(
        feedName.isEmpty()
            || !given.stream().allMatch(option -> CONFIRM_OPTIONS.contains(option.longestName())),
        "--confirm requires --feed, and takes no options for the output");
    refuseIf(!isToken(token), "--confirm expects a token from the output of this feed");
    WatchToken position = position(token);
    try (Database database = connection.open(err)) {
      ChangeFeed feed = feed(database, feedName.orElseThrow());
      refuseIf(
          !position.range().covers(keys(Optional.of(feed)))
              || (position.cluster() != 0 && position.cluster() != database.epoch().cluster()),
          "the token is from other keys or another cluster: use one from the output of this feed");
      database.feeds().confirm(feed, position.cursor().timestamp());
    }
  }

  /// Whether the feed advances behind the output. Only a synced file proves delivery: the lines in
  /// a pipe are lost if its reader crashes (rule W13).
  private boolean confirmsOutput() {
    return file.isPresent() && !skipsConfirm;
  }

  /// Returns the failure for missed changes that have proved too old.
  private BackupException tooOld(OutputProgress.Gap gap) {
    if (marker.isPresent()) {
      return gap();
    }
    return new BackupException(
        ExitCode.GONE,
        "%s, and the cluster no longer has the changes after %s: start again with --snapshot, or skip them %s"
            .formatted(
                gap.cause(),
                TimestampText.text(gap.after()),
                feedName.isPresent()
                    ? "with --after " + WatchToken.after(reached).format()
                    : "by deleting the file"));
  }

  private void findMissed(EventOutput out, Optional<ChangeFeed> feed, PrintWriter err)
      throws IOException {
    missed = progress.orElseThrow().gap(out.lastToken(), feed.map(ChangeFeed::position));
    if (marker.isPresent()) {
      missed = marker.get().gap(out.lastToken()).or(() -> missed);
    }
    if (missed.isPresent()) {
      if (missed.get().after().equals(Timestamp.ZERO)) {
        throw gap();
      }
      err.printf(
          "warning: %s: continuing after %s%n",
          missed.get().cause(), TimestampText.text(missed.get().after()));
      err.flush();
    }
  }

  private BackupException gap() {
    return new BackupException(
        ExitCode.IO,
        file.orElseThrow()
            + " was truncated by another program, and its copy may lack lines: start again with --after and the copy's last token, or with --snapshot");
  }

  /// A failure must not prevent the repair, and the checkpoint still shows the gap to a restart.
  private void markGap(PrintWriter err) {
    var created = new TruncationMarker(file.orElseThrow());
    try {
      created.write(synced.last());
      marker = Optional.of(created);
    } catch (IOException failure) {
      err.printf(
          "warning: cannot create %s (%s): if this command stops now, start it with --after and the copy's last token%n",
          created.path(), failure);
      err.flush();
    }
  }

  private void rewind(PrintWriter err) throws IOException {
    boolean hadSynced = synced.last().isPresent();
    try {
      synced.rewind(file.orElseThrow());
    } catch (IOException unreadable) {
      synced = new SyncPoints(); // No point is known to have survived.
      throw unreadable;
    } finally {
      markGap(err);
    }
    if (hadSynced && synced.last().isEmpty()) {
      throw gap();
    }
  }

  /// Warns that lines removed from the output file will not be written again. Only the operator can
  /// tell whether they were copied elsewhere first.
  private void warnOfEmptyFile(Timestamp start, PrintWriter err) {
    err.printf(
        "warning: %s is empty, and changes up to %s are not written again: if your copies of it lack any, start again with --after and their last token, or with --snapshot%n",
        file.orElseThrow(), TimestampText.text(start));
    err.flush();
  }

  private void write(
      Database database,
      KeyRange keys,
      Optional<ChangeFeed> feed,
      Optional<WatchToken> first,
      PrintWriter err)
      throws IOException {
    long rotateBytes = rotateMegabytes.map(size -> size * BYTES_PER_MB).orElse(Long.MAX_VALUE);
    boolean resumes = synced.last().isEmpty() && after.isEmpty() && !hasSnapshot;
    boolean continuesFile = resumes && file.filter(Files::exists).isPresent();
    try (var out = new EventOutput(file, rotateBytes)) {
      if (resumes && file.isPresent()) {
        findMissed(out, feed, err);
      }
      Optional<WatchToken> start = missed.map(gap -> WatchToken.after(gap.after())).or(() -> first);
      From from =
          synced
              .last()
              .map(From::after)
              .orElseGet(() -> from(start.or(() -> out.lastToken().map(ChangesCommand::position))));
      try (Watch watch =
          FeedReader.open(database, keys, from.withOldValues(), Ticker.SYSTEM, err)) {
        if (continuesFile && out.lacksToken() && missed.isEmpty()) {
          warnOfEmptyFile(watch.start(), err);
        }
        copy(database, keys, watch, feed, out, err);
        if (feed.isPresent() && !confirmsOutput()) {
          err.println(
              "note: the feed keeps these changes until you pass their token to --confirm or --after");
        }
        err.println("continue with --after " + watch.token());
        err.flush();
      }
    }
  }

  private void copy(
      Database database,
      KeyRange keys,
      Watch watch,
      Optional<ChangeFeed> feed,
      EventOutput out,
      PrintWriter err)
      throws IOException {
    Timestamp end = follows ? Timestamp.MAX : PinnedSnapshot.afterAllCommits(database, keys);
    boolean isFirst = synced.last().isEmpty();
    boolean writesSnapshot = hasSnapshot && isFirst;
    if (progress.isPresent()) {
      progress.get().opened(out, writesSnapshot ? Timestamp.ZERO : watch.start());
    }
    if (!writesSnapshot) {
      synced.add(out.contents(), watch.token());
    }
    try (EventFormat format =
        tables.isEmpty()
            ? new KeyEventWriter(out)
            : new TableEventWriter(database, tables, expandsTruncation, out)) {
      if (format instanceof TableEventWriter rows) {
        rows.start(watch.start(), writesSnapshot);
        out.endRevision(watch::token);
      }
      var lines = new Lines(format, out, follows && feed.isEmpty());
      if (!writesSnapshot || format instanceof TableEventWriter) {
        lines.recordStart(watch.start(), watch::token);
      }
      // A token tells what the consumer has received, whereas a time may be a mere look ahead.
      boolean confirmsStart = after.filter(text -> skipsConfirm || isToken(text)).isPresent();
      if (feed.isPresent() && !confirmsOutput() && confirmsStart && isFirst) {
        database.feeds().confirm(feed.get(), watch.start());
      }
      new FeedReader(
              database,
              watch,
              feed.filter(_ -> confirmsOutput()),
              Timestamp.ZERO,
              Ticker.SYSTEM,
              err)
          .copy(lines, SYNC_INTERVAL, end);
    }
  }

  private From from(Optional<WatchToken> start) {
    if (hasSnapshot) {
      // For tables, the watch needs no initial snapshot: TableEventWriter scans the selected
      // tables itself.
      return tables.isEmpty() ? From.snapshot() : From.now();
    }
    return start.map(token -> From.after(token.format())).orElse(From.now());
  }

  private KeyRange keys(Optional<ChangeFeed> feed) {
    KeyRange keys =
        feed.map(ChangeFeed::keys)
            .orElseGet(() -> KeyRange.prefix(KeyUtils.parse(prefix.orElse(""))));
    if (tables.isEmpty()) {
      return keys;
    }
    refuseIf(
        !keys.covers(TableEventWriter.KEYS),
        "the feed does not cover tables: create one with --prefix sql");
    return TableEventWriter.KEYS;
  }

  private static ChangeFeed feed(Database database, String name) {
    return database
        .feeds()
        .find(name)
        .orElseThrow(
            () ->
                new BackupException(
                    ExitCode.USAGE,
                    "there is no feed %s: see `meridian admin feed`".formatted(name)));
  }

  private static boolean isToken(String text) {
    return text.startsWith("w");
  }

  private static WatchToken position(String text) {
    try {
      WatchToken token =
          isToken(text) ? WatchToken.parse(text) : WatchToken.after(TimestampText.parse(text));
      refuseIf(
          token.isInSnapshot() || token.cursor().key().isPresent(),
          "the token is from the middle of a revision: use one that this command has written");
      return token;
    } catch (InvalidRequest damaged) {
      throw new BackupException(ExitCode.USAGE, String.valueOf(damaged.getMessage()));
    }
  }

  private static void refuseIf(boolean isWrong, String why) {
    if (isWrong) {
      throw new BackupException(ExitCode.USAGE, why);
    }
  }

  private final class Lines implements FeedReader.Sink {
    private final EventFormat format;
    private final EventOutput out;
    private final boolean resumesFromFile;
    private Optional<Revision> lastComplete = Optional.empty();
    private boolean isWithinRevision;

    Lines(EventFormat format, EventOutput out, boolean resumesFromFile) {
      this.format = format;
      this.out = out;
      this.resumesFromFile = resumesFromFile;
    }

    /// Writes an initial resume token if the output file has none. Without a token, a restart would
    /// skip the changes made since this run began.
    void recordStart(Timestamp start, Supplier<String> token) throws IOException {
      if (resumesFromFile && out.lacksToken()) {
        resolved(start, token);
        out.sync();
      }
    }

    private void resolved(Timestamp time, Supplier<String> token) throws IOException {
      KeyEventWriter.stamp(out.add("resolved"), time);
      out.endRevision(token);
    }

    @Override
    public void add(Revision revision) throws IOException {
      format.write(revision);
      isWithinRevision = !revision.isComplete();
      if (revision.isComplete()) {
        lastComplete = Optional.of(revision);
        out.endRevision(revision::token);
        recordStart(
            revision.timestamp(),
            revision::token); // an empty snapshot writes no line that could carry a token
      }
    }

    /// Ends a repair at once: a restart could repeat it only within the MVCC retention.
    @Override
    public boolean isFull() {
      return marker.isPresent()
          && lastComplete.filter(last -> !last.timestamp().isBefore(reached)).isPresent();
    }

    @Override
    public boolean isStopped() {
      return isStopRequested.getAsBoolean() && !isWithinRevision;
    }

    @Override
    public void idle() throws IOException {
      out.flush();
    }

    @Override
    public void sync(Timestamp through, String token) throws IOException {
      if (reportsProgress && WatchToken.parse(token).cursor().timestamp().equals(through)) {
        resolved(through, () -> token);
      }
      out.sync();
      if (lastComplete.isPresent()) {
        synced.add(out.contents(), lastComplete.get().token());
        progress.ifPresent(own -> own.save(out, through));
        if (file.isPresent() && !through.isBefore(reached)) {
          reached = through;
          missed = Optional.empty();
          if (marker.isPresent()) {
            Files.deleteIfExists(marker.get().path());
            marker = Optional.empty();
          }
        }
      }
    }
  }
}
