package meridian.control;

import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.directory.RebuildHistory;
import meridian.directory.RecoveryState;
import meridian.identity.Epoch;
import meridian.model.ClusterEpoch;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.LostReceipts;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.rights.RequestAuthorizer;
import meridian.txn.ClientMessage;

/// Turns clients away during a recovery. They would otherwise act on rebuilt shards with cached SQL
/// definitions and sequence values that the rebuild has lost (rule N28). It also does so while
/// another part of the cluster serves different data (rule I10).
public final class RecoveryGate implements RequestAuthorizer {
  public static final String MESSAGE =
      "the cluster is being recovered: try again. If `meridian admin recover --apply` was interrupted, repeat it";

  private static final Complaint UNFENCED_CATALOG =
      new Complaint(
          ErrorReason.INVALID_ARGUMENT,
          "this schema change could reuse table versions that a recovery has lost: if the tables were imported, run `meridian admin recover --apply`");

  private record Parsed(long changes, RebuildHistory history) {}

  private final RequestAuthorizer rights;
  private final Supplier<Epoch> epoch;
  private final IntSupplier reportedRebuilds;
  private final Supplier<Optional<String>> conflict;
  private final Supplier<ClusterMap> map;
  private final Predicate<ClientMessage.Commit> bypassesSqlFence;
  private volatile Optional<Parsed> parsed = Optional.empty();

  /// @param reportedRebuilds see [ControlPlaneHost#reportedRebuilds]
  /// @param bypassesSqlFence whether a commit changes an SQL catalog that no recovery has fenced
  public RecoveryGate(
      RequestAuthorizer rights,
      Supplier<Epoch> epoch,
      IntSupplier reportedRebuilds,
      Supplier<Optional<String>> conflict,
      Supplier<ClusterMap> map,
      Predicate<ClientMessage.Commit> bypassesSqlFence) {
    this.rights = rights;
    this.epoch = epoch;
    this.reportedRebuilds = reportedRebuilds;
    this.conflict = conflict;
    this.map = map;
    this.bypassesSqlFence = bypassesSqlFence;
  }

  /// Parses each map once, since every request needs the result.
  private RebuildHistory history(ClusterMap known) {
    Optional<Parsed> last = parsed;
    if (last.isEmpty() || last.get().changes() != known.changes()) {
      last = Optional.of(new Parsed(known.changes(), RebuildHistory.of(known)));
      parsed = last;
    }
    return last.orElseThrow().history();
  }

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    if (!isExempt(client, request)) {
      Optional<String> reason = isRecovering() ? Optional.of(MESSAGE) : conflict.get();
      if (reason.isPresent()) {
        return Optional.of(new Complaint(ErrorReason.UNAVAILABLE, reason.get()));
      } else if (mayRepeatRequest(request, map.get())) {
        return Optional.of(LostReceipts.REFUSAL);
      }
    }
    // A commit from before the recovery may have been applied, so it must not be reported as
    // refused.
    if (request instanceof ClientMessage.Commit commit
        && mayHaveLostSqlKeys(map.get())
        && !mayHaveLostVotes(client, commit.txn())
        && bypassesSqlFence.test(commit)) {
      return Optional.of(UNFENCED_CATALOG);
    }
    if (request instanceof ClientMessage.ToStage block
        && mayHaveLostSqlKeys(map.get())
        && block.asCommit().map(RecoveryGate::withRead).filter(bypassesSqlFence).isPresent()) {
      return Optional.of(UNFENCED_CATALOG);
    }
    return rights.refusal(client, request);
  }

  /// The reads of a block's transaction are in other blocks, so it must count as one that has read.
  private static ClientMessage.Commit withRead(ClientMessage.Commit block) {
    var any = new ClientMessage.ShardRead(ShardId.DIRECTORY, 0, new Observed(KeyRange.NONE, 0));
    return new ClientMessage.Commit(
        block.id(), block.txn(), List.of(any), block.writes(), block.after(), 0);
  }

  /// A rebuilt directory may have forgotten such a loss.
  private boolean mayHaveLostSqlKeys(ClusterMap known) {
    return history(known).mayHaveLostSqlKeys()
        || (!epoch.get().isFirst() && MapRecovery.generation(known) > 0);
  }

  private boolean isRecovering() {
    ClusterMap known = map.get();
    return RecoveryState.isRecovering(known, epoch.get())
        || history(known).isUnfinished(reportedRebuilds.getAsInt());
  }

  /// Whether a gateway stores a receipt that may replace a lost one (rule N35). A gateway reads the
  /// receipt first, and a restore does not.
  private boolean mayRepeatRequest(ClientMessage.Request request, ClusterMap known) {
    return switch (request) {
      case ClientMessage.Commit m ->
          history(known).doubtsRequests(m.txn().begin())
              && !m.reads().isEmpty()
              && storesUncheckedReceipt(m.writes());
      case ClientMessage.Execute m ->
          history(known).doubtsRequests(m.txn().begin())
              && m.call().footprint().writes().stream().anyMatch(LostReceipts::isReceipt);
      case ClientMessage.ToStage m ->
          m.asCommit().filter(block -> mayRepeatRequest(withRead(block), known)).isPresent();
      default -> false;
    };
  }

  private static boolean storesUncheckedReceipt(List<Write> writes) {
    return writes.stream()
        .filter(write -> write instanceof Write.Put && LostReceipts.isReceipt(write.key()))
        .anyMatch(put -> !writes.contains(new Write.Delete(LostReceipts.epochProof(put.key()))));
  }

  @Override
  public Optional<Complaint> snapshotRefusal(NodeId client, Timestamp at) {
    if (at.equals(Timestamp.ZERO) || isInternal(client)) {
      return Optional.empty();
    }
    ClusterMap known = map.get();
    if (history(known).isAfter(at)) {
      return Optional.of(
          new Complaint(
              ErrorReason.SNAPSHOT_TOO_OLD,
              "the state as of "
                  + at
                  + " is gone: a shard was rebuilt since, so read a later state"));
    }
    return isRecovering()
        ? Optional.of(new Complaint(ErrorReason.UNAVAILABLE, MESSAGE))
        : Optional.empty();
  }

  @Override
  public ClusterEpoch epoch(long cluster) {
    return history(map.get()).clientEpoch(cluster, epoch.get(), reportedRebuilds.getAsInt());
  }

  /// The reaper needs the epoch like any client, to give revisions to the ends of etcd's leases.
  @Override
  public long epochId(NodeId client) {
    return client.equals(NodeId.DIRECTORY_CLIENT)
        ? 0
        : history(map.get()).epochId(reportedRebuilds.getAsInt());
  }

  @Override
  public boolean mayHaveLostVotes(NodeId client, TxnId txn) {
    ClusterMap known = map.get();
    return !isInternal(client)
        && (RecoveryState.precedes(txn.begin(), known, epoch.get())
            || isRecovering()
            || history(known).isAfter(txn.begin()));
  }

  private static boolean isExempt(NodeId client, ClientMessage.Request request) {
    return isInternal(client) || request instanceof ClientMessage.Hello;
  }

  private static boolean isInternal(NodeId client) {
    return client.equals(NodeId.DIRECTORY_CLIENT) || client.equals(NodeId.REAPER_CLIENT);
  }

  @Override
  public List<KeyRange> granted(NodeId client, List<Write> writes) {
    return rights.granted(client, writes);
  }

  @Override
  public boolean mayReadAll(NodeId client) {
    return rights.mayReadAll(client);
  }

  @Override
  public String userName(NodeId client) {
    return rights.userName(client);
  }

  @Override
  public String author(NodeId client) {
    return rights.author(client);
  }
}
