package meridian.participant.leaderless;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.participant.group.Settings;
import meridian.participant.vote.LeaderlessClaims;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;

/// Holds back the requests that would make the leader of a leaderless shard vote or prove a
/// ceiling, until a majority has reported any conflicting leaderless votes (rules O6, S24). The
/// requests then take the leader-based path. A request may be dropped, since its sender repeats it.
final class DeferredRequests {
  private static final long REQUEST_BYTES = 256;

  /// A deferred message, and the `ClaimTxn` entry that stops leaderless votes in conflict with it.
  /// The message waits until the replicas have reported any such votes.
  record Request(ParticipantMessage message, NodeId from, Command.ClaimTxn claim) {
    /// Pairs a message with the claim that it needs. Returns empty if it needs none.
    static Optional<Request> of(ParticipantMessage message, NodeId from) {
      Optional<Command.ClaimTxn> claim = Optional.empty();
      if (message instanceof ParticipantMessage.PrepareTxn m) {
        claim = Optional.of(Command.ClaimTxn.of(m.part()));
      } else if (message instanceof ParticipantMessage.QueryOrFence m) {
        claim = Optional.of(Command.ClaimTxn.ofId(m.txn()));
      } else if (message instanceof ParticipantMessage.Decided m) {
        claim = Optional.of(Command.ClaimTxn.ofId(m.txn()));
      } else if (message instanceof ParticipantMessage.ReadRequest m && m.asksForProvenCeiling()) {
        claim = Optional.of(LeaderlessClaims.of(m, from));
      }
      return claim.map(needed -> new Request(message, from, needed));
    }

    /// Returns the commit timestamp if the message is a commit decision. The leader logs no
    /// `ClaimTxn` for such a message. It periodically logs a `ClaimPast` entry, which makes
    /// replicas report all their older leaderless votes, and learns of this transaction's vote that
    /// way.
    Optional<Timestamp> committedAt() {
      return message instanceof ParticipantMessage.Decided(_, _, Decision.Commit commit)
          ? Optional.of(commit.ts())
          : Optional.empty();
    }

    private long sizeBytes() {
      return REQUEST_BYTES
          + (message instanceof ParticipantMessage.PrepareTxn m
              ? ShardMetadata.sizeBytes(m.part())
              : 0);
    }
  }

  private final ShardState shardState;
  private final LeaderlessClaims claims;

  /// The deferred requests by transaction, in arrival order, so that no batch of programs overtakes
  /// the one before it.
  private final Map<TxnId, List<Request>> requests = new LinkedHashMap<>();

  private long bytes;

  DeferredRequests(ShardState shardState, LeaderlessClaims claims) {
    this.shardState = shardState;
    this.claims = claims;
  }

  /// Returns whether a request may proceed: its claim is settled, or its transaction is already
  /// logged or too old to need one.
  ///
  /// @throws meridian.storage.CorruptRecord if the transaction's outcome is damaged
  boolean isReady(Request request) {
    if (request.message() instanceof ParticipantMessage.ReadRequest) {
      return claims.isSettled(request.claim());
    }
    TxnId txn = request.claim().txn();
    return claims.isSettled(request.claim())
        || claims.isKnown(txn)
        || !txn.begin().isAfter(shardState.watermark())
        || request
            .committedAt()
            .filter(ts -> !ts.isAfter(shardState.closedTimestamp()))
            .isPresent();
  }

  void add(Request request) {
    if (bytes > Settings.UNDECIDED_BYTES_MAX) {
      return;
    }
    List<Request> same = requests.computeIfAbsent(request.claim().txn(), _ -> new ArrayList<>());
    if (!same.contains(request)) {
      same.add(request);
      bytes += request.sizeBytes();
    }
  }

  boolean contains(TxnId txn) {
    return requests.containsKey(txn);
  }

  List<Request> takeReady() {
    return take(requests.values().stream().flatMap(List::stream).filter(this::isReady).toList());
  }

  List<Request> takeAll(TxnId txn) {
    return take(List.copyOf(requests.getOrDefault(txn, List.of())));
  }

  private List<Request> take(List<Request> taken) {
    for (Request request : taken) {
      Objects.requireNonNull(requests.get(request.claim().txn())).remove(request);
      requests.remove(request.claim().txn(), List.of());
      bytes -= request.sizeBytes();
    }
    return taken;
  }
}
