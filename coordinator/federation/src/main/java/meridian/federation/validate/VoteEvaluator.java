package meridian.federation.validate;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Decision;
import meridian.federation.entry.MemberTxnIds;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.program.Inputs;
import meridian.state.RangeMaxima;
import meridian.storage.ShardMetadata;
import meridian.storage.Version;
import meridian.validation.LogTail;
import meridian.validation.Validation;
import meridian.validation.VoteTimestamps;

/// Computes the vote on one part from the chain alone, so that replicas cannot disagree on it (rule
/// J1).
final class VoteEvaluator {
  /// The maximum size of the values that a batch's programs read. The entry that decides the batch
  /// must fit in one block, and holds these values twice: in the other shards' votes, and in its
  /// own verdict.
  private static final long INPUT_BYTES_MAX = 4L * 1024 * 1024;

  private static final long UNDECIDED_BYTES_MAX = 12L * 1024 * 1024;
  private static final int SCANNED_BYTES_PER_UNIT = 1_024;

  private final TxnPart part;
  private final SpeculativeState tip;
  private final LogTail tail;
  private long scanned;

  /// The largest timestamp among the scanned versions. `staleRead` holds the first conflict among
  /// them.
  private Timestamp newest = Timestamp.ZERO;

  private Optional<AbortReason> staleRead = Optional.empty();

  VoteEvaluator(TxnPart part, SpeculativeState tip) {
    this.part = part;
    this.tip = tip;
    this.tail = tip.tail();
  }

  Decision cast() {
    tip.work().add(LockConflictFinder.cost(tail.locks(), part));
    Optional<AbortReason> refusal = endedProgram().or(this::lockingLimits).or(this::scanReads);
    if (refusal.isPresent()) {
      return new Decision.Abort(refusal.get());
    }
    Validation.Result reads = Validation.of(withEmptyReads(), tail);
    refusal =
        reads
            .complaint()
            .or(() -> staleRead)
            .or(this::lockConflict)
            .or(() -> tip.outboxes().refusal(part, tail, tip.work()::add))
            .or(() -> Validation.checkWrites(part, tail));
    if (refusal.isPresent()) {
      return new Decision.Abort(refusal.get());
    }
    Optional<Inputs> inputs = inputs(part, tail);
    if (inputs.isEmpty()) {
      return new Decision.Abort(
          AbortReason.of(
              AbortReason.Kind.INVALID,
              "its programs read more than %d bytes of %s: read less in one program"
                  .formatted(inputBytesMax(part), part.shard())));
    }
    refusal = exceededHeap(inputs.get());
    if (refusal.isPresent()) {
      return new Decision.Abort(refusal.get());
    }
    Timestamp above =
        part.reads().stream().anyMatch(VoteEvaluator::isScanAtVote) ? tail.tsMax() : newest;
    return new Decision.Commit(VoteTimestamps.of(part, above, tip.floors(), tail), inputs.get());
  }

  /// Returns the values that a part's programs read, or empty if they exceed the size limit.
  /// Tombstones count as absent keys, since replicas differ in which ones they have collected.
  static Optional<Inputs> inputs(TxnPart part, LogTail tail) {
    if (!part.hasPrograms()) {
      return Optional.of(Inputs.NONE);
    }
    SortedMap<Key, Optional<Value>> values = new TreeMap<>();
    long bytes = 0;
    for (Observed read : part.reads()) {
      Key key = read.range().start();
      Optional<Value> value = tail.latest(key).flatMap(Version::value);
      bytes += key.size() + value.map(Value::size).orElse(0);
      if (bytes > inputBytesMax(part)) {
        return Optional.empty();
      }
      values.put(key, value);
    }
    return Optional.of(new Inputs(values));
  }

  private static long inputBytesMax(TxnPart part) {
    return INPUT_BYTES_MAX / part.participants().size();
  }

  /// Returns the part with empty read ranges, so that [Validation] runs only the checks that need
  /// no scan: the age of the reads, and snapshot isolation.
  private TxnPart withEmptyReads() {
    if (part.reads().isEmpty()) {
      return part;
    }
    return TxnPart.of(
        part.txn(),
        part.shard(),
        part.ts(),
        part.deadline(),
        part.coordinator(),
        part.participants(),
        part.isolation(),
        part.snapshot(),
        part.reads().stream().map(VoteEvaluator::emptied).toList(),
        part.writes());
  }

  private static Observed emptied(Observed read) {
    return new Observed(KeyRange.of(read.range().start(), read.range().start()), read.slot());
  }

  /// Whether this is a range read whose data is returned with the vote. It cannot be stale, so it
  /// needs no validation scan, only a timestamp above its versions.
  private static boolean isScanAtVote(Observed read) {
    return read.isAtVote() && !read.range().isPoint();
  }

  private Optional<AbortReason> endedProgram() {
    for (BatchedProgram program : part.programs()) {
      if (!tip.isUnused(program.txn())) {
        return Optional.of(AbortReason.isOver(program.txn()));
      }
    }
    return Optional.empty();
  }

  private Optional<AbortReason> lockingLimits() {
    int member = MemberTxnIds.memberOf(part.txn());
    return isExemptFromShares()
        ? Optional.empty()
        : exceededShare(member)
            .or(() -> restriction(member))
            .or(() -> coolingOff(member))
            .or(() -> tip.quotas().overcommitment(part, tail.locks(), tip.work()));
  }

  private boolean isExemptFromShares() {
    return part.isOnlyParticipant() || tip.opensView();
  }

  private Optional<AbortReason> exceededShare(int member) {
    long held = tip.locks().bytesOf(member);
    long share = UNDECIDED_BYTES_MAX / tip.admission().committee().replicas().size();
    return held > 0 && held + ShardMetadata.sizeBytes(part) > share
        ? Optional.of(
            AbortReason.of(
                AbortReason.Kind.OVERLOADED,
                "the member's undecided transactions exceed %d bytes: retry later"
                    .formatted(share)))
        : Optional.empty();
  }

  private Optional<AbortReason> exceededHeap(Inputs inputs) {
    if (isExemptFromShares()) {
      return Optional.empty();
    }
    long limit = HeapCost.undecidedMax(tip.admission().committee().configuration());
    long bytes = HeapCost.undecided(part, inputs);
    if (bytes > limit) {
      return WriteRights.invalid(
          "it takes %d bytes of memory in %s, where a transaction of several shards may take %d: split it"
              .formatted(bytes, part.shard(), limit));
    }
    return tip.locks().heapBytesOf(MemberTxnIds.memberOf(part.txn())) + bytes > limit
        ? Optional.of(
            AbortReason.of(
                AbortReason.Kind.OVERLOADED,
                "the member's undecided transactions exceed %d bytes of memory: retry later"
                    .formatted(limit)))
        : Optional.empty();
  }

  /// Refuses a part with keys that its member is temporarily barred from locking. The abort is
  /// reported as a lock conflict, since after an overload error coordinators would refuse writes to
  /// the whole shard.
  private Optional<AbortReason> coolingOff(int member) {
    BarredKeys barred = tip.locks().barredKeys(member, tip.time());
    List<KeyRange> claimed =
        tip.locks().claimedKeys(member, tip.time(), tip.configuration()).toList();
    List<KeyRange> remaining = barred.remainingFor(part);
    List<KeyRange> charged = tip.configuration().indexesBarredKeys() ? remaining : barred.all();
    tip.work().add((long) charged.size() + claimed.size());
    return barred
        .lookUp(part)
        .or(() -> firstOverlap(remaining))
        .or(() -> firstOverlap(claimed))
        .map(
            key ->
                AbortReason.at(
                    AbortReason.Kind.LOCK_CONFLICT,
                    key,
                    "the member has recently locked this key for over a second: retry later"));
  }

  private Optional<Key> firstOverlap(List<KeyRange> ranges) {
    if (ranges.isEmpty()) {
      return Optional.empty();
    }
    RangeMaxima<Boolean> wanted = new RangeMaxima<>(false);
    part.keys().forEach(keys -> wanted.raise(keys, true));
    return ranges.stream().filter(wanted::overlaps).map(KeyRange::start).findFirst();
  }

  /// Refuses a restricted member's part outside the common window (rule Z8).
  private Optional<AbortReason> restriction(int member) {
    if (ObstructionAccounts.isInWindow(tip.time())
        || !tip.locks().isRestricted(member, tip.time(), tip.configuration())) {
      return Optional.empty();
    }
    return Optional.of(
        AbortReason.at(
            AbortReason.Kind.LOCK_CONFLICT,
            part.keys().map(KeyRange::start).findFirst().orElse(Key.EMPTY),
            "the member's slow locks have obstructed others, so %s accepts its transactions of several shards for only %d ms in every %d ms: retry later"
                .formatted(
                    part.shard(),
                    ObstructionAccounts.WINDOW_MILLIS,
                    ObstructionAccounts.PERIOD_MILLIS)));
  }

  private Optional<AbortReason> scanReads() {
    for (Observed read : part.reads()) {
      if (!isScanAtVote(read) && scanned <= WorkMeter.UNITS_MAX) {
        tip.live().scan(read.range(), (key, version) -> check(read, key, version));
      }
    }
    tip.work().add(Math.min(scanned, WorkMeter.UNITS_MAX));
    return scanned > WorkMeter.UNITS_MAX
        ? WriteRights.invalid(
            "its reads cover more than %d keys of %s: scan less, or read a snapshot"
                .formatted(WorkMeter.UNITS_MAX, part.shard()))
        : Optional.empty();
  }

  private boolean check(Observed read, Key key, Version version) {
    scanned += 1 + version.value().map(Value::size).orElse(0) / SCANNED_BYTES_PER_UNIT;
    newest = Timestamp.max(newest, version.ts());
    staleRead = staleRead.or(() -> Validation.conflict(read, key, version));
    return scanned <= WorkMeter.UNITS_MAX;
  }

  private Optional<AbortReason> lockConflict() {
    return LockConflictFinder.oldest(tail.locks(), part)
        .map(holder -> AbortReason.heldBy(holder.getValue(), holder.getKey()));
  }
}
