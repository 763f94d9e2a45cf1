package meridian.federation.transfer;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import meridian.federation.membership.Committee;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.node.Now;

/// Confirms that a shard has not completed a change of members or keys. Until then a retired key
/// counts among the f faulty ones if it lies, so the configuration before the change can still be
/// trusted (rules D13, D14).
///
/// The members who answer may have departed since. Their answers count only if the shard has not
/// completed their own departure either, so each later change needs its quorum too (rule D17).
public final class HandoverCheck {
  private static final long RETRY_MICROS = 500_000;

  /// One change, with what the members of its configuration have answered.
  private record Change(Committee successors, Map<NodeId, Boolean> answers) {
    Query question(Hash subject) {
      return new Query.StillBefore(successors.configuration().number(), subject);
    }

    long count(boolean answer) {
      return answers.values().stream().filter(given -> given == answer).count();
    }

    boolean isPending() {
      return count(true) >= successors.quorum();
    }
  }

  /// The changes, the newest first.
  private final List<Change> changes;

  private Optional<Hash> subject = Optional.empty();
  private long retryAtMicros;

  /// @param successors the committees of the change and of all later changes of members, in order
  public HandoverCheck(List<Committee> successors) {
    this.changes =
        successors.reversed().stream().map(one -> new Change(one, new TreeMap<>())).toList();
  }

  /// Returns the number of the configuration whose change is in question.
  public int configuration() {
    return changes.getLast().successors.configuration().number();
  }

  /// Asks the members, if that is due. Every one gets the newest question first, which shows that
  /// this server knows of all departures.
  ///
  /// @param next names what awaits the answers; those for another subject are dropped
  public void inquire(Hash next, Now now, BiConsumer<NodeId, Query> ask) {
    if (!subject.equals(Optional.of(next))) {
      subject = Optional.of(next);
      changes.forEach(change -> change.answers.clear());
      retryAtMicros = now.monotonicMicros();
    }
    if (now.monotonicMicros() < retryAtMicros) {
      return;
    }
    retryAtMicros = now.monotonicMicros() + RETRY_MICROS;
    Query newest = changes.getFirst().question(next);
    changes.stream()
        .flatMap(change -> change.successors.replicas().stream())
        .distinct()
        .forEach(replica -> ask.accept(replica, newest));
    for (Change change : changes.subList(1, changes.size())) {
      change.successors.replicas().forEach(replica -> ask.accept(replica, change.question(next)));
    }
  }

  public void receive(NodeId from, PieceReply reply) {
    for (Change change : changes) {
      if (change.successors.contains(from)
          && subject.map(change::question).equals(Optional.of(reply.query()))) {
        change.answers.put(from, !reply.isRefusal());
      }
    }
  }

  void forget(NodeId peer) {
    changes.forEach(change -> change.answers.remove(peer));
  }

  public boolean isConfirmed() {
    return changes.stream().allMatch(Change::isPending);
  }

  /// Returns the oldest of the committees that are known to have at most f faulty members.
  public Committee oldestTrusted() {
    return changes.stream()
        .dropWhile(Change::isPending)
        .findFirst()
        .orElse(changes.getLast())
        .successors;
  }

  boolean isRefused() {
    return changes.stream().anyMatch(one -> one.count(false) >= one.successors.weakQuorum());
  }
}
