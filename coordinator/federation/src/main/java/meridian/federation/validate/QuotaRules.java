package meridian.federation.validate;

import java.util.Optional;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.Approval;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.PeerSubmission;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Rekey;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.validation.LockTable;

/// Keeps a member's requests out of a shard once it has used its quota. A NO would not help, since
/// the chain stores the refused request (rule J10).
public record QuotaRules(
    Configuration configuration, ShardId shard, QuotaUsage usage, Timestamp time) {
  /// Lets a member without quota still learn its outcomes, and approve a higher one.
  static final long RESERVE_BYTES = 16L * 1024 * 1024;

  void charge(Submission submission, long bytes) {
    if (configuration.managesSpace()) {
      payer(submission).ifPresent(member -> usage.charge(member.number(), bytes, time));
    }
  }

  private Optional<Member> payer(Submission submission) {
    return switch (submission) {
      case SignedRequest signed -> configuration.memberOf(signed.server());
      case Submission.Decide decide -> ownerOf(decide.txn());
      case Submission.Fence fence -> ownerOf(fence.cause().receipt().txn());
      case Approval approval -> configuration.member(approval.member());
      case Rekey rekey -> configuration.memberOf(rekey.server());
      case Submission.Settled _, ProvenConfiguration _, PeerSubmission _, Announcement _ ->
          Optional.empty();
    };
  }

  private Optional<Member> ownerOf(TxnId txn) {
    return configuration.member(MemberTxnIds.memberOf(txn));
  }

  /// Whether a submission fits. Those that end locks, or whose rate is limited anyway, always do.
  public boolean allows(Submission submission) {
    return configuration.quotas().isEmpty()
        || switch (submission) {
          case SignedRequest signed -> allows(signed.server(), signed.request());
          case Approval _ -> bytesLeft(payer(submission)) > -RESERVE_BYTES;
          case Submission.Decide _,
              Submission.Fence _,
              Submission.Settled _,
              Rekey _,
              ProvenConfiguration _ ->
              true;
          // A peer has a quota of its own (rule Z28).
          case PeerSubmission _, Announcement _ -> true;
        };
  }

  private boolean allows(NodeId server, Request request) {
    return switch (request) {
      case Request.Vote _, Request.Note _ -> !isExhausted(server);
      case Request.Cancel _ -> hasReserve(server);
      case Request.Prune _ -> hasReserve(server) || configuration.prunesWithoutReserve();
      case Request.Retain _ -> true;
    };
  }

  boolean hasReserve(NodeId server) {
    return bytesLeft(configuration.memberOf(server)) > -RESERVE_BYTES;
  }

  /// Whether a server's member has used its quota.
  public boolean isExhausted(NodeId server) {
    return bytesLeft(configuration.memberOf(server)) <= 0;
  }

  /// Returns what a server's member has left of the first quarter of its quota.
  public long bytesLeftForChores(NodeId server) {
    Optional<Member> member = configuration.memberOf(server);
    return bytesLeft(member) - member.flatMap(configuration.quotas()::of).orElse(0L) / 4 * 3;
  }

  private long bytesLeft(Optional<Member> payer) {
    return payer
        .flatMap(
            member ->
                configuration
                    .quotas()
                    .of(member)
                    .map(quota -> quota - usage.bytesOf(member.number(), time)))
        .orElse(Long.MAX_VALUE);
  }

  public Optional<AbortReason> refusal(NodeId server, Request request) {
    return allows(server, request)
        ? Optional.empty()
        : Optional.of(AbortReason.quotaSpent(describeExhaustion(server)));
  }

  /// Servers and clients of release 0.5.0 recognize a spent quota by the remedy in this text.
  public String describeExhaustion(NodeId server) {
    Member member = configuration.memberOf(server).orElseThrow();
    return "%s has used its quota of %d bytes a day in %s: wait until 00:00 UTC, or approve a higher `quota`"
        .formatted(member.name(), configuration.quotas().of(member).orElseThrow(), shard);
  }

  /// Refuses programs while the member's undecided ones could write the rest of its quota. Small
  /// requests could otherwise be followed by many large decisions.
  Optional<AbortReason> overcommitment(TxnPart part, LockTable locks, WorkMeter work) {
    long left = part.hasPrograms() ? bytesLeft(ownerOf(part.txn())) : Long.MAX_VALUE;
    if ((long) locks.size() * Limits.BATCH_BYTES_MAX <= left) {
      return Optional.empty();
    }
    work.add(locks.size());
    long possible =
        locks.inOrderOfAge().stream()
            .filter(
                held ->
                    held.hasPrograms()
                        && MemberTxnIds.memberOf(held.txn()) == MemberTxnIds.memberOf(part.txn()))
            .mapToLong(
                held ->
                    Math.min(
                        Limits.BATCH_BYTES_MAX,
                        (long) held.writes().size() * Limits.PORTABLE_VALUE_BYTES_MAX))
            .sum();
    return possible <= left
        ? Optional.empty()
        : Optional.of(
            AbortReason.at(
                AbortReason.Kind.LOCK_CONFLICT,
                part.keys().map(KeyRange::start).findFirst().orElse(Key.EMPTY),
                "the member's undecided programs may use the rest of its quota: retry later"));
  }
}
