package meridian.participant.vote;

import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.state.RangeTombstones;
import meridian.storage.Version;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the sweeping of range tombstones (rules X13 and X17) with two keys per step, so that
/// writes, leader changes, restarts and the upgrade to complete sweeps all interrupt shared scans.
@Tag("slow")
class SweepScheduleTest {
  private static final int KEYS = 20;
  private static final int STEPS = 200;

  @Test
  void everySnapshotSurvivesInterruptedPasses() {
    IntStream.range(0, 40).forEach(seed -> new Schedule(seed).run());
  }

  private static Settings smallSteps() {
    Settings usual = Settings.DEFAULT;
    return Settings.builder()
        .budgets(new WorkLimits(2, usual.budgets().horizonSamplesMax()))
        .build();
  }

  private static Key key(int number) {
    return Key.utf8("e" + (10 + number));
  }

  private static final class Schedule {
    private final LeaderFixture fixture = new LeaderFixture(smallSteps(), LeaderFixture.FAST);
    private final List<Command.OnePhase> commits = new ArrayList<>();
    private final SplittableRandom random;
    private final String name;

    Schedule(int seed) {
      random = new SplittableRandom(seed);
      name = "seed " + seed;
    }

    void run() {
      int inherited = random.nextBoolean() ? -1 : random.nextInt(STEPS);
      for (int step = 0; step < STEPS; step++) {
        if (step == inherited) {
          commits.add(fixture.inherited(put("e" + (10 + random.nextInt(KEYS)), "inherited")));
          fixture.chooseAll();
        }
        act(put("e" + (10 + random.nextInt(KEYS)), "v" + step));
      }
      fixture.chooseAll();
      compare();
      for (int step = 0; tombstones().stream().anyMatch(one -> !one.unswept().isEmpty()); step++) {
        assertTrue(step < 500, name + " stalls");
        fixture.pass(60_000);
        fixture.chooseAll();
      }
      assertTrue(inherited >= 0 || tombstones().isEmpty(), name);
      compare();
    }

    private RangeTombstones tombstones() {
      return fixture.shardState().versions().tombstones();
    }

    private void act(Write put) {
      switch (random.nextInt(30)) {
        case 0, 1 -> log(deletion());
        case 2 -> log(deletion(), deletion(), put);
        case 3 -> log(new Write.Delete(put.key()));
        case 4 -> commitAcrossLeaderChange(random.nextBoolean() ? put : deletion());
        case 5, 6, 7, 8, 9, 10, 11, 12 -> fixture.pass(60_000);
        case 13, 14, 15, 16 -> fixture.chooseAll();
        case 17, 18, 19 ->
            fixture.choose(
                random.nextLong(fixture.shardState().slot(), fixture.log().slotLast() + 1));
        default -> log(put);
      }
    }

    private Write deletion() {
      int first = random.nextInt(KEYS);
      return new Write.DeleteRange(KeyRange.of(key(first), key(random.nextInt(first, KEYS) + 1)));
    }

    private void log(Write... writes) {
      TxnId txn = fixture.txn();
      fixture.prepare(fixture.part(txn, List.of(SHARD), List.of(), writes));
      commits.add((Command.OnePhase) fixture.about(txn).getFirst());
    }

    private void commitAcrossLeaderChange(Write write) {
      TxnPart part = fixture.prepared(fixture.txn(), List.of(), write);
      Timestamp ts = fixture.ts(part.txn());
      fixture.pass(60_000);
      fixture.follow(LeaderFixture.PEER, fixture.shardState().electorate());
      if (random.nextBoolean()) {
        fixture.restart();
      }
      fixture.leadAgain();
      fixture.commit(part.txn(), ts);
      commits.add(new Command.OnePhase(part, ts));
    }

    private void compare() {
      for (int number = 0; number < KEYS; number++) {
        Key key = key(number);
        history(key)
            .forEach(
                (ts, value) ->
                    assertEquals(
                        value,
                        fixture.shardState().versions().asOf(key, ts).flatMap(Version::value),
                        name));
      }
    }

    private Map<Timestamp, Optional<Value>> history(Key key) {
      Map<Timestamp, Optional<Value>> history = new TreeMap<>();
      for (Command.OnePhase commit : commits) {
        for (Write write : commit.part().writes()) {
          if (write instanceof Write.Put put && put.key().equals(key)) {
            history.put(commit.ts(), Optional.of(put.value()));
          } else if (write.keys().contains(key)) {
            history.putIfAbsent(commit.ts(), Optional.empty());
          }
        }
      }
      return history;
    }
  }
}
