package meridian.federation.node;

import java.util.Optional;
import java.util.function.IntSupplier;
import meridian.federation.membership.Member;
import meridian.model.ClusterEpoch;
import meridian.model.Complaint;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.rights.RequestAuthorizer;
import meridian.txn.ClientMessage;
import meridian.txn.OrganizationIds;

/// Rejects the transaction ids of other organizations (rule U3). This organization cannot cancel
/// their requests, so it could report an abort for a transaction that commits later.
final class OrganizationIdAuthorizer implements RequestAuthorizer {
  private final Member member;
  private final IntSupplier number;
  private final RequestAuthorizer next;

  OrganizationIdAuthorizer(Member member, IntSupplier number, RequestAuthorizer next) {
    this.number = number;
    this.member = member;
    this.next = next;
  }

  @Override
  public int organization() {
    return member.organization();
  }

  /// Gives each member number its own epoch. Another member, or this one after a readmission, lacks
  /// the results of earlier requests, and must refuse to repeat them (rule U7).
  @Override
  public ClusterEpoch epoch(long cluster) {
    return new ClusterEpoch(cluster + number.getAsInt(), 0, 0);
  }

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    boolean isRefused =
        switch (request) {
          case ClientMessage.Resolve resolve -> !isOwn(resolve.token().txn());
          case ClientMessage.Commit commit -> isForeign(commit.txn());
          case ClientMessage.Execute execute -> isForeign(execute.txn());
          default -> false;
        };
    return isRefused
        ? Optional.of(
            Complaint.invalid(
                "the transaction id does not name the organization "
                    + member.name()
                    + ": ask the organization that ran the transaction"))
        : next.refusal(client, request);
  }

  private boolean isOwn(TxnId txn) {
    return OrganizationIds.organizationOf(txn) == organization();
  }

  /// Whether a transaction id names another organization. One that names none is accepted.
  private boolean isForeign(TxnId txn) {
    return OrganizationIds.organizationOf(txn) != 0 && !isOwn(txn);
  }
}
