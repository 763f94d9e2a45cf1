package meridian.participant.stage;

import static meridian.participant.stage.StagedTxn.values;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.state.SortedWrites;
import meridian.storage.Version;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares every snapshot with a map, while random stages commit between ordinary writes, flushes,
/// restarts and partial installations.
@Tag("slow")
class StageHistoryTest {
  private static final int KEYS = 150;

  private static final class Run {
    final Random random;
    final LeaderFixture leader;
    final NavigableMap<Timestamp, Map<String, String>> snapshots = new TreeMap<>();
    TreeMap<String, String> present = new TreeMap<>();
    int counter;

    Run(long seed) {
      random = new Random(seed);
      leader =
          new LeaderFixture(Settings.DEFAULT.toBuilder().budgets(new WorkLimits(20, 600)).build());
    }

    String key() {
      return "k%03d".formatted(random.nextInt(KEYS));
    }

    /// Returns the writes of a block, and applies them to a map.
    List<Write> block(NavigableMap<String, String> view) {
      List<Write> writes = new ArrayList<>();
      boolean isBulk = random.nextInt(4) == 0;
      String first = key();
      String end = key();
      if (!isBulk && random.nextInt(5) == 0 && first.compareTo(end) < 0) {
        writes.add(StagedTxn.deleteRange(first, end));
        view.subMap(first, end).clear();
      }
      for (String key :
          new TreeSet<>(Stream.generate(this::key).limit(isBulk ? 120 : 9).toList())) {
        if (!isBulk && random.nextInt(3) == 0) {
          writes.add(StagedTxn.delete(key));
          view.remove(key);
        } else {
          view.put(key, "v" + ++counter);
          writes.add(LeaderFixture.put(key, "v" + counter));
        }
      }
      return SortedWrites.pack(writes);
    }

    void transact() {
      var stage = new StagedTxn(leader);
      NavigableMap<Integer, TreeMap<String, String>> savepoints = new TreeMap<>(Map.of(0, present));
      for (int i = random.nextInt(5); i >= 0; i--) {
        var view = new TreeMap<>(savepoints.lastEntry().getValue());
        var block = stage.block(++stage.number, List.of(), block(view));
        for (int tries = 0; !(stage.ask(block) instanceof StageAnswer.Stored); tries++) {
          assertTrue(tries < 500, "the block is not stored");
          StagedTxn.step(leader);
        }
        savepoints.put(stage.number, view);
        if (random.nextInt(4) == 0) {
          int keep = List.copyOf(savepoints.keySet()).get(random.nextInt(savepoints.size()));
          savepoints.tailMap(keep, false).clear();
          stage.rollBackTo(keep);
          savepoints.put(stage.number, savepoints.lastEntry().getValue());
        }
        disturb();
        assertEquals(stage.writes(false), stage.writes(true).reversed());
      }
      if (random.nextInt(5) == 0) {
        stage.ask(new StageRequest.Release());
      } else {
        present = savepoints.lastEntry().getValue();
        snapshots.put(stage.commit(), present);
      }
    }

    void write() {
      present = new TreeMap<>(present);
      String key = key();
      present.put(key, "w" + ++counter);
      leader.skip(1_000_000);
      snapshots.put(leader.written(key, "w" + counter), present);
    }

    void disturb() {
      switch (random.nextInt(6)) {
        case 0 -> StagedTxn.step(leader);
        case 1 -> {
          leader.pass(1_200_000);
          leader.chooseAll();
        }
        case 2 -> {
          leader.restart();
          leader.leadAgain();
          leader.chooseAll();
        }
        default -> {}
      }
      check();
    }

    void check() {
      snapshots.forEach(
          (ts, expected) -> {
            List<Map.Entry<String, String>> rows = List.copyOf(expected.entrySet());
            if (!ts.isBefore(leader.shardState().horizon())) {
              assertEquals(rows, List.copyOf(values(leader, ts, false).entrySet()));
              assertEquals(rows.reversed(), List.copyOf(values(leader, ts, true).entrySet()));
              String key = key();
              assertEquals(
                  Optional.ofNullable(expected.get(key)).map(Value::utf8),
                  leader.shardState().versions().asOf(Key.utf8(key), ts).flatMap(Version::value));
            }
          });
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void everySnapshotEqualsTheCommittedTransactions(long seed) {
    var run = new Run(seed);
    for (int i = 0; i < 8; i++) {
      run.transact();
      run.disturb();
      run.write();
      run.disturb();
    }
    StagedTxn.install(run.leader);
    run.check();
    StagedTxn.step(run.leader);

    assertEquals(List.of(), run.leader.stored(HiddenKeys.ALL));
  }
}
