package meridian.sequence;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.program.Footprint;

/// Which other servers put the programs for some keys in order. Batches of two sequencers that want
/// the same keys refuse each other, so the node with the higher number hands its programs on. No
/// program goes in a circle that way (rule Q13).
public final class Sequencers {
  /// For so long a key's programs are handed on after that was last of use.
  private static final long REMEMBER_MICROS = 2_000_000;

  /// For so long a server gets no programs after it has left one unanswered.
  private static final long AVOID_MICROS = 10_000_000;

  private static final int KEYS_MAX = 10_000;

  private record Known(NodeId server, long untilMicros) {}

  private final NodeId self;

  /// Those that expire first come first.
  private final SequencedMap<Key, Known> byKey = new LinkedHashMap<>();

  private final Map<NodeId, Long> avoidedUntil = new TreeMap<>();

  public Sequencers(NodeId self) {
    this.self = self;
  }

  /// Another node sends batches with these keys.
  public void learn(Collection<Key> keys, NodeId node, long nowMicros) {
    if (node.isServer() && node.compareTo(self) < 0 && !avoidedUntil.containsKey(node)) {
      keys.forEach(key -> byKey.putLast(key, new Known(node, nowMicros + REMEMBER_MICROS)));
    }
    while (byKey.size() > KEYS_MAX) {
      byKey.pollFirstEntry();
    }
  }

  /// A server has not run what it was given.
  public void avoid(NodeId server, long nowMicros) {
    if (avoidedUntil.put(server, nowMicros + AVOID_MICROS) == null) {
      byKey.values().removeIf(known -> known.server().equals(server));
    }
  }

  /// Whom to hand a program on to, if anybody.
  public Optional<NodeId> of(Footprint footprint) {
    return byKey.isEmpty()
        ? Optional.empty()
        : footprint.keys().stream()
            .map(byKey::get)
            .filter(Objects::nonNull)
            .map(Known::server)
            .min(NodeId::compareTo);
  }

  /// Forgets what is too old.
  public void tick(long nowMicros) {
    avoidedUntil.values().removeIf(until -> until <= nowMicros);
    while (!byKey.isEmpty() && byKey.firstEntry().getValue().untilMicros() <= nowMicros) {
      byKey.pollFirstEntry();
    }
  }
}
