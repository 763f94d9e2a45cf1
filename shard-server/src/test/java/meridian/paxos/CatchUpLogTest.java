package meridian.paxos;

import static meridian.paxos.Entries.A;
import static meridian.paxos.Entries.B;
import static meridian.paxos.Entries.C;
import static meridian.paxos.Entries.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.storage.LogStore;
import meridian.storage.LogWrite;
import meridian.storage.Samples;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.wal.LogOptions;
import org.junit.jupiter.api.Test;

/// Tests how leader A sends C truncated entries from its log archive, so that C needs no further
/// state transfer (rule M13).
class CatchUpLogTest {
  private static final Ballot BALLOT = new Ballot(9, A);
  private static final int BARRIER_SLOT = 4;
  private static final int SLOTS = 30;
  private static final int CUT_THROUGH = 15;

  /// Each entry fills one message.
  private static final int ENTRY_BYTES = 1 << 20;

  private final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
  private final MemoryLogFiles files = new MemoryLogFiles(new Random(0));
  private final LogStore store =
      files.openLog(
          new LogOptions(
              new WireRecordFormat(), 16 << 10, 1 << 20, disk::archiveBytesMax, new Random(0)));
  private final List<LogEntry> entries = new ArrayList<>();
  private final Effects cut = new Effects();
  private final Leader leader;
  private Now now = new Now(1_000_000, 1_000_000);

  /// Truncates the log in memory. The store has not yet committed the truncation.
  CatchUpLogTest() {
    for (int slot = 1; slot <= SLOTS; slot++) {
      Ballot origin = slot < BARRIER_SLOT ? new Ballot(slot, B) : BALLOT;
      entries.add(new LogEntry(slot, origin, Samples.entryOf(slot, 1, ENTRY_BYTES).command()));
    }
    store.commit(entries.stream().<LogWrite>map(one -> new LogWrite.Append(SHARD, one)).toList());
    var acceptor = new Acceptor(SHARD, BALLOT, BALLOT, new Log(0, Ballot.ZERO, entries), SLOTS);
    leader =
        new Leader(
            SHARD,
            Configuration.first(List.of(A, B, C)),
            Timing.WIDE_AREA,
            BALLOT,
            BARRIER_SLOT,
            acceptor,
            store.archive(),
            new EntryContentElision(Electorate.EMPTY, 0),
            new TreeMap<>(),
            now);
    leader.accepted(B, SLOTS, 0, now);
    leader.behind(C, 2, 0, now);
    acceptor.cut(leader.archive(CUT_THROUGH, now), cut);
  }

  @Test
  void aFollowerGetsTheWholeLogWithBoundedBytesInFlight() {
    store.commit(cut.writes());
    List<LogEntry> received = new ArrayList<>();
    while (received.size() < SLOTS - 1) {
      List<PaxosMessage.Accept> inFlight = sendAll();
      assertTrue(!inFlight.isEmpty() && inFlight.size() <= 8, inFlight.size() + " MiB in flight");
      for (PaxosMessage.Accept m : inFlight) {
        assertEquals(entries.get((int) m.slotPrev() - 1).origin(), m.originPrev());
        received.addAll(m.entries());
      }
      leader.accepted(C, received.getLast().slot(), 0, now);
    }

    assertTrue(entries.subList(1, SLOTS).equals(received));
  }

  /// A membership change ends the ballot and its archive, so a follower that still reads from it
  /// would need another state transfer.
  @Test
  void aFollowerIsNotReadyBeforeItWasSentTheWholeLog() {
    store.commit(cut.writes());
    long held = 1;
    while (held < SLOTS - 8) {
      leader.accepted(C, held, 0, now);
      assertFalse(leader.isReady(C, now), "ready with slot " + held);
      held = sendAll().getLast().entries().getLast().slot();
    }
    leader.accepted(C, held, 0, now);
    sendAll();

    assertTrue(leader.isReady(C, now));
  }

  @Test
  void oneStepReadsLittle() {
    store.commit(cut.writes());

    assertEquals(2, send().size());
  }

  /// A follower that stages entries, or whose log is damaged, answers each message with `Behind`.
  @Test
  void whatIsInFlightIsNotSentAgainAtOnce() {
    store.commit(cut.writes());
    sendAll();
    now = new Now(1_200_000, 1_200_000);
    leader.behind(C, 3, 0, now);

    assertEquals(0, sendAll().size());
  }

  /// M14: only the reply to a later probe proves that entries were dropped. Resending earlier would
  /// fill a slow link with duplicates.
  @Test
  void entriesCountAsDroppedOnlyOnceALaterProbeIsAnswered() {
    store.commit(cut.writes());
    long probe = sendAll().getFirst().probe();
    leader.behind(C, 2, probe, now);
    now = new Now(2_000_000, 2_000_000);
    leader.behind(C, 2, probe, now);
    assertEquals(0, sendAll().size());

    leader.behind(C, 2, probe + 1, now);
    List<PaxosMessage.Accept> repeated = sendAll();
    assertEquals(1, repeated.size());

    now = new Now(2_450_000, 2_450_000);
    leader.behind(C, 2, repeated.getFirst().probe(), now);
    assertEquals(0, sendAll().size(), "no probe has followed the repetition");
  }

  /// M14: other shards fill the link, so replies to earlier heartbeats still arrive. They must
  /// cause no duplicates.
  @Test
  void anAnswerToAnEarlierMessageRepeatsNothingHoweverLateItIs() {
    store.commit(cut.writes());
    long probe = sendAll().getFirst().probe();
    now = new Now(20_000_000, 20_000_000);
    leader.behind(C, 2, 0, now);
    assertEquals(0, sendAll().size());

    leader.behind(C, 2, probe, now);
    assertEquals(8, sendAll().size());
  }

  @Test
  void theLeaderWaitsForTheCommitOfItsCut() {
    assertEquals(0, sendAll().size());
    leader.tick(now);
    assertFalse(leader.behind(C, 2, 0, now));
    store.commit(cut.writes());

    assertEquals(1, sendAll().getFirst().slotPrev());
  }

  @Test
  void aDamagedEntryIsNotSentAndTheFollowerGetsTheState() {
    store.commit(cut.writes());
    var entry = store.archive().read(SHARD, 4, 1, Long.MAX_VALUE).getFirst();
    assertTrue(files.corrupt(Arrays.copyOf(new WireRecordFormat().encode(entry), 64)));
    long damaged = entry.slot();

    assertEquals(damaged - 2, sendAll().size());
    now = new Now(2_000_000, 2_000_000);
    assertTrue(leader.behind(C, damaged, 0, now));
  }

  private List<PaxosMessage.Accept> sendAll() {
    List<PaxosMessage.Accept> all = new ArrayList<>();
    for (int step = 0; step < SLOTS; step++) {
      all.addAll(send());
    }
    return all;
  }

  /// The messages with entries that one step sends to C.
  private List<PaxosMessage.Accept> send() {
    Effects out = new Effects();
    leader.send(now, true, out);
    return out.sendsAhead().stream()
        .filter(send -> send.to().equals(C))
        .map(send -> (PaxosMessage.Accept) send.message())
        .filter(m -> !m.entries().isEmpty())
        .toList();
  }
}
