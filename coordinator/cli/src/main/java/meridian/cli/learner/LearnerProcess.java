package meridian.cli.learner;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import meridian.cli.ledger.TrustOptions;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.learner.FederatedLearner;
import meridian.federation.learner.LearnedChains;
import meridian.ledger.audit.AuditFiles;
import meridian.ledger.audit.Export;
import meridian.ledger.audit.FederatedExport;
import meridian.ledger.format.Heads;
import meridian.ledger.learner.Learner;
import meridian.ledger.learner.LearnerCopy;
import meridian.ledger.learner.LearnerReads;
import meridian.ledger.learner.LearnerState;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.storage.StateStore;
import meridian.storage.lmdb.DataDirectory;
import meridian.storage.lmdb.LmdbStores;
import meridian.storage.lmdb.MapLimits;

/// Runs a learner on the calling thread, and its client port on an event loop.
final class LearnerProcess {
  /// The identity stored in a learner's data directory. No server has its node number, so learners
  /// and servers cannot open each other's directories.
  private static final DataDirectory.Identity IDENTITY =
      new DataDirectory.Identity("learner", NodeId.NONE);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration RETENTION = Duration.ofMinutes(5);
  private static final Duration LAG_WARNING = Duration.ofSeconds(30);
  private static final int POLLS_PER_CHECK = 40;

  private final LearnerConfig config;
  private final Consumer<String> log;
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

  /// Guards the learner's state. The lock is fair, so that client reads and block application
  /// cannot starve each other.
  private final Lock lock = new ReentrantLock(true);

  private long polls;
  private boolean isCurrent;

  LearnerProcess(LearnerConfig config, Consumer<String> log) {
    this.config = config;
    this.log = log;
  }

  /// Runs until it fails or is interrupted.
  void followLedger() throws IOException, InterruptedException {
    Heads trusted = TrustOptions.read(config.head());
    if (DataDirectory.isUnused(config.data())) {
      requireHead();
    }
    try (DataDirectory directory =
            DataDirectory.openWithoutRollback(config.data(), IDENTITY, config.storageKeys());
        StateStore disk = LmdbStores.openState(directory, MapLimits.DEFAULT)) {
      var state = new LearnerState(disk, RETENTION.toMillis(), this::admitReads);
      if (!state.isInitialized()) {
        requireHead();
        state.initialize(trusted);
      } else if (config.head().isPresent() && !state.wasInitializedWith(trusted)) {
        throw new IllegalArgumentException(
            config.data()
                + " was started with another head: omit --head, or use a new data directory");
      }
      serve(
          state.copy(),
          state::appliedBlocks,
          host -> new Learner(state, addresses(), config.acceptedSigners(), host)::poll);
    }
  }

  /// Runs until it fails or is interrupted.
  ///
  /// @param export supplies blocks before the servers are asked
  void followFederation(ConfigurationHistory first, Optional<Path> export)
      throws IOException, InterruptedException {
    if (!config.acceptedSigners().isEmpty()) {
      throw new IllegalArgumentException(
          "a federation certifies its own signers: omit --accept-signers");
    }
    Optional<CertifiedHeads> heads =
        config.head().isEmpty()
            ? Optional.empty()
            : Optional.of(AuditFiles.readHeads(config.head().get(), first));
    var identity =
        new DataDirectory.Identity("learner-" + first.domain().federation(), NodeId.NONE);
    try (DataDirectory directory =
            DataDirectory.openWithoutRollback(config.data(), identity, config.storageKeys());
        StateStore disk = LmdbStores.openState(directory, MapLimits.DEFAULT)) {
      var copy = new LearnerCopy(disk, RETENTION.toMillis(), this::admitReads);
      var chains = new LearnedChains(copy, first, heads);
      if (export.isPresent()) {
        log.accept("learner reads the export in " + export.get());
        chains.catchUp(new FederatedExport(new Export(export.get()), first).chains());
      }
      serve(
          copy,
          chains::appliedBlocks,
          host -> new FederatedLearner(chains, addresses(), host)::poll);
    }
  }

  private List<String> addresses() {
    return config.seeds().stream().map(HostPort::toString).toList();
  }

  private void admitReads() {
    lock.unlock();
    lock.lock();
  }

  private void requireHead() {
    if (config.head().isEmpty()) {
      throw new IllegalArgumentException(
          "the first start requires --head: save one with `meridian ledger verify --save-head`; a federation requires --cluster instead");
    }
  }

  /// @param start creates the learner, and returns its periodic task
  private void serve(
      LearnerCopy copy, LongSupplier appliedBlocks, Function<HttpLearnerHost, Runnable> start)
      throws IOException, InterruptedException {
    try (var host = new HttpLearnerHost(config, tasks::add, log);
        var port = new ClientPort(config, new LearnerReads(copy), lock, this::fail)) {
      Runnable learner = start.apply(host);
      log.accept(
          "learner listens on "
              + new HostPort(config.listen().host(), port.port())
              + (config.listenTls().isPresent() ? ", with TLS" : ", without TLS"));
      tasks.add(() -> poll(learner, copy, appliedBlocks, host));
      while (true) {
        Runnable task = tasks.take();
        lock.lock();
        try {
          task.run();
        } finally {
          lock.unlock();
        }
      }
    }
  }

  private void poll(
      Runnable learner, LearnerCopy copy, LongSupplier appliedBlocks, HttpLearnerHost host) {
    learner.run();
    Optional<Instant> snapshot = copy.snapshot().map(ts -> Instant.ofEpochMilli(ts.millis()));
    boolean wasCurrent = isCurrent;
    isCurrent = snapshot.filter(Instant.now().minus(LAG_WARNING)::isBefore).isPresent();
    if (isCurrent && !wasCurrent) {
      log.accept("learner serves the snapshot of " + snapshot.orElseThrow());
    }
    if (++polls % POLLS_PER_CHECK == 0) {
      host.reloadCertificates();
      if (!isCurrent) {
        host.warn(
            "the learner",
            "is behind: it has applied %d blocks, and its snapshot is %s"
                .formatted(
                    appliedBlocks.getAsLong(),
                    snapshot.map(at -> "of " + at).orElse("incomplete")));
      }
    }
    CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, tasks::add)
        .execute(() -> poll(learner, copy, appliedBlocks, host));
  }

  private void fail(Throwable why) {
    tasks.add(
        () -> {
          throw why instanceof RuntimeException unchecked
              ? unchecked
              : new IllegalStateException(why);
        });
  }
}
