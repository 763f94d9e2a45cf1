package meridian.federation.http;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.admin.AdminException;
import meridian.admin.FederationApprovals;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Server;
import meridian.federation.node.FederatedNode;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.server.FederatedNodeHandle;
import meridian.federation.server.FederatedServer;
import meridian.federation.server.HeapEstimate;
import meridian.federation.validate.ReconfigurationState;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;

/// Lists and submits members' approvals of a federation's next configuration. It needs a quorum of
/// them, so that no member can change the federation alone (rule D5).
final class ApprovalRoutes {
  private static final long WAIT_SECONDS = 8;

  private final FederatedServer server;
  private final FederatedNodeHandle access;

  ApprovalRoutes(FederatedServer server) {
    this.server = server;
    this.access = server.access();
  }

  Future<FederationApprovals> list() {
    return access
        .call((node, _, _) -> directory(node).flatMap(replica -> describe(node, replica)))
        .compose(
            found -> found.map(Future::succeededFuture).orElseGet(ApprovalRoutes::unavailable));
  }

  /// Submits a member's approval. The future completes once shard 0 has logged the approval, or
  /// once the approval is no longer needed because a configuration with the proposed number, or a
  /// later one, has been approved.
  Future<FederationApprovals> submit(String base64) {
    try {
      if (Decoder.decode(Base64.getDecoder().decode(base64), Submission::read)
          instanceof Approval approval) {
        return access
            .call((node, now, _) -> check(approval, node, now))
            .compose(
                isChecked ->
                    isChecked
                        ? await(
                            approval, System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS))
                        : unavailable());
      }
      return failure(
          ErrorReason.INVALID_ARGUMENT, "expected an approval, but got another kind of entry");
    } catch (InvalidChain | IllegalArgumentException malformed) {
      return failure(
          ErrorReason.INVALID_ARGUMENT, "the approval is malformed: " + malformed.getMessage());
    }
  }

  /// Validates an approval, and returns false if this server cannot check it now.
  private boolean check(Approval approval, FederatedNode node, Now now) {
    directory(node)
        .filter(replica -> !isSettled(approval, replica.governance()))
        .ifPresent(
            replica -> {
              Committee committee = replica.agreement().committee();
              if (!approval.isAdmissible(committee)) {
                throw new IllegalArgumentException(
                    ConfigurationProposals.refusal(committee.configuration(), approval.proposal())
                        .orElse("the approval lacks the signature of a voting member"));
              }
              if (!replica.validatorState().quotas().allows(approval)) {
                throw new IllegalArgumentException(
                    "the member has used its quota in s0, and the reserve for approvals: wait until 00:00 UTC");
              }
              refuseUsedKeys(approval.proposal(), committee.configuration(), node);
              outage(committee.configuration(), approval.proposal())
                  .ifPresent(
                      why -> {
                        throw new IllegalArgumentException(why);
                      });
              if (!replica
                  .governance()
                  .accepts(
                      approval, committee.configuration(), Timestamp.ofMicros(now.wallMicros()))) {
                throw new IllegalArgumentException(
                    "the approval is older than the member's last one, or ahead of this server: set the clocks, and retry");
              }
            });
    return directory(node).isPresent();
  }

  /// Returns how a valid proposal would stop a shard, or this server at its next start.
  private Optional<String> outage(Configuration current, Configuration proposal) {
    Map<NodeId, Integer> rules = server.rules();
    return ConfigurationProposals.excessiveMoves(current, proposal)
        .or(
            () ->
                ConfigurationProposals.prematureRules(
                    current, proposal, id -> rules.getOrDefault(id, Configuration.RULES_FIRST)))
        .or(
            () ->
                HeapEstimate.refusal(proposal, server)
                    .map(why -> "this server could not restart with the change: " + why));
  }

  /// Rejects a proposal that readmits a server with a key that it had in an earlier configuration.
  /// A joining server starts to trust a configuration's members once it finds its own key in that
  /// configuration. With a reused key, it would trust the members of the earlier configuration, who
  /// may have left the federation since (rule D7).
  ///
  /// It suffices to check when an approval is submitted: every quorum includes an honest member,
  /// whose server runs this check.
  private static void refuseUsedKeys(
      Configuration proposal, Configuration current, FederatedNode node) {
    List<Server> added =
        proposal.members().stream()
            .filter(member -> current.member(member.number()).isEmpty())
            .flatMap(member -> member.servers().stream())
            .toList();
    for (int number = 0; number < current.number() && !added.isEmpty(); number++) {
      Configuration earlier =
          configuration(node, number)
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "this server is still fetching earlier configurations: retry later"));
      for (Server server : added) {
        if (earlier.hasVoter(server.id(), server.key())) {
          throw new IllegalArgumentException(
              "%s had this key in configuration %d: create a new data directory for it with `meridian federation init`"
                  .formatted(server.id(), number));
        }
      }
    }
  }

  private static Optional<Configuration> configuration(FederatedNode node, int number) {
    return number == 0
        ? Optional.of(node.identity().first())
        : node.configurations().get(number).map(ProvenConfiguration::configuration);
  }

  /// Polls, once per tick of the node, until the approval is logged or the deadline passes.
  private Future<FederationApprovals> await(Approval approval, long deadlineNanos) {
    if (System.nanoTime() - deadlineNanos > 0) {
      return failure(
          ErrorReason.OUTCOME_UNKNOWN,
          "s0 has not logged the approval within "
              + WAIT_SECONDS
              + " s. It may still count, and it is safe to retry");
    }
    return access
        .call(
            (node, now, out) -> {
              node.submit(approval, now, out);
              return directory(node)
                  .filter(replica -> isSettled(approval, replica.governance()))
                  .flatMap(replica -> describe(node, replica));
            })
        .otherwise(Optional.empty())
        .compose(
            result ->
                result
                    .map(Future::succeededFuture)
                    .orElseGet(() -> await(approval, deadlineNanos)));
  }

  private static boolean isSettled(Approval approval, ReconfigurationState governance) {
    return governance.approved() >= approval.proposal().number()
        || new ReconfigurationState.Pending(approval.proposal().hash(), approval.issued())
            .equals(governance.pending().get(approval.member()));
  }

  /// The replica of shard 0, if it is available.
  private static Optional<FederatedReplica> directory(FederatedNode node) {
    Optional<FederatedReplica> replica = node.replica(ShardId.DIRECTORY);
    if (replica.isEmpty()) {
      throw new IllegalArgumentException(
          "approvals belong to s0, which is not on this server: ask "
              + node.identity().member().serverOf(ShardId.DIRECTORY).id());
    }
    return replica.filter(FederatedReplica::isAvailable);
  }

  private static Optional<FederationApprovals> describe(
      FederatedNode node, FederatedReplica replica) {
    ReconfigurationState governance = replica.governance();
    Configuration first = node.identity().first();
    Configuration current = replica.agreement().committee().configuration();
    List<FederationApprovals.Pending> pending = new ArrayList<>();
    governance
        .pending()
        .forEach(
            (member, vote) ->
                pending.add(
                    new FederationApprovals.Pending(
                        current.member(member).orElseThrow().name(), vote.proposal().toString())));
    return configuration(node, governance.approved())
        .map(
            base ->
                new FederationApprovals(
                    first.hash().toString(),
                    Base64.getEncoder().encodeToString(Encoder.encode(base::write)),
                    governance.highestNumber(current),
                    pending));
  }

  private static Future<FederationApprovals> unavailable() {
    return failure(
        ErrorReason.UNAVAILABLE, "this server is still fetching the state of s0: retry later");
  }

  private static <T> Future<T> failure(ErrorReason reason, String message) {
    return Future.failedFuture(new AdminException(reason, message));
  }
}
