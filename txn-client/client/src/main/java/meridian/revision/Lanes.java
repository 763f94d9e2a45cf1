package meridian.revision;

import static meridian.revision.Steps.ok;
import static meridian.txn.AsyncSteps.then;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.model.AbortReason;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.Lane;
import meridian.model.LaneBlocks;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.AttemptAbortedException;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.Session;
import meridian.txn.TxnEnd;

/// The lanes that a connection owns during one epoch of the cluster.
///
/// Each block of lanes has a row with a timestamp. Whoever raises that timestamp owns the block's
/// timestamps between the old value and the new one (rule K22). Clocks only suggest which blocks
/// are free, so a wrong one cannot give a timestamp to two owners.
final class Lanes {
  /// Leaves lanes for other connections.
  private static final int OWNED_BLOCKS_MAX = LaneBlocks.WIDE / 2;

  /// How many narrow blocks a claim considers.
  private static final int NARROW_TRIED = 32;

  /// How far a claim reaches. The lanes of a crashed gateway are unusable for so long.
  private static final long CLAIM_MILLIS = 20_000;

  private static final long RENEWAL_MILLIS = CLAIM_MILLIS / 2;

  /// How much of a claim must be left for a commit to begin.
  private static final long COMMIT_MILLIS = 3_000;

  /// The pause after a claim that has found no free block, or has failed.
  private static final long PAUSE_MILLIS = 500;

  /// A lane that carries one commit, whose timestamp must be above `floor` (rule K21).
  final class Ticket {
    private final Block block;
    private final int number;
    private Timestamp floor;
    private Lane lane;

    private Ticket(Block block, int number, Timestamp floor) {
      this.block = block;
      this.number = number;
      this.floor = floor;
      this.lane = Lane.of(number, block.end);
    }

    Lane lane() {
      return lane;
    }

    Timestamp floor() {
      return floor;
    }

    private Timestamp firstAfter(Timestamp present) {
      return lane.roundUp(Timestamp.max(present, floor).next());
    }

    /// Returns the lane once its commit has ended. One that may still commit keeps it forever.
    void release(TxnEnd end) {
      busy--;
      if (end instanceof TxnEnd.Unknown) {
        block.hasLostLane = true;
      } else {
        if (end instanceof TxnEnd.Committed(var ts)) {
          floor = ts.orElse(floor);
        }
        block.free.add(this);
      }
      serve();
    }
  }

  private static final class Block {
    final List<Ticket> free = new ArrayList<>();
    Timestamp end;

    /// Whether a commit has used the block since it was last claimed. Otherwise it is not renewed.
    boolean isUsed;

    boolean hasLostLane;

    Block(Timestamp end) {
      this.end = end;
    }

    /// Takes the lane that offers the earliest timestamp. Otherwise, quick successions of commits
    /// would drive the mark ahead of the clocks, by up to half a millisecond each.
    Ticket takeEarliest(Timestamp present) {
      Ticket ticket = Collections.min(free, Comparator.comparing(one -> one.firstAfter(present)));
      free.remove(ticket);
      ticket.lane = Lane.of(ticket.number, end);
      return ticket;
    }
  }

  /// The timestamps of a block that a claim has obtained: those above `start`, up to `end`.
  private record Claim(int block, Timestamp start, Timestamp end) {}

  private final Session session;
  private final long epochId;
  private final NavigableMap<Integer, Block> owned = new TreeMap<>();
  private final ArrayDeque<Consumer<CallbackResult<Ticket>>> waiting = new ArrayDeque<>();
  private int busy;
  private boolean isClaiming;

  /// The highest timestamp that a commit had to exceed.
  private Timestamp highest = Timestamp.ZERO;

  Lanes(Session session, long epochId) {
    this.session = session;
    this.epochId = epochId;
  }

  /// Reports a free lane that has room above a timestamp.
  void take(Timestamp after, Consumer<CallbackResult<Ticket>> done) {
    highest = Timestamp.max(highest, after);
    waiting.add(done);
    serve();
  }

  private Timestamp present() {
    return Timestamp.max(session.now(), highest);
  }

  private void serve() {
    Timestamp present = present();
    boolean isEnding = false;
    while (!waiting.isEmpty()) {
      Optional<Block> found = usableBlock(present);
      if (found.isEmpty()) {
        break;
      }
      Block block = found.get();
      block.isUsed = true;
      isEnding |= !block.hasLostLane && block.end.isBefore(present.plusMillis(RENEWAL_MILLIS));
      Ticket ticket = block.takeEarliest(present);
      busy++;
      waiting.remove().accept(ok(ticket));
    }
    if (!isClaiming && (isEnding || !waiting.isEmpty())) {
      claim();
    }
  }

  private Optional<Block> usableBlock(Timestamp present) {
    for (Block block : owned.values()) {
      if (!block.free.isEmpty() && block.end.isAfter(present.plusMillis(COMMIT_MILLIS))) {
        return Optional.of(block);
      }
    }
    return Optional.empty();
  }

  private void claim() {
    isClaiming = true;
    Steps.<List<Claim>>transact(
        session,
        new CausalContext().withReservedKeys(),
        Steps.OPTIONS,
        (attempt, chosen) ->
            attempt.rows(
                attempt.scan(LaneBlocks.WIDE_ROWS, 0, false),
                then(chosen, wide -> readNarrow(attempt, wide, chosen))),
        this::onClaimed);
  }

  /// Reads only some narrow blocks, since thousands of connections may be renewing the others.
  private void readNarrow(
      Attempt attempt, List<Entry> wide, Consumer<CallbackResult<List<Claim>>> chosen) {
    NavigableMap<Integer, Timestamp> ends = new TreeMap<>();
    IntStream.range(0, LaneBlocks.WIDE).forEach(block -> ends.put(block, Timestamp.ZERO));
    wide.forEach(row -> learn(row, ends));
    Timestamp present = present();
    if (!waiting.isEmpty() && ends.values().stream().noneMatch(end -> end.isBefore(present))) {
      new SplittableRandom(attempt.txn().toString().hashCode())
          .ints(NARROW_TRIED, LaneBlocks.WIDE, LaneBlocks.COUNT)
          .forEach(block -> ends.put(block, Timestamp.ZERO));
    }
    owned.tailMap(LaneBlocks.WIDE).keySet().forEach(block -> ends.put(block, Timestamp.ZERO));
    List<Key> keys = new ArrayList<>(List.of(EtcdSpace.CLOSED));
    ends.tailMap(LaneBlocks.WIDE).keySet().forEach(block -> keys.add(LaneBlocks.row(block)));
    attempt.getAll(
        keys,
        then(
            chosen,
            rows -> {
              // An import waits for the claims that precede it, so none may follow (rule K26).
              if (rows.getFirst().isPresent()) {
                chosen.accept(Steps.unavailable(EtcdSpace.IS_CLOSED));
              } else {
                rows.forEach(row -> row.ifPresent(found -> learn(found, ends)));
                chosen.accept(ok(writeClaims(attempt, ends)));
              }
            }));
  }

  private static void learn(Entry row, NavigableMap<Integer, Timestamp> ends) {
    if (LaneBlocks.isRow(row.key())) {
      ends.put(LaneBlocks.block(row.key()), LaneBlocks.end(row.value()));
    }
  }

  /// Renews the blocks that are in use, and adds free ones for the waiting commits.
  ///
  /// @param ends those of the blocks that the attempt has read
  private List<Claim> writeClaims(Attempt attempt, NavigableMap<Integer, Timestamp> ends) {
    Timestamp present = present();
    Timestamp end = present.plusMillis(CLAIM_MILLIS);
    owned.values().removeIf(block -> block.end.isBefore(present.plusMillis(COMMIT_MILLIS)));
    int lacking = waiting.size();
    int room = OWNED_BLOCKS_MAX - owned.size();
    List<Claim> claims = new ArrayList<>();
    for (Map.Entry<Integer, Timestamp> row : ends.entrySet()) {
      int number = row.getKey();
      Timestamp start = row.getValue();
      Block own = owned.get(number);
      boolean renews = own != null && own.isUsed && !own.hasLostLane && own.end.equals(start);
      boolean adds = own == null && lacking > 0 && room > 0 && start.isBefore(present);
      if ((renews || adds) && end.isAfter(start)) {
        lacking -= adds ? LaneBlocks.lanes(number).size() : 0;
        room -= adds ? 1 : 0;
        claims.add(new Claim(number, start, end));
        attempt.put(LaneBlocks.row(number), Value.number(end.packed()));
      }
    }
    attempt.requireEpoch(epochId);
    return claims;
  }

  private void onClaimed(CallbackResult<List<Claim>> result) {
    boolean hasHelped = false;
    if (result instanceof CallbackResult.Ok<List<Claim>>(var claims)) {
      for (Claim claim : claims) {
        hasHelped |= waiting.isEmpty() || !owned.containsKey(claim.block());
        adopt(claim);
      }
    }
    if (hasHelped) {
      resume();
      return;
    }
    session.after(1_000 * PAUSE_MILLIS, this::resume);
    serve();
    // Without a commit in flight, no lane will be released.
    while (busy == 0 && !waiting.isEmpty()) {
      waiting.remove().accept(Steps.failed(whyNone(result)));
    }
  }

  private void resume() {
    isClaiming = false;
    serve();
  }

  private void adopt(Claim claim) {
    Block own = owned.get(claim.block());
    if (own != null) {
      own.end = claim.end();
      own.isUsed = false;
      return;
    }
    var block = new Block(claim.end());
    for (int lane : LaneBlocks.lanes(claim.block())) {
      block.free.add(new Ticket(block, lane, claim.start()));
    }
    owned.put(claim.block(), block);
  }

  private static RuntimeException whyNone(CallbackResult<?> claim) {
    String why =
        "all %d lanes for writes are taken: try again, or write through fewer gateways and users"
            .formatted(Lane.COUNT);
    return claim instanceof CallbackResult.Failed<?>(var failure)
        ? failure
        : new AttemptAbortedException(AbortReason.of(AbortReason.Kind.OVERLOADED, why));
  }
}
