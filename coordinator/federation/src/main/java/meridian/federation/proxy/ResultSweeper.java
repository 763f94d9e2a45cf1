package meridian.federation.proxy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.replica.FederatedReplica;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.RequestResults;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Now;
import meridian.program.RecordedCalls;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.CorruptRecord;
import meridian.storage.Version;
import meridian.validation.ScanBudget;

/// Deletes a shard's obsolete [RequestResults]: the old ones of this member, and all those of
/// former members (rule U9). It submits ordinary transactions, one at a time. Whatever they miss is
/// left to the next pass.
final class ResultSweeper {
  private static final long PAUSE_MILLIS = 300_000;
  private static final long VOTE_WAIT_MILLIS = 10_000;
  private static final int KEYS_PER_STEP = 2_000;
  private static final int DELETED_BYTES_MAX = 64 * 1024;

  /// A generous estimate of the quota that a deletion uses for each byte of its key.
  private static final int CHARGED_PER_KEY_BYTE = 8;

  private final FederatedReplica replica;
  private final int member;
  private final NodeId self;
  private final long incarnation;

  /// The ranges that the current pass has yet to scan.
  private final Deque<KeyRange> unscanned = new ArrayDeque<>();

  private KeyRange own = KeyRange.NONE;
  private int configurationNumber;
  private Timestamp nextPass = Timestamp.ZERO;
  private Optional<TxnId> submitted = Optional.empty();
  private long sequence;

  /// @param incarnation a random number that keeps the ids of the transactions unique
  ResultSweeper(FederatedReplica replica, int member, NodeId self, long incarnation) {
    this.self = self;
    this.replica = replica;
    this.member = member;
    this.incarnation = incarnation;
  }

  void applied(LogEntry entry) {
    if (entry.command() instanceof Command.OfTxn vote
        && submitted.equals(Optional.of(vote.txn()))) {
      submitted = Optional.empty();
    }
  }

  /// Scans one batch of keys, if a pass is due. The replica must be available.
  void step(Now now) {
    // Ages follow the chain's time, so that this server's clock cannot end a result early.
    Timestamp time = replica.state().closedTimestamp();
    Configuration configuration = replica.knownConfiguration();
    if (configuration.number() != configurationNumber
        || (unscanned.isEmpty() && time.isAfter(nextPass))) {
      beginPass(configuration);
      nextPass = time.plusMillis(PAUSE_MILLIS);
    }
    submitted = submitted.filter(txn -> time.isBefore(txn.begin().plusMillis(VOTE_WAIT_MILLIS)));
    unscanned.removeIf(range -> deletedBytesMax(range) <= 0);
    if (submitted.isEmpty() && !unscanned.isEmpty()) {
      var scan = new Scan(unscanned.remove(), time.minusMillis(RequestResults.LIFETIME_MILLIS));
      try {
        replica.state().scan(scan.range, false, scan);
      } catch (CorruptRecord damaged) {
        replica.damaged(damaged);
        return;
      }
      if (!scan.obsolete.isEmpty()) {
        delete(scan.obsolete, now);
      }
    }
  }

  /// Limits one transaction. A former member can leave any number of results, whose deletion would
  /// otherwise use up every remaining member's quota, day after day.
  private long deletedBytesMax(KeyRange range) {
    return own.covers(range)
        ? DELETED_BYTES_MAX
        : Math.min(
            DELETED_BYTES_MAX,
            replica.validatorState().quotas().bytesLeftForChores(self) / CHARGED_PER_KEY_BYTE);
  }

  private void beginPass(Configuration configuration) {
    configurationNumber = configuration.number();
    unscanned.clear();
    Optional<Member> self = configuration.member(member);
    if (!configuration.storesRequestResults() || self.isEmpty()) {
      return;
    }
    own = RequestResults.of(self.get().organization());
    KeyRange stored = RequestResults.ALL.intersect(configuration.range(replica.state().shard()));
    unscanned.add(stored.intersect(own));
    List<KeyRange> ofMembers =
        configuration.members().stream()
            .map(one -> RequestResults.of(one.organization()))
            .sorted(Comparator.comparing(KeyRange::start))
            .toList();
    Key start = Key.EMPTY;
    for (KeyRange skipped : ofMembers) {
      unscanned.add(stored.intersect(KeyRange.of(start, skipped.start())));
      start = skipped.end().orElseThrow();
    }
    unscanned.add(stored.intersect(KeyRange.from(start)));
    unscanned.removeIf(KeyRange::isEmpty);
  }

  private void delete(List<Key> keys, Now now) {
    ShardState state = replica.state();
    Timestamp time = Timestamp.ofMicros(now.wallMicros());
    TxnId txn = MemberTxnIds.tag(new TxnId(time, incarnation, sequence++, 0), member);
    // Without these reads, a leader could hold the request back until an id is used again.
    List<Observed> reads =
        keys.stream().map(key -> new Observed(KeyRange.point(key), state.slot())).toList();
    List<Write> writes = keys.stream().<Write>map(Write.Delete::new).toList();
    TxnPart part =
        TxnPart.of(txn, state.shard(), time, time, self, List.of(state.shard()), reads, writes);
    var _ = replica.submit(new Request.Vote(part), now);
    submitted = Optional.of(txn);
  }

  private final class Scan implements VersionStore.Visitor {
    private final KeyRange range;
    private final Timestamp oldestKept;
    private final long bytesMax;
    private final ScanBudget budget = new ScanBudget(KEYS_PER_STEP);
    private final List<Key> obsolete = new ArrayList<>();
    private int obsoleteBytes;

    /// The prefix of the values that the last request has returned.
    private Optional<Key> values = Optional.empty();

    Scan(KeyRange range, Timestamp oldestKept) {
      this.range = range;
      this.bytesMax = deletedBytesMax(range);
      this.oldestKept = oldestKept;
    }

    @Override
    public boolean visit(Key key, Version version) {
      // A result and its values go in one transaction, or a repeat could get only some of them.
      if (!own.contains(key) || values.filter(key::startsWith).isEmpty()) {
        if (budget.isSpent() || obsoleteBytes >= bytesMax) {
          unscanned.addFirst(new KeyRange(key, range.end()));
          return false;
        }
        values = Optional.of(RecordedCalls.valuePrefix(key));
      }
      budget.visited(key, version);
      if (version.value().isPresent()
          && (!own.contains(key) || version.ts().isBefore(oldestKept))) {
        obsolete.add(key);
        obsoleteBytes += key.size();
      }
      return true;
    }
  }
}
