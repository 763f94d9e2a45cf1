package meridian.federation.validate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.storage.ShardMetadata;

/// Tracks the duration and size of each member's locks. A member that has held keys too long is
/// temporarily barred from locking them, so that it cannot starve the others (rules Z6 to Z9).
public final class LockFairnessTracker {
  private static final long SLOW_MILLIS = 1_000;
  private static final long COOLING_MILLIS_MAX = 10_000;
  private static final int BARRED_RANGES_MAX = 256;
  private static final int BARRED_BYTES_MAX = 64 * 1024;

  /// Precedes the encoding if there are claims or debts. Without them, the encoding is that of
  /// `rules: 1`, because all servers must name the same hash in a state transfer (rule D3).
  private static final int SCHEDULED_FORMAT = -1;

  /// The keys that one transaction locks, or that its member is temporarily barred from locking.
  ///
  /// @param time when the locks were taken or, after their release, when the member may lock again
  private record Hold(TxnId txn, Timestamp time, long bytes, long heapBytes, List<KeyRange> keys) {
    int member() {
      return MemberTxnIds.memberOf(txn);
    }

    static Hold read(Decoder in) {
      return new Hold(
          in.txn(),
          in.timestamp(),
          in.u63(),
          in.u63(),
          in.list(Limits.TXN_KEYS_MAX, Decoder::range));
    }

    void write(Encoder out) {
      out.txn(txn)
          .timestamp(time)
          .i64(bytes)
          .i64(heapBytes)
          .list(keys, (range, to) -> to.range(range));
    }
  }

  /// The locks of undecided transactions, oldest first.
  private final Map<TxnId, Hold> held = new LinkedHashMap<>();

  private final List<Hold> cooling = new ArrayList<>();
  private final Map<Integer, Long> bytesByMember = new TreeMap<>();

  private final Map<Integer, Long> heapBytesByMember = new TreeMap<>();
  private StarvationDetector starvation = new StarvationDetector();
  private final List<KeyClaim> claims = new ArrayList<>();
  private ObstructionAccounts obstructions = new ObstructionAccounts();

  /// By member, what [#barredKeys] has found in the current block. A release does not change that,
  /// since the keys of a slow lock then cool off.
  private final Map<Integer, BarredKeys> barred = new TreeMap<>();

  LockFairnessTracker copy() {
    var copy = new LockFairnessTracker();
    copy.held.putAll(held);
    copy.cooling.addAll(cooling);
    copy.bytesByMember.putAll(bytesByMember);
    copy.heapBytesByMember.putAll(heapBytesByMember);
    copy.starvation = starvation.copy();
    copy.claims.addAll(claims);
    copy.obstructions = obstructions.copy();
    return copy;
  }

  void locked(TxnPart part, Timestamp time) {
    add(
        new Hold(
            part.txn(),
            time,
            ShardMetadata.sizeBytes(part),
            0,
            part.keys().filter(keys -> !keys.isEmpty()).toList()));
  }

  private void add(Hold hold) {
    held.put(hold.txn, hold);
    bytesByMember.merge(hold.member(), hold.bytes, Long::sum);
    heapBytesByMember.merge(hold.member(), hold.heapBytes, Long::sum);
  }

  /// Records the memory of a part that has just taken its locks.
  void charge(TxnId txn, long heapBytes) {
    Hold hold = Objects.requireNonNull(held.get(txn));
    held.put(txn, new Hold(txn, hold.time, hold.bytes, heapBytes, hold.keys));
    heapBytesByMember.merge(hold.member(), heapBytes, Long::sum);
  }

  void released(TxnId txn, Timestamp time) {
    Hold hold = Objects.requireNonNull(held.remove(txn));
    bytesByMember.merge(hold.member(), -hold.bytes, Long::sum);
    heapBytesByMember.merge(hold.member(), -hold.heapBytes, Long::sum);
    if (isSlow(hold, time)) {
      long millis = Math.min(time.millis() - hold.time.millis(), COOLING_MILLIS_MAX);
      cooling.add(new Hold(txn, time.plusMillis(millis), hold.bytes, 0, hold.keys));
    }
  }

  private static boolean isSlow(Hold hold, Timestamp time) {
    return time.millis() - hold.time.millis() > SLOW_MILLIS;
  }

  /// Records a NO for a locked key.
  void refused(TxnPart part, TxnId holder, Key key, Timestamp time, Configuration configuration) {
    int waiter = MemberTxnIds.memberOf(part.txn());
    int owner = MemberTxnIds.memberOf(holder);
    Hold hold = held.get(holder);
    if (configuration.schedulesLocks() && waiter != owner && hold != null) {
      obstructions.obstructed(owner, hold.time, time, configuration);
    }
    claims.replaceAll(claim -> claim.isBetween(waiter, owner) ? claim.usedAt(time) : claim);
    if (starvation.refused(part, owner, key, time)) {
      List<KeyRange> wanted =
          Stream.concat(Stream.of(KeyRange.point(key)), part.keys())
              .filter(keys -> !keys.isEmpty())
              .limit(BARRED_RANGES_MAX)
              .toList();
      if (configuration.schedulesLocks()) {
        claims.add(new KeyClaim(waiter, owner, time, time, firstOf(wanted)));
      } else {
        barred.clear();
        cooling.add(
            new Hold(
                holder, time.plusMillis(StarvationDetector.BAR_MILLIS), 0, 0, firstOf(wanted)));
      }
    }
  }

  /// Returns the first of `ranges`, up to a size limit. They come from a refused part, which counts
  /// against no member's memory quota, so their size must be bounded here.
  private static List<KeyRange> firstOf(List<KeyRange> ranges) {
    int count = 0;
    for (long bytes = 0; count < ranges.size() && bytes < BARRED_BYTES_MAX; count++) {
      bytes += ranges.get(count).start().size() + ranges.get(count).end().map(Key::size).orElse(0);
    }
    return List.copyOf(ranges.subList(0, count));
  }

  /// Records that a part has received a YES vote.
  void accepted(TxnPart part, Timestamp time, Configuration configuration) {
    claims.replaceAll(claim -> claim.isUsedBy(part) ? claim.usedAt(time) : claim);
    if (!configuration.schedulesLocks()) {
      starvation.served(part);
    }
  }

  /// Records a commit. Under rule Z9 only that ends a wait: a holder that alternates between two
  /// shards lets each of them vote YES, but never both.
  void committed(TxnPart part, Configuration configuration) {
    if (configuration.schedulesLocks()) {
      starvation.served(part);
    }
  }

  void expire(Timestamp time) {
    barred.clear();
    starvation.expire(time);
    obstructions.expire(time);
    claims.removeIf(claim -> claim.hasExpired(time));
    cooling.removeIf(hold -> !hold.time.isAfter(time));
  }

  /// The size of a member's undecided parts.
  long bytesOf(int member) {
    return bytesByMember.getOrDefault(member, 0L);
  }

  long heapBytesOf(int member) {
    return heapBytesByMember.getOrDefault(member, 0L);
  }

  /// The keys that a member may not lock at present.
  BarredKeys barredKeys(int member, Timestamp time) {
    return barred.compute(
        member,
        (_, known) ->
            known != null && known.time().equals(time)
                ? known
                : new BarredKeys(time, slowOrCoolingKeys(member, time)));
  }

  private List<KeyRange> slowOrCoolingKeys(int member, Timestamp time) {
    return Stream.concat(slow(time), cooling.stream().filter(hold -> hold.time.isAfter(time)))
        .filter(hold -> hold.member() == member)
        .flatMap(hold -> hold.keys.stream())
        .toList();
  }

  /// The keys that a member must leave to others in the current turn. A restricted member's claims
  /// do not count, or it could add them to its obstructions.
  Stream<KeyRange> claimedKeys(int member, Timestamp time, Configuration configuration) {
    return claims.stream()
        .filter(claim -> claim.holder() == member && claim.isInForce(time))
        .filter(claim -> !isRestricted(claim.waiter(), time, configuration))
        .flatMap(claim -> claim.keys().stream());
  }

  /// Returns the members that claim keys because of this member's locks (rule Z9).
  public List<Integer> claimantsAgainst(int member, Timestamp time) {
    return claims.stream()
        .filter(claim -> claim.holder() == member && claim.isInUse(time))
        .map(KeyClaim::waiter)
        .toList();
  }

  /// Whether a member may take locks only in the common window (rule Z8).
  public boolean isRestricted(int member, Timestamp time, Configuration configuration) {
    return obstructions.isRestricted(member, time, configuration);
  }

  /// The transactions that have been undecided for over a second, in the order of their votes.
  public List<TxnId> overdue(Timestamp time) {
    return slow(time).map(Hold::txn).toList();
  }

  /// Returns the age of a member's oldest lock, or 0 if none is over a second old.
  public long slowLockMillis(int member, Timestamp time) {
    return slow(time)
        .filter(hold -> hold.member() == member)
        .mapToLong(hold -> time.millis() - hold.time.millis())
        .findFirst()
        .orElse(0);
  }

  private Stream<Hold> slow(Timestamp time) {
    return held.values().stream().takeWhile(hold -> isSlow(hold, time));
  }

  List<TxnId> undecided() {
    return List.copyOf(held.keySet());
  }

  /// Returns the latest timestamp at or before which no undecided transaction began.
  Timestamp decidedThrough() {
    long through = Long.MAX_VALUE;
    for (TxnId txn : held.keySet()) {
      through = Math.min(through, txn.begin().packed() - 1);
    }
    return new Timestamp(through);
  }

  static LockFairnessTracker read(Decoder in) {
    var history = new LockFairnessTracker();
    int holds = in.i32();
    if (holds == SCHEDULED_FORMAT) {
      history.claims.addAll(in.list(Integer.MAX_VALUE, KeyClaim::read));
      history.obstructions = ObstructionAccounts.read(in);
      holds = in.i32();
    }
    CodecSupport.require(holds >= 0, "unknown format of a shard's locks");
    for (int left = holds; left > 0; left--) {
      history.add(Hold.read(in));
    }
    history.cooling.addAll(in.list(Integer.MAX_VALUE, Hold::read));
    history.starvation = StarvationDetector.read(in);
    return history;
  }

  void write(Encoder out) {
    if (!claims.isEmpty() || !obstructions.isEmpty()) {
      obstructions.write(out.i32(SCHEDULED_FORMAT).list(claims, KeyClaim::write));
    }
    out.list(List.copyOf(held.values()), Hold::write).list(cooling, Hold::write);
    starvation.write(out);
  }
}
