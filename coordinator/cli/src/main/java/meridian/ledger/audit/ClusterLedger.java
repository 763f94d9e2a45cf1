package meridian.ledger.audit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.LedgerRequest;
import meridian.admin.LedgerStatus;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.exit.ExitCode;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Head;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// The chains of a running cluster, read from all servers through one of them.
public final class ClusterLedger implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final int CONCURRENT_REQUESTS = 16;

  /// The state of the ledger, as reported by all reachable servers.
  ///
  /// @param shards the shards that own keys
  /// @param time the latest clock reading of any server
  private record Survey(
      SortedMap<ShardId, RemoteChain> chains, List<ShardId> shards, Timestamp time) {
    boolean hasClosed(ShardId shard, Timestamp ts) {
      return chains.containsKey(shard)
          && !chains.get(shard).certified().header().closed().isBefore(ts);
    }

    boolean hasCertified(ShardId shard, Timestamp ts) {
      return chains.containsKey(shard)
          && chains.get(shard).copies().stream()
              .anyMatch(copy -> !copy.completeThrough().isBefore(ts));
    }
  }

  private final AdminClient client;
  private final Duration wait;
  private final Consumer<String> warnings;
  private final Set<String> warned = new HashSet<>();

  /// @param wait how long to wait for recent commits to be certified
  public ClusterLedger(AdminClient client, Duration wait, Consumer<String> warnings) {
    this.client = client;
    this.wait = wait;
    this.warnings = warnings;
  }

  /// Returns each shard's chain up to its newest certified block, without waiting.
  public List<CertifiedChain> chains() {
    return List.copyOf(remoteChains().values());
  }

  SortedMap<ShardId, RemoteChain> remoteChains() {
    return survey().chains();
  }

  /// Returns the chains of all shards. Unless the configured wait is zero, they include every
  /// commit before this call.
  public List<CertifiedChain> currentChains() {
    return await(_ -> true, wait.isZero() ? Timestamp.ZERO : survey().time());
  }

  /// Waits until the selected shards' chains are certified through `ts`, and returns all chains.
  public List<CertifiedChain> await(Predicate<ShardId> isSelected, Timestamp ts) {
    long start = System.nanoTime();
    while (true) {
      Survey survey = survey();
      List<ShardId> behind =
          survey.shards().stream()
              .filter(isSelected)
              .filter(shard -> !survey.hasCertified(shard, ts))
              .toList();
      if (behind.isEmpty()) {
        return List.copyOf(survey.chains().values());
      }
      if (System.nanoTime() - start >= wait.toNanos()) {
        throw new AuditException(
            ExitCode.UNAVAILABLE,
            "shards "
                + behind
                + " have no current certificate after "
                + wait.toSeconds()
                + " s: check `meridian admin status`, or change --wait");
      }
      pause();
    }
  }

  /// Like [#currentChains], but the heads themselves show that no shard lacks a part of an earlier
  /// commit (rule T27). That takes an idle shard's next block. If it comes too late, this only
  /// warns.
  public List<CertifiedChain> alignedChains() {
    if (wait.isZero()) {
      return currentChains();
    }
    long start = System.nanoTime();
    Timestamp now = survey().time();
    Timestamp newest =
        await(_ -> true, now).stream()
            .map(chain -> chain.certified().header().closed())
            .reduce(Timestamp.ZERO, Timestamp::max);
    Timestamp target = Timestamp.min(now, newest);
    while (true) {
      Survey survey = survey();
      List<ShardId> behind =
          survey.shards().stream().filter(shard -> !survey.hasClosed(shard, target)).toList();
      if (behind.isEmpty()) {
        return List.copyOf(survey.chains().values());
      }
      if (System.nanoTime() - start >= wait.toNanos()) {
        warn(
            "the chains of " + behind + " end before the others: export again, or increase --wait");
        return await(_ -> true, now);
      }
      pause();
    }
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_INTERVAL);
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  private Survey survey() {
    LedgerStatus entry = send(Routes.LEDGER, new LedgerRequest.Status(Optional.empty()));
    List<LedgerStatus> all = new ArrayList<>(List.of(entry));
    entry.servers().stream()
        .filter(server -> !server.equals(entry.node()))
        .gather(Gatherers.mapConcurrent(CONCURRENT_REQUESTS, this::status))
        .forEach(status -> status.ifPresent(all::add));
    if (all.stream().noneMatch(LedgerStatus::isEnabled)) {
      throw new AuditException(
          ExitCode.CONFIG,
          "the ledger is off: set `ledger: true` in the cluster file, or use `meridian dev --ledger`");
    }
    SortedMap<ShardId, RemoteChain> chains = new TreeMap<>();
    all.stream()
        .flatMap(ClusterLedger::copies)
        .collect(Collectors.groupingBy(copy -> copy.head().header().shard()))
        .forEach((shard, copies) -> chains.put(shard, new RemoteChain(this, copies)));
    long nowMillis = all.stream().mapToLong(LedgerStatus::nowMillis).max().orElseThrow();
    return new Survey(
        chains,
        entry.shards().stream().map(ShardId::new).toList(),
        Timestamp.ofMillis(nowMillis + 1));
  }

  private static Stream<RemoteChain.Copy> copies(LedgerStatus status) {
    return status.chains().stream()
        .map(
            chain ->
                new RemoteChain.Copy(
                    status.node(),
                    chain.firstHeight(),
                    Decoder.decode(Base64.getDecoder().decode(chain.head()), Head::read),
                    new Timestamp(chain.completeThrough())));
  }

  private Optional<LedgerStatus> status(String server) {
    try {
      return Optional.of(send(Routes.LEDGER, new LedgerRequest.Status(Optional.of(server))));
    } catch (AuditException unreachable) {
      warn("skipping " + server + ": " + unreachable.getMessage());
      return Optional.empty();
    }
  }

  <Q extends LedgerRequest, A> A send(Route<Q, A> route, Q request) {
    return send(client, route, request);
  }

  static <Q extends Request, A> A send(AdminClient client, Route<Q, A> route, Q request) {
    try {
      return client.send(route, request);
    } catch (AdminException failure) {
      throw new AuditException(ExitCode.of(failure.reason()), failure.getMessage());
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  synchronized void warn(String warning) {
    if (warned.add(warning)) {
      warnings.accept(warning);
    }
  }

  private static AuditException interrupted() {
    Thread.currentThread().interrupt();
    return new AuditException(ExitCode.UNAVAILABLE, "interrupted");
  }

  @Override
  public void close() {
    client.close();
  }
}
