package meridian.participant.migration;

import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.LAYOUT;
import static meridian.participant.LeaderFixture.OTHER_PEER;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.CopyKeys;
import meridian.commit.ParticipantMessage.Decided;
import meridian.commit.ParticipantMessage.KeysCopied;
import meridian.commit.ParticipantMessage.PrepareTxn;
import meridian.commit.ParticipantMessage.TargetReply;
import meridian.entry.Command.Import.Row;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.state.VersionCursor;
import meridian.storage.ShardMetadata;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Test;

/// Copies keys that groups of commits, range deletions, sweeps and expiry keep changing, while
/// leaders change and chunks are lost or reordered (rules H2, H21 and G7).
class ResumedCopyTest {
  private static final int KEY_COUNT = 900;
  private static final KeyRange KEYS = KeyRange.of(Key.utf8("g"), Key.utf8("m"));

  @Test
  void theTargetHasTheHistoryOfEveryKeyAtTheHandoff() {
    int checkpoints = 0;
    for (int seed = 0; seed < 6; seed++) {
      var run = new Run(seed);
      run.check();
      checkpoints += run.checkpoints;
    }
    assertTrue(checkpoints > 0);
  }

  private static Key key(int number) {
    return Key.utf8("h" + (1_000 + number));
  }

  private static final class Run {
    private final LeaderFixture fixture =
        new LeaderFixture(Settings.builder().budgets(new WorkLimits(4, 600)).build());
    private final int seed;
    private final Random random;
    private final List<CopyKeys> inFlight = new ArrayList<>();
    private final Map<Key, List<Row>> target = new TreeMap<>();
    private ShardId targetId = new ShardId(3);
    private int checkpoints;

    Run(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
    }

    void check() {
      Write[] load =
          IntStream.range(0, KEY_COUNT)
              .mapToObj(i -> put(key(i).toUtf8(), "1"))
              .toArray(Write[]::new);
      fixture.prepare(fixture.part(fixture.txn(), List.of(SHARD), List.of(), load));
      // The long steps move the horizon, so that flushes drop versions during the copy.
      for (int step = 0; step < 34; step++) {
        write();
        pass(step < 26 ? 8_000_000 : 300_000);
      }
      ShardMap planned = plan(LAYOUT.map());
      for (int step = 0; migrations().count() == 0 || migrations().plan().isPresent(); step++) {
        assertTrue(step < 400, "seed " + seed + " has stalled");
        if (step == 12 && seed % 3 == 0) {
          planned = planAgain(planned);
        }
        if (step < 60) {
          write();
          if (random.nextInt(10) == 0) {
            // Only the next leader applies these commits, of which some precede the copy.
            fixture.together(decisions(2).toArray(ParticipantMessage[]::new));
            fixture.follow(PEER, fixture.shardState().electorate());
            fixture.leadAgain();
          }
        } else {
          fixture.together(decisions(1).toArray(ParticipantMessage[]::new));
        }
        deliver(step < 60);
        pass(300_000);
      }
      assertTrue(fixture.shardState().horizon().isAfter(Timestamp.ZERO));
      for (int i = 0; i < KEY_COUNT; i++) {
        assertEquals(
            readable(history(key(i))),
            readable(target.getOrDefault(key(i), List.of())),
            "seed " + seed);
      }
    }

    private Migrations migrations() {
      return fixture.shardState().ownership().migrations();
    }

    private ShardMap plan(ShardMap map) {
      ShardMap planned =
          map.planning(
              new Migrations.Plan(
                  SHARD,
                  targetId,
                  KEYS,
                  LeaderFixture.OTHER_SERVERS,
                  Migrations.Withdrawal.IF_STALLED));
      fixture.learn(planned);
      pass(100_000);
      return planned;
    }

    /// The checkpoints of the withdrawn plan say nothing about the next target.
    private ShardMap planAgain(ShardMap planned) {
      Migrations requested = planned.migrations().with(Migrations.Withdrawal.REQUESTED);
      fixture.learn(ShardMap.of(planned.epoch() + 1, planned.all(), requested));
      while (migrations().plan().isPresent()) {
        pass(100_000);
      }
      target.clear();
      targetId = new ShardId(4);
      return plan(fixture.shardState().map().orElseThrow());
    }

    private void pass(long micros) {
      fixture.skip(micros);
      fixture.tick();
      fixture.chooseAll();
    }

    /// Delivers votes and decisions in one turn, and leaves their entries unchosen.
    private void write() {
      List<ParticipantMessage> turn = decisions(15);
      for (int i = 0; i < 5; i++) {
        List<ShardId> shards = random.nextInt(3) == 0 ? List.of(SHARD, ELSEWHERE) : List.of(SHARD);
        turn.add(new PrepareTxn(fixture.part(fixture.txn(), shards, List.of(), anyWrite())));
      }
      fixture.together(turn.toArray(ParticipantMessage[]::new));
    }

    private List<ParticipantMessage> decisions(int oneIn) {
      List<ParticipantMessage> decisions = new ArrayList<>();
      for (ShardMetadata.Prepared one : fixture.shardState().prepared().values()) {
        if (random.nextInt(oneIn) == 0) {
          decisions.add(new Decided(SHARD, one.part().txn(), new Decision.Commit(one.ts())));
        }
      }
      return decisions;
    }

    private Write anyWrite() {
      int number = 15 * random.nextInt(KEY_COUNT / 15);
      return switch (random.nextInt(8)) {
        case 0 -> new Write.DeleteRange(KeyRange.of(key(number), key(number + 17)));
        case 1, 2 -> new Write.Delete(key(number));
        case 3 -> new Write.Add(key(number), 1);
        case 4 -> new Write.Put(key(number), Value.number(2), new Lifetime.Ttl(2_000));
        default -> new Write.Put(key(number), Value.number(random.nextInt(100)));
      };
    }

    private void deliver(boolean isFaulty) {
      for (KeysCopied checkpoint : fixture.take(KeysCopied.class)) {
        checkpoints++;
        fixture.from(PEER, checkpoint);
      }
      inFlight.addAll(fixture.take(CopyKeys.class));
      fixture.sent.clear();
      Collections.shuffle(inFlight, random);
      while (!inFlight.isEmpty() && !(isFaulty && random.nextInt(4) == 0)) {
        CopyKeys chunk = inFlight.removeLast();
        if (chunk.shard().equals(targetId) && !(isFaulty && random.nextInt(12) == 0)) {
          chunk.piece().rows().forEach(this::store);
          var leader = random.nextBoolean() ? PEER : OTHER_PEER;
          fixture.from(leader, new TargetReply(SHARD, chunk.id(), true, leader, false, true));
        }
      }
    }

    private void store(Row row) {
      List<Row> history = target.computeIfAbsent(row.key(), _ -> new ArrayList<>());
      if (history.isEmpty() || row.ts().isAfter(history.getLast().ts())) {
        history.add(row);
      }
    }

    private List<Row> history(Key key) {
      List<Row> rows = new ArrayList<>();
      var cursor = new VersionCursor(fixture.shardState().versions(), key, Timestamp.ZERO);
      for (var next = cursor.next(); next.isPresent(); next = cursor.next()) {
        rows.add(new Row(key, next.get().ts(), next.get().value(), next.get().lifetime()));
      }
      return rows;
    }

    /// Returns the value at the horizon, and all later versions.
    private List<Row> readable(List<Row> history) {
      Timestamp horizon = fixture.shardState().horizon();
      Optional<Row> base =
          history.reversed().stream().filter(row -> !row.ts().isAfter(horizon)).findFirst();
      List<Row> rows = new ArrayList<>();
      base.filter(row -> row.value().isPresent()).ifPresent(rows::add);
      history.stream().filter(row -> row.ts().isAfter(horizon)).forEach(rows::add);
      return rows;
    }
  }
}
