package meridian.federation.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.federation.membership.Member;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.validate.ValidatorState;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// How one member's locks affect the others, in the shards of one server.
///
/// @param slowLockMillis the age of its oldest lock, or 0 if none is over a second old
/// @param restrictedIn the shards that restrict it (rule Z8)
/// @param starved the members that claim turns on its keys (rule Z9)
public record MemberLocks(
    String member, long slowLockMillis, List<ShardId> restrictedIn, List<String> starved) {
  public static List<MemberLocks> allOf(FederatedNode node) {
    return node.configuration().members().stream().map(member -> of(member, node)).toList();
  }

  private static MemberLocks of(Member member, FederatedNode node) {
    long slowest = 0;
    Set<String> starved = new TreeSet<>();
    List<ShardId> restricting = new ArrayList<>();
    for (FederatedReplica replica : node.replicas()) {
      ValidatorState state = replica.validatorState();
      // Use the chain's time, so that a lagging replica blames nobody for its own delay.
      Timestamp time = state.head().header().time();
      slowest = Math.max(slowest, state.locks().slowLockMillis(member.number(), time));
      for (int waiter : state.locks().claimantsAgainst(member.number(), time)) {
        node.configuration().member(waiter).map(Member::name).ifPresent(starved::add);
      }
      if (state.locks().isRestricted(member.number(), time, state.head().configuration())) {
        restricting.add(replica.state().shard());
      }
    }
    return new MemberLocks(member.name(), slowest, List.copyOf(restricting), List.copyOf(starved));
  }

  /// Describes the worst effect of the member's locks, if they have any.
  public Optional<String> warning() {
    if (!restrictedIn.isEmpty()) {
      return Optional.of(
          "%s is restricted in %s, because its locks have obstructed other members"
              .formatted(member, restrictedIn));
    }
    if (!starved.isEmpty()) {
      return Optional.of(
          "%s must take turns with %s, because its locks have starved them"
              .formatted(member, starved));
    }
    return slowLockMillis == 0
        ? Optional.empty()
        : Optional.of("%s has held a lock for %d ms".formatted(member, slowLockMillis));
  }
}
