package meridian.simulate.fault;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Input;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;
import meridian.txn.Turns;

/// Breaks every guarantee of turns. Histories must stay correct, since turns are advisory (rule
/// L10).

final class TurnFaults {
  private static final int PERCENT = 30;
  private static final long DELAY_MICROS_MAX = 300_000;

  private enum Kind {
    /// The leader releases the turns while their transaction still runs.
    DROPPED,
    /// The claim arrives again under another ID, whose transaction never ends.
    DUPLICATED,
    /// The read skips the queue, and its client is told that it has the turns.
    MISGRANTED
  }

  private record ReadId(NodeId coordinator, long id) {}

  private final World world;
  private final SeededRandom chance;
  private final Map<ReadId, List<Key>> misgranted = new HashMap<>();

  TurnFaults(World world) {
    this.world = world;
    this.chance = world.chance("turns");
  }

  /// Returns whether a message was replaced, and must not be delivered.
  boolean replaces(NodeId from, NodeId to, Message message) {
    if (message instanceof CoordinatorMessage.ReadReply m) {
      List<Key> keys = misgranted.remove(new ReadId(to, m.id()));
      if (keys != null) {
        deliver(
            from,
            to,
            new CoordinatorMessage.ReadReply(
                m.shard(),
                m.id(),
                m.pages(),
                m.strong(),
                m.ballot(),
                m.deletion(),
                new Turns.Answer(keys, List.of(), 0)));
      }
      return keys != null;
    }
    if (!(message instanceof ParticipantMessage.ReadRequest m)
        || m.claimedKeys().isEmpty()
        || !chance.percent(PERCENT)) {
      return false;
    }
    world.tally().count("fault: wrong turn");
    Turns.Claim claim = m.claim().orElseThrow();
    Kind kind = chance.pick(List.of(Kind.values()));
    deliver(
        from,
        to,
        switch (kind) {
          case DROPPED ->
              new ParticipantMessage.RenewTurns(
                  m.shard(),
                  new Turns.Renewal(
                      claim.txn(),
                      claim.step() + 1,
                      List.of(),
                      List.of(),
                      false,
                      List.of(),
                      List.of()));
          case DUPLICATED ->
              withClaim(
                  m,
                  Optional.of(
                      new Turns.Claim(
                          claim.txn().nextAttempt(),
                          claim.step(),
                          claim.keys(),
                          claim.terms(),
                          false)));
          case MISGRANTED -> {
            misgranted.put(new ReadId(from, m.id()), claim.keys());
            yield withClaim(m, Optional.empty());
          }
        });
    return kind == Kind.MISGRANTED;
  }

  private static Message withClaim(ParticipantMessage.ReadRequest m, Optional<Turns.Claim> claim) {
    return new ParticipantMessage.ReadRequest(
        m.shard(), m.generation(), m.id(), m.ranges(), m.mode(), m.at(), m.witnessed(), claim);
  }

  private void deliver(NodeId from, NodeId to, Message message) {
    world.after(
        chance.skewed(DELAY_MICROS_MAX),
        () -> world.machine(to).arrive(new Input.Deliver(from, Timestamp.ZERO, message)));
  }
}
