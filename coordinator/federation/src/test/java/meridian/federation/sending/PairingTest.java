package meridian.federation.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.federation.membership.Configuration;
import org.junit.jupiter.api.Test;

class PairingTest {
  private static int faults(int members) {
    return (members - 1) / 3;
  }

  private static int[] setsOfFaulty(int members) {
    return IntStream.range(0, 1 << members)
        .filter(set -> Integer.bitCount(set) == faults(members))
        .toArray();
  }

  /// For each set of faulty senders, the others reach more receivers than can be faulty. That
  /// covers every set of faulty receivers.
  @Test
  void aCorrectPairExistsForEveryChoiceOfFaultyMembers() {
    for (int senders = Configuration.MEMBERS_MIN; senders <= Configuration.MEMBERS_MAX; senders++) {
      int[] faultySets = setsOfFaulty(senders);
      for (int receivers = Configuration.MEMBERS_MIN;
          receivers <= Configuration.MEMBERS_MAX;
          receivers++) {
        for (int round = 0; round < senders * receivers; round++) {
          List<Pairing.Pair> pairs = Pairing.of(senders, receivers, round);
          int[] reachedBy = new int[senders];
          pairs.forEach(pair -> reachedBy[pair.sender()] |= 1 << pair.receiver());
          assertTrue(fewestReached(reachedBy, faultySets) > faults(receivers), pairs::toString);
        }
      }
    }
  }

  private static int fewestReached(int[] reachedBy, int[] faultySets) {
    int fewest = Integer.MAX_VALUE;
    for (int faulty : faultySets) {
      int reached = 0;
      for (int sender = 0; sender < reachedBy.length; sender++) {
        reached |= (faulty >> sender & 1) == 0 ? reachedBy[sender] : 0;
      }
      fewest = Math.min(fewest, Integer.bitCount(reached));
    }
    return fewest;
  }

  @Test
  void largeEnoughFederationsNeedOnePairMoreThanTheirFaults() {
    for (int senders = Configuration.MEMBERS_MIN; senders <= Configuration.MEMBERS_MAX; senders++) {
      for (int receivers = Configuration.MEMBERS_MIN;
          receivers <= Configuration.MEMBERS_MAX;
          receivers++) {
        int bijective = faults(senders) + faults(receivers) + 1;
        if (bijective <= Math.min(senders, receivers)) {
          assertEquals(bijective, Pairing.of(senders, receivers, 1).size());
        }
      }
    }
  }

  @Test
  void unequalFederationsUseThePartitionedForm() {
    assertEquals(6, Pairing.of(10, 4, 1).size());
    assertEquals(7, Pairing.of(4, 13, 1).size());
    assertEquals(8, Pairing.of(16, 4, 1).size());
  }

  @Test
  void anyTwoReplicasArePairedInTime() {
    assertEquals(
        7 * 4,
        LongStream.range(0, 28)
            .mapToObj(round -> Pairing.of(7, 4, round).getFirst())
            .distinct()
            .count());
  }
}
