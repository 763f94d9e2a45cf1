package meridian.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import meridian.codec.MessageCodec;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.simulate.kernel.ExhaustiveChoices;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.wire.BadMessage;
import org.junit.jupiter.api.Test;

/// Compares the log with a simple model: a list, and the length of its truncated prefix.
class LogTest {
  private static final Ballot[] ORIGINS = {Entries.B1, Entries.B2};

  @Test
  void appliedEntriesAreHeldAsBytesAndReadBackEqual() {
    List<LogEntry> entries = new ArrayList<>(Entries.run(1, 20, Entries.B1));
    entries.addAll(Entries.run(21, 100, Entries.B2));
    Log log = new Log(0, Ballot.ZERO, entries);

    entries.forEach(entry -> log.applied(entry.slot(), new WireRecordFormat()));

    assertNotSame(entries.getFirst(), log.get(1));
    assertSame(entries.getLast(), log.get(100));
    isTheSame(entries, 0, log);
    log.cut(10, Entries.B1);
    isTheSame(entries, 10, log);
  }

  @Test
  void aLogIsAListWithoutHolesWhateverIsAppendedTruncatedAndCut() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          Log log = new Log(0, Ballot.ZERO, List.of());
          List<LogEntry> model = new ArrayList<>();
          long cut = 0;
          for (int step = 0; step < 5; step++) {
            switch (given.index(3)) {
              case 0 -> {
                LogEntry entry = Entries.entry(model.size() + 1, given.pick(ORIGINS));
                log.append(entry);
                model.add(entry);
              }
              case 1 -> {
                long from = cut + 1 + given.index((int) (model.size() - cut) + 1);
                log.truncate(from);
                model.subList((int) from - 1, model.size()).clear();
              }
              default -> {
                long through = cut + given.index((int) (model.size() - cut) + 1);
                log.cut(through, log.originOf(through));
                cut = through;
              }
            }
            isTheSame(model, cut, log);
          }
        });
  }

  @Test
  void whatStaysIsLimitedInEntriesAndInBytes() {
    Log log = new Log(10, Entries.B1, Entries.run(11, 20, Entries.B1));
    long size = log.get(11).sizeBytes();
    assertEquals(10, log.cutThroughToKeep(100, 100 * size));
    assertEquals(17, log.cutThroughToKeep(3, 100 * size));
    assertEquals(18, log.cutThroughToKeep(3, 2 * size));
    assertEquals(20, log.cutThroughToKeep(3, 0));
  }

  private static void isTheSame(List<LogEntry> model, long cut, Log log) {
    assertEquals(cut + 1, log.slotFirst());
    assertEquals(model.size(), log.slotLast());
    assertEquals(model.subList((int) cut, model.size()), Entries.all(log));
    for (long slot = 1; slot <= model.size() + 1; slot++) {
      boolean held = slot > cut && slot <= model.size();
      assertEquals(held, log.holds(slot));
      for (Ballot origin : ORIGINS) {
        boolean known = held || (slot == cut && slot > 0);
        boolean same = known && model.get((int) slot - 1).origin().equals(origin);
        assertEquals(same, log.matches(slot, origin), "slot " + slot + " of " + origin);
      }
    }
  }

  @Test
  void anEntryGoesOnlyIntoTheSlotAfterTheLast() {
    for (long slot = 0; slot <= 4; slot++) {
      Log log = new Log(0, Ballot.ZERO, Entries.run(1, 2, Entries.B1));
      LogEntry entry = Entries.entry(slot, Entries.B1);
      if (slot == 3) {
        log.append(entry);
      } else {
        assertThrows(Invariant.Broken.class, () -> log.append(entry));
      }
    }
  }

  @Test
  void aRunOfEntriesKeepsToItsLimitsButIsNeverEmptyWhileThereIsAnEntry() {
    Log log = new Log(2, Entries.B1, Entries.run(3, 6, Entries.B1));
    long size = log.get(3).sizeBytes();

    assertEquals(Entries.run(4, 5, Entries.B1), log.from(4, 2, Long.MAX_VALUE));
    assertEquals(Entries.run(3, 3, Entries.B1), log.from(3, 9, 1));
    assertEquals(Entries.run(3, 4, Entries.B1), log.from(3, 9, size + 1));
    assertTrue(log.from(7, 9, Long.MAX_VALUE).isEmpty());
    assertThrows(Invariant.Broken.class, () -> log.from(2, 9, Long.MAX_VALUE));
  }

  @Test
  void aLogThatEndsBeforeACutGoesOnJustAfterIt() {
    Log log = new Log(0, Ballot.ZERO, Entries.run(1, 2, Entries.B1));
    log.cut(7, Entries.B2);
    assertEquals(8, log.slotFirst());
    assertEquals(7, log.slotLast());
    assertTrue(log.matches(7, Entries.B2));
  }

  @Test
  void aRunOfEntriesWithManyParticipantsCanBeDecoded() throws BadMessage {
    List<ShardId> shards = IntStream.rangeClosed(1, 1_000).mapToObj(ShardId::new).toList();
    Timestamp ts = new Timestamp(1);
    TxnPart part =
        TxnPart.of(
            new TxnId(ts, 1, 1, 0), Entries.SHARD, ts, ts, Entries.A, shards, List.of(), List.of());
    Log log = new Log(0, Ballot.ZERO, List.of());
    for (long slot = 1; slot <= 2_048; slot++) {
      log.append(new LogEntry(slot, Entries.B1, new Command.Prepare(part, ts)));
    }
    List<LogEntry> run = log.from(1, 2_048, 1024 * 1024);
    var suffix =
        new PaxosMessage.LogSuffix(
            Entries.SHARD, Entries.B2, Entries.B1, 0, Ballot.ZERO, run, log.slotLast());
    assertEquals(suffix, MessageCodec.decode(MessageCodec.encode(suffix)));
  }
}
