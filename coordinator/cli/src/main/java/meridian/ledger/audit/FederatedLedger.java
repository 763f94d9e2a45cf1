package meridian.ledger.audit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import meridian.admin.FederationStatus;
import meridian.admin.LedgerRequest;
import meridian.admin.Request;
import meridian.admin.Route;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.exit.ExitCode;
import meridian.federation.archive.Segment;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.block.CommitProof;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// The chains of a running federation, read from the servers of one member.
public final class FederatedLedger implements AutoCloseable {
  /// How far past the current head's time to read a chain, since a client may learn an outcome
  /// shortly before the chain records it.
  private static final long MARGIN_MILLIS = 1_000;

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  private record Holder(String address, long height, long firstHeight, long prunableBelow) {}

  private final String entry;
  private final String tls;
  private final Duration wait;
  private final ConfigurationHistory trusted;
  private final Map<String, AdminClient> clients = new TreeMap<>();

  /// @param wait how long to wait for a block; zero takes the chains as they are
  public FederatedLedger(String entry, String tls, Duration wait, ConfigurationHistory trusted) {
    this.entry = entry;
    this.tls = tls;
    this.wait = wait;
    this.trusted = trusted;
  }

  /// The member that runs the server.
  public String member() {
    return memberOf(status(entry));
  }

  private static String memberOf(FederationStatus status) {
    return status.servers().stream()
        .filter(server -> server.node().equals(status.node()))
        .map(FederationStatus.Server::member)
        .findFirst()
        .orElseThrow(
            () ->
                new AuditException(
                    ExitCode.UNAVAILABLE,
                    status.node() + " is not in the current configuration: ask another server"));
  }

  public ChainSource currentChains() {
    SortedMap<ShardId, Holder> holders = holders();
    // All chains must pass the same time, or an idle shard would end before the others' last
    // commits.
    Timestamp target =
        wait.isZero()
            ? Timestamp.ZERO
            : holders.entrySet().stream()
                .map(one -> timeOf(one.getKey(), one.getValue()))
                .reduce(Timestamp.ZERO, Timestamp::max)
                .plusMillis(MARGIN_MILLIS);
    List<CommitProof> heads =
        holders.entrySet().stream().map(one -> head(one.getKey(), one.getValue(), target)).toList();
    // Fetch the configuration history from a server of shard 0, which learns of each configuration
    // first.
    byte[] lineage =
        send(
            holders.firstEntry().getValue().address, Routes.FEDERATION_LINEAGE, new Request.None());
    return new CachedChains(
        new CertifiedHeads(Decoder.decode(lineage, trusted::read), heads),
        shard -> Objects.requireNonNull(holders.get(shard)).firstHeight,
        (shard, height) -> fetch(shard, Objects.requireNonNull(holders.get(shard)), height));
  }

  /// Plans to prune the segments that end before a time. The result depends only on that time, so
  /// that all members ask for the same.
  ///
  /// @param export a verified export
  public List<Pruner.Step> planPruning(ChainSource export, Timestamp before) {
    export.heads().requireContinuedBy(currentChains());
    List<Pruner.Step> steps = new ArrayList<>();
    holders()
        .forEach(
            (shard, holder) -> {
              if (export.heads().of(shard).header().time().isBefore(before)) {
                throw new IllegalArgumentException(
                    "the export of " + shard + " ends earlier than --before: export again");
              }
              long below = export.segment(shard, export.heightAt(shard, before)).from();
              if (below > holder.prunableBelow) {
                throw new IllegalArgumentException(
                    "%s still needs its blocks from %d on, since they are under 15 minutes old or have unsettled transactions: specify an earlier --before"
                        .formatted(shard, holder.prunableBelow));
              }
              if (below > holder.firstHeight) {
                steps.add(new Pruner.Step(shard, holder.address, holder.firstHeight, below));
              }
            });
    return steps;
  }

  /// Gives this member's consent, and describes the state of the agreement.
  public String consent(Pruner.Step step) {
    return send(
            step.server(),
            Routes.LEDGER_PRUNE,
            new LedgerRequest.Prune(Optional.empty(), step.shard().number(), step.below()))
        .strip();
  }

  private SortedMap<ShardId, Holder> holders() {
    FederationStatus first = status(entry);
    String member = memberOf(first);
    SortedMap<ShardId, Holder> holders = new TreeMap<>();
    for (FederationStatus.Server server : first.servers()) {
      if (server.member().equals(member)) {
        String address = server.node().equals(first.node()) ? entry : server.address();
        status(address)
            .shards()
            .forEach(
                shard ->
                    holders.put(
                        new ShardId(shard.shard()),
                        new Holder(
                            address,
                            Math.max(1, shard.height() + (wait.isZero() ? 0 : shard.lag())),
                            shard.firstHeight().orElse(1L),
                            shard.prunableBelow().orElse(1L))));
      }
    }
    return holders;
  }

  private Segment currentSegment(ShardId shard, Holder holder) {
    Segment segment = Segment.decode(fetch(shard, holder, holder.height));
    CodecSupport.require(segment.contains(holder.height), "the server has sent another segment");
    return segment;
  }

  private Timestamp timeOf(ShardId shard, Holder holder) {
    return currentSegment(shard, holder).block(holder.height).header().time();
  }

  private CommitProof head(ShardId shard, Holder holder, Timestamp target) {
    Segment segment = currentSegment(shard, holder);
    while (segment.proof().header().time().isBefore(target)) {
      segment = Segment.decode(fetch(shard, holder, segment.through() + 1));
    }
    return segment.proof();
  }

  private FederationStatus status(String address) {
    FederationStatus status = send(address, Routes.FEDERATION, new Request.None());
    if (!status.federation().equals(trusted.domain().federation().toString())) {
      throw new AuditException(
          ExitCode.CONFIG,
          address + " belongs to another federation: --cluster must be the original cluster file");
    }
    return status;
  }

  private byte[] fetch(ShardId shard, Holder holder, long height) {
    var request = new LedgerRequest.Segment(Optional.empty(), shard.number(), height, height);
    long start = System.nanoTime();
    while (true) {
      try {
        return send(holder.address, Routes.LEDGER_SEGMENT, request);
      } catch (AuditException failure) {
        if (failure.exitCode() != ExitCode.UNAVAILABLE
            || Thread.currentThread().isInterrupted()
            || System.nanoTime() - start >= wait.toNanos()) {
          throw failure;
        }
        LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
      }
    }
  }

  private <Q extends Request, A> A send(String address, Route<Q, A> route, Q request) {
    return ClusterLedger.send(
        clients.computeIfAbsent(address, _ -> AdminClient.of(address, tls)), route, request);
  }

  @Override
  public void close() {
    clients.values().forEach(AdminClient::close);
  }
}
