package meridian.federation.sending;

import java.util.ArrayList;
import java.util.List;

/// Chooses which replica of one federation sends to which replica of another, so that at least one
/// pair is correct (rule Z23).
///
/// This is bijective sending (Hellings and Sadoghi, "The Fault-Tolerant Cluster-Sending Problem").
/// A faulty replica spoils at most one of f1 + f2 + 1 disjoint pairs. If the smaller federation has
/// fewer replicas than that, the partitioned form uses them several times: the larger one's
/// replicas are divided into groups, each of which is paired with all of the smaller one's.
public final class Pairing {
  /// The positions of two members in their configurations.
  public record Pair(int sender, int receiver) {}

  private Pairing() {}

  /// Returns the pairs of a round. They rotate, which spreads the load, and in time joins any two
  /// replicas, in case a federation knows only some of its peer's current members.
  public static List<Pair> of(int senders, int receivers, long round) {
    int large = Math.max(senders, receivers);
    int small = Math.min(senders, receivers);
    int correctInSmall = small - faults(small);
    // This many pairs must have a correct replica of the smaller federation.
    int needed = faults(large) + 1;
    int rest = needed % correctInSmall;
    int count = needed / correctInSmall * small + (rest == 0 ? 0 : rest + faults(small));
    int firstLarge = Math.floorMod(round, large);
    int firstSmall = Math.floorMod(round / large, small);
    List<Pair> pairs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int inLarge = (firstLarge + i) % large;
      int inSmall = (firstSmall + i) % small;
      pairs.add(senders == large ? new Pair(inLarge, inSmall) : new Pair(inSmall, inLarge));
    }
    return pairs;
  }

  private static int faults(int members) {
    return (members - 1) / 3;
  }
}
