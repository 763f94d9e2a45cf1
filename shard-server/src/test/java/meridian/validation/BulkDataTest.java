package meridian.validation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.codec.MessageCodec;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.LogEntry;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.runtime.CachedStateStore;
import meridian.state.RangeMaxima;
import meridian.state.ReadTimestampFloors;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.wire.BadMessage;
import meridian.wire.WireReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Gives the same random log to a replica that keeps rows as objects, and to one that keeps them as
/// blocks. No reader may see a difference (rule M23).
class BulkDataTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final int KEYS = 150;
  private static final int STEPS = 120;

  private final Random random = new Random(0);
  private long clock;
  private int parts;

  private static final class Replica {
    final StateStore store;
    final VersionStore versions;
    final ShardState state;
    final LogTail tail;
    final Deque<LogEntry> unapplied = new ArrayDeque<>();
    final List<Object> observed = new ArrayList<>();
    Optional<StateFlush> flushing = Optional.empty();
    long slot;
    int flushedBlocks;

    Replica() {
      var disk = new MemoryDisk(new WireRecordFormat());

      store = new CachedStateStore(disk.openState(), 1 << 20);
      versions = new VersionStore(SHARD, store);
      state = new ShardState(SHARD, versions, ShardMetadata.empty());
      tail = new LogTail(state, true);
      versions.journal().retain();
      versions.observe((key, ts) -> observed.add(List.of(key, ts)), () -> true);
    }

    void append(Command command) {
      unapplied.add(new LogEntry(++slot, Ballot.ZERO, command));
      tail.appended(unapplied.getLast());
    }

    void apply() {
      LogEntry entry = unapplied.remove();
      Optional<TxnPart> settled = state.settledBy(entry.command());
      state.apply(entry);
      tail.applied(entry);
      settled.ifPresent(part -> tail.settled(part, entry.slot()));
    }

    void advanceFlush() {
      if (flushing.isEmpty()) {
        flushing = Optional.of(versions.flush(state.tables()));
      } else {
        flushedBlocks += flushing.get().bulkRows().size();
        store.flush(flushing.get());
        versions.flushed();
        flushing = Optional.empty();
      }
    }

    List<Object> read(TxnPart part, KeyRange range) {
      List<Object> seen = new ArrayList<>(observed);
      observed.clear();
      Timestamp at = part.ts();
      seen.add(
          List.of(
              part.expectedHash(),
              part.sizeBytes(),
              part.isWithin(range),
              Write.anyIn(part.writes(), range),
              RangeMaxima.writesTo(Stream.of(range)).test(part.writes())));
      seen.add(
          List.of(
              tail.locks().conflicts(part),
              tail.isOver(part),
              tail.isUnsettled(range),
              tail.bytes(),
              Validation.of(part, tail)));
      var floors = new ReadTimestampFloors();
      seen.add(VoteTimestamps.of(part, Timestamp.ZERO, floors, tail));
      floors.raise(range, at);
      seen.add(VoteTimestamps.of(part, Timestamp.ZERO, floors, tail));
      seen.add(List.of(state.tables(), versions.bytesInMemory(), state.extents().ofNext(range)));
      VersionStore.Visitor visitor = (key, version) -> seen.add(List.of(key, version));
      seen.add(tail.scan(range, new ScanBudget(9), visitor));
      versions.scanSince(range, at, visitor);
      versions.scanAsOf(
          range, true, at, (key, then, newest) -> seen.add(List.of(key, then, newest)));
      for (Write write : part.writes()) {
        seen.add(List.of(tail.latest(write.key()), tail.hasUnappliedCopy(write.key())));
        versions.history(write.key(), visitor);
      }
      return seen;
    }

    /// Checks that a watch finds every stored version through the journal.
    void checkJournal() {
      versions.scanStored(
          KeyRange.ALL,
          false,
          Timestamp.MAX,
          (key, _, newest) -> {
            assertTrue(
                versions.journal().since(newest.ts()).orElseThrow().stream()
                    .filter(generation -> !generation.oldest().isAfter(newest.ts()))
                    .map(generation -> generation.keys(KeyRange.ALL))
                    .anyMatch(
                        pages ->
                            IntStream.range(0, 3)
                                .mapToObj(page -> pages.get(page).orElseThrow())
                                .takeWhile(keys -> !keys.isEmpty())
                                .anyMatch(keys -> keys.contains(key))),
                key::toString);
            return true;
          });
    }
  }

  @Test
  @Tag("slow")
  void blocksAndRowsAnswerAlike() throws BadMessage {
    int flushedBlocks = 0;
    for (long seed = 1; seed <= Long.getLong("meridian.bulk.seeds", 10); seed++) {
      random.setSeed(seed);
      clock = 100;
      var rows = new Replica();
      var blocks = new Replica();
      for (int step = 0; step < STEPS; step++) {
        step(rows, blocks);
        TxnPart probe = part();
        KeyRange range = range();
        assertEquals(
            rows.read(probe, range),
            blocks.read(packed(probe), range),
            "seed " + seed + ", step " + step);
      }
      assertEquals(rows.state.digest(), blocks.state.digest());
      blocks.checkJournal();
      flushedBlocks += blocks.flushedBlocks;
    }
    assertTrue(flushedBlocks > 50, flushedBlocks + " blocks");
  }

  private void step(Replica rows, Replica blocks) throws BadMessage {
    TxnPart part = part();
    var ts = new Timestamp(++clock);
    int choice = random.nextInt(10);
    if (choice < 5) {
      rows.append(new Command.OnePhase(part, ts));
      blocks.append(new Command.OnePhase(packed(part), ts));
    } else if (choice < 7) {
      rows.append(new Command.Prepare(part, ts));
      blocks.append(new Command.Prepare(packed(part), ts));
    } else if (choice < 9 && !rows.tail.locks().isEmpty()) {
      var decide =
          new Command.Decide(
              rows.tail.locks().inOrderOfAge().getLast().txn(),
              random.nextBoolean()
                  ? new Decision.Commit(ts)
                  : new Decision.Abort(AbortReason.of(AbortReason.Kind.DEADLINE, "late")));
      rows.append(decide);
      blocks.append(decide);
    } else {
      var piece =
          new Command.Import(
              Loops.map(keys(), key -> new Command.Import.Row(key, recent(), Optional.of(value()))),
              Timestamp.ZERO);
      Command.Import packed =
          decoded(
                  new ParticipantMessage.CopyKeys(SHARD, SHARD, 1, 0, piece),
                  ParticipantMessage.CopyKeys.class)
              .piece();
      assertEquals(rows.tail.withoutRepeats(piece), blocks.tail.withoutRepeats(packed));
      rows.append(piece);
      blocks.append(packed);
    }
    while (rows.unapplied.size() > random.nextInt(12)) {
      rows.apply();
      blocks.apply();
      if (random.nextInt(3) == 0) {
        rows.advanceFlush();
        blocks.advanceFlush();
      }
    }
  }

  private static TxnPart packed(TxnPart part) throws BadMessage {
    return decoded(
            new ParticipantMessage.PrepareTxn(part, false), ParticipantMessage.PrepareTxn.class)
        .part();
  }

  private static <T extends Message> T decoded(T message, Class<T> type) throws BadMessage {
    byte[] bytes = MessageCodec.encode(message);
    Message decoded = WireReader.readWithBlocks(bytes, 2, MessageCodec::read);
    assertEquals(message, decoded);
    assertArrayEquals(bytes, MessageCodec.encode(decoded));
    return type.cast(decoded);
  }

  /// A coordinator does not validate the rows of a block.
  @Test
  void invalidOrExpiringWritesMakeNoBlock() throws BadMessage {
    var put = new Write.Put(key(1), value());
    for (List<Write> writes :
        List.<List<Write>>of(
            List.of(put, put),
            List.of(put, new Write.Put(key(0), value())),
            List.of(new Write.Put(Key.EMPTY, value()), put),
            List.of(new Write.Put(Key.wrap(new byte[Limits.KEY_BYTES_MAX + 1]), value()), put),
            List.of(put, new Write.Computed(key(2))),
            List.of(put, new Write.Put(key(2), value(), new Lifetime.Ttl(5))))) {
      assertEquals(writes, Write.unlessBlock(packed(part(writes)).writes()));
    }
  }

  private TxnPart part() {
    return part(
        switch (random.nextInt(12)) {
          case 0 -> List.of(new Write.DeleteRange(range()));
          case 1 -> Loops.map(keys(), Write.Delete::new);
          default -> Loops.map(keys(), key -> new Write.Put(key, value()));
        });
  }

  private TxnPart part(List<Write> writes) {
    return TxnPart.of(
        new TxnId(new Timestamp(1), 1, ++parts, 0),
        SHARD,
        recent(),
        Timestamp.MAX,
        NodeId.NONE,
        List.of(SHARD),
        random.nextBoolean() ? List.of() : List.of(new Observed(range(), random.nextInt(STEPS))),
        writes);
  }

  private Timestamp recent() {
    return new Timestamp(Math.max(1, clock - random.nextInt(1 + random.nextInt(30))));
  }

  private List<Key> keys() {
    return IntStream.iterate(random.nextInt(KEYS), i -> i + random.nextInt(1, 4))
        .limit(random.nextInt(1, 5))
        .mapToObj(BulkDataTest::key)
        .toList();
  }

  private KeyRange range() {
    int start = random.nextInt(KEYS);
    return random.nextInt(3) == 0
        ? KeyRange.point(key(start))
        : KeyRange.of(key(start), key(start + random.nextInt(1, 30)));
  }

  /// Keys end with zero bytes, which cell names escape. Some just fit one name, and some need two.
  private static Key key(int number) {
    return Key.wrap(
        Arrays.copyOf(
            new byte[] {1, (byte) number}, number % 19 == 5 ? 240 + number % 2 : 2 + number % 3));
  }

  private Value value() {
    byte[] bytes = new byte[random.nextInt(1 + random.nextInt(200))];
    random.nextBytes(bytes);
    return Value.wrap(bytes);
  }
}
