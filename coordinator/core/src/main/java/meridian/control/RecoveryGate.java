package meridian.control;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import meridian.directory.ClusterMap;
import meridian.directory.RecoveryState;
import meridian.identity.Epoch;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.rights.RequestAuthorizer;
import meridian.txn.ClientMessage;

/// Turns clients away during a recovery. They would otherwise act on rebuilt shards with cached SQL
/// definitions and sequence values that the rebuild has lost (rule N28). It also does so while
/// another part of the cluster serves different data (rule I10).
///
/// @param bypassesSqlFence whether a commit changes an SQL catalog that no recovery has fenced
public record RecoveryGate(
    RequestAuthorizer rights,
    Supplier<Epoch> epoch,
    Supplier<Optional<String>> conflict,
    Supplier<ClusterMap> map,
    Predicate<ClientMessage.Commit> bypassesSqlFence)
    implements RequestAuthorizer {
  public static final String MESSAGE =
      "the cluster is being recovered: try again. If `meridian admin recover --apply` was interrupted, repeat it";

  private static final Complaint UNFENCED_CATALOG =
      new Complaint(
          ErrorReason.INVALID_ARGUMENT,
          "this schema change could reuse table versions that a recovery has lost: create the first table with a driver or shell newer than 0.3.0, or, if the tables were imported, run `meridian admin recover --apply`");

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    Epoch present = epoch.get();
    boolean isClosed = !present.isFirst() && RecoveryState.isRecovering(map.get(), present);
    Optional<String> reason = isClosed ? Optional.of(MESSAGE) : conflict.get();
    if (reason.isPresent() && !isExempt(client, request)) {
      return Optional.of(new Complaint(ErrorReason.UNAVAILABLE, reason.get()));
    }
    // A commit from before the recovery may have been applied, so it must not be reported as
    // refused.
    if (!present.isFirst()
        && request instanceof ClientMessage.Commit commit
        && !mayHaveLostVotes(client, commit.txn())
        && bypassesSqlFence.test(commit)) {
      return Optional.of(UNFENCED_CATALOG);
    }
    return rights.refusal(client, request);
  }

  @Override
  public int epochNumber() {
    return epoch.get().number();
  }

  @Override
  public boolean mayHaveLostVotes(NodeId client, TxnId txn) {
    return !isInternal(client) && RecoveryState.precedes(txn.begin(), map.get(), epoch.get());
  }

  private static boolean isExempt(NodeId client, ClientMessage.Request request) {
    return isInternal(client) || request instanceof ClientMessage.Hello;
  }

  private static boolean isInternal(NodeId client) {
    return client.equals(NodeId.DIRECTORY_CLIENT) || client.equals(NodeId.REAPER_CLIENT);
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
