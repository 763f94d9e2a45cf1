package meridian.coordinate.commit;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.commit.TxnStatus;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.FullShards;
import meridian.coordinate.routing.Router;
import meridian.model.Complaint;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Write;
import meridian.node.Now;
import meridian.participant.vote.FullDiskPolicy;
import meridian.participant.vote.Voter;
import meridian.program.Program;
import meridian.txn.ClientMessage;

/// Decides whether a coordinator accepts a commit, program or outcome query. A refused request has
/// sent nothing to any shard, so it cannot commit after its client was told that it aborted (rule
/// C6).
public final class CommitAdmission {
  private static final long FULL_RETRY_MICROS = 100_000;

  private final Hlc hlc;
  private final CoordinatorLimits limits;
  private final Router router;
  private final FullShards fullShards;

  public CommitAdmission(Hlc hlc, CoordinatorLimits limits, Router router) {
    this.hlc = hlc;
    this.limits = limits;
    this.router = router;
    this.fullShards = new FullShards(router);
  }

  /// Clamps a client's timeout to the permitted range.
  public static long bounded(long timeoutMicros) {
    return Math.max(0, Math.min(timeoutMicros, 1_000 * Limits.TXN_MILLIS_MAX));
  }

  /// Returns the refusal for a commit that must not be attempted.
  ///
  /// @param underWay the number of transactions in flight at this coordinator
  Optional<ClientMessage.Refused> refusal(ClientMessage.Commit m, int underWay, Now now) {
    Timestamp seen = Timestamp.max(m.after(), m.snapshot());
    return refusal(m.id(), m.txn(), m.timeoutMicros(), seen, complaint(m), underWay, now);
  }

  /// Returns the refusal for a program that must not be attempted.
  public Optional<ClientMessage.Refused> refusal(ClientMessage.Execute m, int underWay, Now now) {
    return refusal(m.id(), m.txn(), m.timeoutMicros(), m.after(), complaint(m), underWay, now)
        .or(
            () ->
                refusalIfMigrated(
                    m.id(),
                    m.txn(),
                    () -> m.call().footprint().keys().stream().map(KeyRange::point),
                    router.map(),
                    now))
        .or(() -> refusalIfFull(m.id(), shard -> writesTo(shard, m), now));
  }

  private boolean writesTo(ShardId shard, ClientMessage.Execute m) {
    return m.call().footprint().writes().stream()
        .anyMatch(key -> router.map().owner(key).id().equals(shard));
  }

  private Optional<ClientMessage.Refused> refusal(
      long id,
      TxnId txn,
      long timeoutMicros,
      Timestamp seen,
      Optional<Complaint> complaint,
      int underWay,
      Now now) {
    if (timeoutMicros <= 0) {
      return Optional.of(
          refused(
              id,
              ClientMessage.Code.DEADLINE_EXCEEDED,
              "the deadline passed before the commit began: allow more time",
              0,
              now));
    }
    Optional<String> skew = skew(txn, seen, hlc.peek(now.wallMicros()));
    if (skew.isPresent()) {
      return Optional.of(refused(id, ClientMessage.Code.CLOCK_SKEW, skew.get(), 0, now));
    }
    if (complaint.isPresent()) {
      return Optional.of(
          ClientMessage.Refused.of(id, complaint.get(), 0, hlc.peek(now.wallMicros())));
    }
    if (underWay >= limits.inFlightMax()) {
      return Optional.of(
          refused(
              id,
              ClientMessage.Code.RESOURCE_EXHAUSTED,
              "this coordinator has "
                  + underWay
                  + " transactions in progress: try again later, or another coordinator",
              FULL_RETRY_MICROS,
              now));
    }
    return Optional.empty();
  }

  /// Returns the refusal for a large commit when the queue is full.
  ClientMessage.Refused queueFull(long id, Now now) {
    return refused(
        id,
        ClientMessage.Code.RESOURCE_EXHAUSTED,
        "too many large transactions are waiting at this coordinator: try again later, or use another",
        FULL_RETRY_MICROS,
        now);
  }

  /// Returns the refusal for a commit whose lane has no timestamp left.
  ClientMessage.Refused laneEnded(long id, Now now) {
    return refused(id, ClientMessage.Code.TOO_OLD, Voter.LANE_ENDED.detail(), 0, now);
  }

  /// Returns the refusal for a large commit whose deadline passed in the queue.
  ClientMessage.Refused expiredInQueue(long id, Now now) {
    return refused(
        id,
        ClientMessage.Code.DEADLINE_EXCEEDED,
        "the deadline passed while it was queued behind other large transactions: allow more time, or write less",
        0,
        now);
  }

  /// Returns the refusal for a commit that has read in another epoch, whose keys have migrated, or
  /// that writes to a shard known to be full.
  Optional<ClientMessage.Refused> refusal(
      ClientMessage.Commit m,
      PartitionedTransaction division,
      ShardMap map,
      EpochMark mark,
      Now now) {
    if (mark.rejects(m, map)) {
      String why = "it read before a shard was rebuilt: run it again";
      return Optional.of(refused(m.id(), ClientMessage.Code.TOO_OLD, why, 0, now));
    }
    if (m.isStaged() && !division.hasOneReceiptPerShard(map)) {
      String why = "this coordinator's shard map is outdated: try again";
      return Optional.of(refused(m.id(), ClientMessage.Code.UNAVAILABLE, why, 0, now));
    }
    if (division.outdated().isPresent()) {
      ShardId shard = division.outdated().get();
      // The client read keys from a shard that does not own them in this coordinator's map. If the
      // keys have migrated away since the read, report TOO_OLD. Otherwise the coordinator's map may
      // be stale, so report UNAVAILABLE: the same commit can succeed later.
      boolean hasCeded =
          map.migrations().count() > 0
              && m.reads().stream().anyMatch(read -> hasMigrated(read, map));
      String why = " has changed since it was read: run the transaction again";
      return Optional.of(
          refused(
              m.id(),
              hasCeded ? ClientMessage.Code.TOO_OLD : ClientMessage.Code.UNAVAILABLE,
              shard + why,
              0,
              now));
    }
    return refusalIfMigrated(m.id(), m.txn(), division::keys, map, now)
        .or(
            () ->
                refusalIfFull(
                    m.id(),
                    shard ->
                        !FullDiskPolicy.admits(
                            shard, division.writes().getOrDefault(shard, List.of())),
                    now));
  }

  /// Refuses a transaction whose keys have migrated since it began. The previous owner may already
  /// have committed it, and the new owner would execute it a second time (rule H6). On this
  /// refusal, a client that has sent the transaction more than once queries its outcome. Any other
  /// client retries under a new id.
  private Optional<ClientMessage.Refused> refusalIfMigrated(
      long id, TxnId txn, Supplier<Stream<KeyRange>> keys, ShardMap map, Now now) {
    if (map.migrations().areBefore(txn.begin())
        || keys.get().noneMatch(range -> map.hasMovedSince(range, txn.begin()))) {
      return Optional.empty();
    }
    String why = "its keys have moved to another shard since it began: begin it again";
    return Optional.of(refused(id, ClientMessage.Code.CLOCK_SKEW, why, 0, now));
  }

  /// Whether keys have migrated away from the shard that was read. Keys migrate only to shards with
  /// higher numbers.
  private static boolean hasMigrated(ClientMessage.ShardRead read, ShardMap map) {
    return map.overlapping(read.observed().range()).stream()
        .anyMatch(owner -> owner.id().compareTo(read.shard()) > 0);
  }

  private Optional<ClientMessage.Refused> refusalIfFull(
      long id, Predicate<ShardId> needRoom, Now now) {
    // A retry delay beyond any client's timeout makes the client report the error at once.
    long never = 1_000 * Limits.TXN_MILLIS_MAX;
    return fullShards
        .complaint(needRoom, now)
        .map(why -> refused(id, ClientMessage.Code.RESOURCE_EXHAUSTED, why, never, now));
  }

  /// Records a shard's vote, which may show that its disk is full.
  public void voted(ShardId shard, TxnStatus status, Now now) {
    fullShards.voted(shard, status, now);
  }

  /// Returns the refusal for an outcome query whose token is from the future or names an unknown
  /// shard.
  Optional<ClientMessage.Refused> refusal(ClientMessage.Resolve m, Router router, Now now) {
    // Reject a begin time in the far future. The query would make shards record an abort, and they
    // could then migrate no keys until that time.
    if (m.token()
        .txn()
        .begin()
        .isAfter(hlc.peek(now.wallMicros()).plusMillis(Limits.TXN_MILLIS_MAX))) {
      String why = "the token belongs to a transaction that has not begun yet: compare the clocks";
      return Optional.of(refused(m.id(), ClientMessage.Code.CLOCK_SKEW, why, 0, now));
    }
    return m.token().participants().stream()
        .filter(shard -> router.replicas(shard).isEmpty() && !router.map().isDissolved(shard))
        .findFirst()
        .map(
            shard ->
                refused(
                    m.id(),
                    ClientMessage.Code.INVALID_ARGUMENT,
                    "the token names "
                        + shard
                        + ", which this cluster does not have: copy it again, and ask the cluster"
                        + " that it is from",
                    0,
                    now));
  }

  private Optional<String> skew(TxnId txn, Timestamp seen, Timestamp clock) {
    Timestamp begin = txn.begin();
    boolean skewed =
        begin.isAfter(clock.plusMillis(limits.skewMillisMax()))
            || begin.isBefore(clock.minusMillis(limits.ageMillisMax()));
    if (skewed) {
      return Optional.of(
          "the transaction says it began at "
              + begin
              + ", and the clock here is "
              + clock
              + ": begin it again");
    }
    // Every shard would refuse a commit timestamp that far ahead.
    return seen.isAfter(clock.plusMillis(Limits.AHEAD_MILLIS_MAX))
        ? Optional.of(
            "the client reports having seen timestamp "
                + seen
                + ", and the clock here is "
                + clock
                + ": compare the clocks")
        : Optional.empty();
  }

  private static Optional<Complaint> complaint(ClientMessage.Execute m) {
    int version = m.call().program().version();
    if (version != Program.VERSION) {
      return Optional.of(
          Complaint.invalid(
              "the program uses version "
                  + version
                  + " of the language, and this server supports version "
                  + Program.VERSION
                  + ": rewrite it for that version, or upgrade the servers"));
    }
    SortedSet<Key> keys = m.call().footprint().keys();
    if (keys.size() > Limits.PROGRAM_KEYS_MAX) {
      return Optional.of(
          Complaint.overLimit(
              "the program touches "
                  + keys.size()
                  + " keys, the limit is "
                  + Limits.PROGRAM_KEYS_MAX
                  + ": split it, or run it as a transaction"));
    }
    return keys.stream()
        .map(Write.Computed::new)
        .map(Complaint::about)
        .flatMap(Optional::stream)
        .findFirst();
  }

  static Optional<Complaint> complaint(ClientMessage.Commit m) {
    if (m.isStaged()) {
      return complaintAboutReceipts(m);
    }
    Optional<Complaint> ofRanges = RangeDeletionChecks.complaint(m);
    if (ofRanges.isPresent()) {
      return ofRanges;
    }
    Optional<Key> previous = Optional.empty();
    for (Write write : Write.ofSingleKeys(Write.unlessBlock(m.writes()))) {
      Optional<Complaint> complaint = Complaint.about(write);
      if (complaint.isPresent()) {
        return complaint;
      }
      if (write instanceof Write.Computed) {
        return Optional.of(
            Complaint.invalid(
                write.key() + " is written by a program that is missing from the request"));
      }
      if (previous.isPresent() && previous.get().compareTo(write.key()) >= 0) {
        return Optional.of(
            Complaint.invalid(
                "writes must be in key order, without duplicates: "
                    + write.key()
                    + " after "
                    + previous.get()));
      }
      previous = Optional.of(write.key());
    }
    for (ClientMessage.ShardRead read : m.reads()) {
      Optional<Complaint> complaint = Complaint.about(read.observed().range());
      if (complaint.isPresent()) {
        return complaint;
      }
    }
    long bytes = Write.totalBytes(m.writes());
    return Limits.complaintAboutSize(m.reads().size() + (long) m.writes().size(), bytes)
        .map(Complaint::overLimit);
  }

  private static Optional<Complaint> complaintAboutReceipts(ClientMessage.Commit m) {
    boolean isValid =
        m.reads().isEmpty()
            && !Loops.any(
                m.writes(), write -> !(write instanceof Write.Staged) || write.keys().isEmpty());
    return isValid
        ? m.writes().stream().flatMap(write -> Complaint.about(write.keys()).stream()).findFirst()
        : Optional.of(
            Complaint.invalid("the commit of stages must have nothing but their receipts"));
  }

  /// Returns the refusal for a program that reuses another program's id.
  public ClientMessage.Refused idInUse(ClientMessage.Execute m, Now now) {
    String why = m.txn() + " is the id of another program: give each call a unique id";
    return refused(m.id(), ClientMessage.Code.INVALID_ARGUMENT, why, 0, now);
  }

  private ClientMessage.Refused refused(
      long id, ClientMessage.Code code, String message, long retryMicros, Now now) {
    return new ClientMessage.Refused(id, code, message, retryMicros, hlc.peek(now.wallMicros()));
  }
}
