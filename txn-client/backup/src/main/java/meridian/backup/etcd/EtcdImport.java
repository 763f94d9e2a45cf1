package meridian.backup.etcd;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.Ticker;
import meridian.backup.etcd.ImportState.Phase;
import meridian.backup.etcd.source.CompactedException;
import meridian.backup.etcd.source.EtcdClient;
import meridian.backup.etcd.source.EtcdEntry;
import meridian.backup.etcd.source.EtcdScan;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;

/// One run of `import --from-etcd`. It claims the import, and continues from the stored phase.
public final class EtcdImport {
  private static final Duration STANDBY_PAUSE = Duration.ofMillis(200);
  private static final String COPY_AGAIN =
      "add --replace to make Meridian match etcd's current revision";

  private static final KeyRange API_SERVER_LEASES =
      KeyRange.prefix(Key.utf8("/registry/leases/kube-system/apiserver-"));

  /// An API server renews every 10 seconds, with a little jitter.
  private static final Duration API_SERVER_SILENCE = Duration.ofSeconds(12);

  /// The outcome of a finished import.
  ///
  /// @param leased how many of the keys had a lease
  /// @param skipped the further keys that could not be imported
  public record Summary(long revision, long keys, long leased, long skipped) {}

  private enum Mode {
    COPY,
    FOLLOW,
    CUTOVER
  }

  private final EtcdClient etcd;
  private final ImportTarget target;
  private final KeyRange keys;
  private final boolean skipsBad;
  private final PrintWriter err;
  private boolean replaces;
  private long checkedRevision;

  /// @param replaces whether to copy anew, overwriting and deleting the keys that differ
  /// @param skipsBad whether to omit the keys that cannot be imported
  public EtcdImport(
      EtcdClient etcd, ImportTarget target, boolean replaces, boolean skipsBad, PrintWriter err) {
    this.etcd = etcd;
    this.target = target;
    this.keys = target.scope().range();
    this.replaces = replaces;
    this.skipsBad = skipsBad;
    this.err = err;
  }

  /// Imports one revision.
  public Summary copy() {
    return explainingFailures(
        () -> {
          claim(Mode.COPY);
          copyRevision();
          Comparison.Totals totals = verify();
          laterChange(totals)
              .ifPresent(change -> err.println("warning: " + change + ", which this copy lacks"));
          return finish(totals);
        });
  }

  /// Imports one revision and all later ones, until another run has completed the cutover.
  ///
  /// @return the last revision
  public long follow() {
    return explainingFailures(
        () -> {
          while (true) {
            try {
              claim(Mode.FOLLOW);
              copyRevision();
              catchUp(RevisionFollower.FOREVER);
            } catch (ImportTarget.SupersededException superseded) {
              ImportState state = awaitCutover().orElseThrow(() -> superseded);
              if (state.phase() == Phase.FINISHED) {
                return state.revision();
              }
              if (!state.owner().isEmpty()) {
                throw superseded;
              }
            }
          }
        });
  }

  /// Applies the remaining revisions and finishes the import, unless etcd still receives writes.
  public Summary cutOver() {
    return explainingFailures(
        () -> {
          claim(Mode.CUTOVER);
          try {
            copyRevision();
            boolean canCatchUp = target.state().phase() != Phase.CONVERTING_LEASES;
            if (canCatchUp) {
              catchUp(etcd.revision(keys));
            }
            long caughtUpNanos = System.nanoTime();
            Comparison.Totals totals = verify();
            awaitApiServers(Duration.ofNanos(System.nanoTime() - caughtUpNanos));
            Optional<String> change = laterChange(totals);
            if (change.isPresent()) {
              throw new BackupException(
                  ExitCode.ABORTED,
                  change.get()
                      + ": stop its writers, and repeat the cutover"
                      + (canCatchUp ? "" : " with --replace"));
            }
            return finish(totals);
          } catch (BackupException | CompactedException failure) {
            target.release();
            throw failure;
          }
        });
  }

  /// An idle kube-apiserver shows that it runs only by renewing its lease object.
  private void awaitApiServers(Duration waited) {
    KeyRange leases = keys.intersect(API_SERVER_LEASES);
    Duration left = API_SERVER_SILENCE.minus(waited);
    if (left.isPositive()
        && !leases.isEmpty()
        && etcd.count(leases, target.state().revision()) > 0) {
      err.printf("waiting %d s to see that no kube-apiserver writes any more%n", left.toSeconds());
      err.flush();
      Ticker.SYSTEM.pause(left);
    }
  }

  private static <T> T explainingFailures(Supplier<T> run) {
    try {
      return run.get();
    } catch (CompactedException compacted) {
      throw new BackupException(
          ExitCode.GONE,
          compacted.getMessage()
              + ", which the import needs: let etcd retain more history, and "
              + COPY_AGAIN);
    } catch (ImportTarget.SupersededException superseded) {
      throw refusal("another run has taken over this import: let that one continue");
    }
  }

  private Optional<ImportState> awaitCutover() {
    var notices = new ProgressReporter(err, "");
    Optional<ImportState> state = target.stored();
    while (state.filter(ImportState::cutover).isPresent()) {
      notices.warnOnce("pausing for a cutover; if that command was interrupted, repeat it");
      Ticker.SYSTEM.pause(STANDBY_PAUSE);
      state = target.stored();
    }
    return state;
  }

  private void claim(Mode mode) {
    Optional<ImportState> before = target.stored();
    long revision = etcd.revision(keys);
    before.ifPresent(state -> checkResumable(state, mode));
    if (!replaces) {
      before.ifPresentOrElse(
          state -> checkNotRewound(state, revision),
          () -> target.forEachRow(row -> refuseExisting(row.entry().key())));
    }
    if (before.isEmpty() || replaces) {
      checkKeys(revision);
    }
    target.claim(
        replaces,
        found -> {
          found.ifPresent(state -> checkResumable(state, mode));
          return found
              .filter(_ -> !replaces)
              .orElse(ImportState.begin(etcd.clusterId(), revision))
              .withCutover(mode == Mode.CUTOVER);
        });
    err.printf(
        "importing %s of etcd cluster %s from revision %d%n",
        target.scope(), etcd.clusterId(), target.state().revision());
  }

  private void checkResumable(ImportState state, Mode mode) {
    // Even with --replace: a supervisor may restart a follower after applications have switched.
    if (state.phase() == Phase.FINISHED) {
      throw refusal(
          "the import of %s has already finished, at revision %d: to import again, first run with --forget"
              .formatted(target.scope(), state.revision()));
    }
    if (!state.cluster().equals(etcd.clusterId())) {
      throw refusal(
          "this import began with etcd cluster %s, not %s: correct the address, or first run with --forget"
              .formatted(state.cluster(), etcd.clusterId()));
    }
    if (mode == Mode.COPY && (state.phase() == Phase.FOLLOWING || state.cutover())) {
      throw refusal(
          "this import follows etcd: continue it with --follow, or finish it with --cutover");
    }
    if (mode == Mode.FOLLOW && state.cutover()) {
      throw new ImportTarget.SupersededException();
    }
    if (mode == Mode.FOLLOW && state.phase() == Phase.CONVERTING_LEASES && !replaces) {
      throw refusal(
          "leased keys have begun to expire: finish the import with --cutover, or " + COPY_AGAIN);
    }
  }

  private static void checkNotRewound(ImportState state, long revision) {
    if (revision < state.revision()) {
      throw refusal(
          "etcd is at revision %d, before the imported %d, so it was restored or replaced: correct the address, or %s"
              .formatted(revision, state.revision(), COPY_AGAIN));
    }
  }

  private static void refuseExisting(Key key) {
    throw refusal(
        "Meridian already has the key %s: select other keys with --prefix, or add --replace to overwrite and delete all that differ from etcd"
            .formatted(key));
  }

  private static BackupException refusal(String message) {
    return new BackupException(ExitCode.CANNOT_CREATE, message);
  }

  /// Names every key that cannot be imported.
  private void checkKeys(long revision) {
    var progress = new ProgressReporter(err, "checked");
    long bad = 0;
    EtcdScan scan = etcd.scan(keys, revision);
    for (var entry = scan.next(); entry.isPresent(); entry = scan.next()) {
      Optional<String> complaint = target.scope().complaintAbout(entry.get());
      if (complaint.isPresent()) {
        err.println("cannot import " + complaint.get());
        bad++;
      }
      progress.add(1, entry.get().row().size());
    }
    if (bad > 0 && !skipsBad) {
      throw new BackupException(
          ExitCode.DATA,
          bad + " of etcd's keys cannot be imported: change them, or omit them with --bad skip");
    }
    checkedRevision = revision;
  }

  /// Completes the initial copy. It writes only differences, so a resumed copy needs no position.
  private void copyRevision() {
    if (target.state().phase() != Phase.COPYING) {
      return;
    }
    var progress = new ProgressReporter(err, "copied");
    target.load(
        write ->
            Comparison.run(
                etcd.scan(keys, target.state().revision()),
                target,
                progress,
                difference -> {
                  if (!difference.isMissing() && !replaces) {
                    refuseExisting(difference.repair().key());
                  }
                  write.accept(difference.repair());
                }));
    replaces = false;
    err.println(progress);
  }

  private void catchUp(long goal) {
    target.commit(target.state().in(Phase.FOLLOWING));
    while (target.state().revision() < goal) {
      checkNotRewound(target.state(), etcd.revision(keys));
      try {
        if (target.state().hasPartialRevision()) {
          etcd.count(keys, target.state().revision()); // fails if the revision is compacted
        } else {
          // Either side may have lost data since the last watch. An etcd that is created anew with
          // the same settings even has the same ID.
          verify();
        }
        new RevisionFollower(etcd, target, skipsBad, err).run(goal);
      } catch (CompactedException compacted) {
        long current = etcd.revision(keys);
        if (compare(current).differences() > 0) {
          throw compacted;
        }
        target.commit(target.state().at(current));
      }
    }
  }

  private Comparison.Totals compare(long revision) {
    return Comparison.run(
        etcd.scan(keys, revision), target, new ProgressReporter(err, "compared"), _ -> {});
  }

  private Comparison.Totals verify() {
    long revision = target.state().revision();
    Comparison.Totals totals = compare(revision);
    if (totals.differences() > 0) {
      totals.examples().forEach(err::println);
      throw new BackupException(
          ExitCode.FAILED,
          "Meridian differs from etcd's revision %d in %d of the keys, because another client wrote to Meridian or one side lost data: %s"
              .formatted(revision, totals.differences(), COPY_AGAIN));
    }
    if (totals.skipped() > 0 && checkedRevision != revision) {
      checkKeys(revision);
    }
    err.printf(
        "compared %d keys with etcd's revision %d: no differences%n", totals.keys(), revision);
    return totals;
  }

  /// Describes a change in etcd after the imported revision. The end of a lease does not count,
  /// since leases keep expiring after their holders have stopped.
  private Optional<String> laterChange(Comparison.Totals imported) {
    long revision = target.state().revision();
    long current = etcd.revision(keys);
    if (current == revision) {
      return Optional.empty();
    }
    long remaining = 0;
    EtcdScan scan = etcd.scanKeys(keys, current);
    for (var entry = scan.next(); entry.isPresent(); entry = scan.next()) {
      if (entry.get().revision() > revision) {
        return Optional.of(
            "etcd has a write of %s after revision %d".formatted(entry.get().key(), revision));
      }
      remaining++;
    }
    return remaining == imported.keys() + imported.skipped()
        ? Optional.empty()
        : deletedKey(revision, current)
            .map(key -> "etcd has a deletion of %s after revision %d".formatted(key, revision));
  }

  /// Finds an imported key that was deleted, other than with its lease, between two revisions
  /// without puts.
  private Optional<Key> deletedKey(long from, long to) {
    EtcdScan before = etcd.scan(keys, from);
    EtcdScan after = etcd.scanKeys(keys, to);
    Optional<EtcdEntry> kept = after.next();
    long endedLease = 0; // saves a call for each further key of that lease
    for (var next = before.next(); next.isPresent(); next = before.next()) {
      EtcdEntry entry = next.get();
      if (kept.isPresent() && kept.get().key().equals(entry.key())) {
        kept = after.next();
      } else if (entry.isLeased()
          && (entry.lease() == endedLease || etcd.lease(entry.lease()).isEmpty())) {
        endedLease = entry.lease();
      } else if (target.scope().complaintAbout(entry).isEmpty()) {
        return Optional.of(entry.key());
      }
    }
    return Optional.empty();
  }

  private Summary finish(Comparison.Totals totals) {
    if (target.scope().isForEtcdApi()) {
      new LeaseCopier(etcd, target).run(new ProgressReporter(err, "copied the leases in"));
    } else if (totals.leased() > 0) {
      target.commit(target.state().in(Phase.CONVERTING_LEASES));
      new LeaseConverter(etcd, target).run(new ProgressReporter(err, "set the deadlines of"));
    }
    target.confirm();
    target.finish();
    target.confirm(); // a recovery may have kept this commit, and lost earlier ones
    return new Summary(target.state().revision(), totals.keys(), totals.leased(), totals.skipped());
  }
}
