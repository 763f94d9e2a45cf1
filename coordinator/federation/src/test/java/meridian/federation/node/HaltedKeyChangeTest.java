package meridian.federation.node;

import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.model.Key;
import meridian.model.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D21. Member `i` keeps shard 0 on server `i`, shard 1 on `10 + i` and shard 2 on `20 + i`.
@Tag("slow")
class HaltedKeyChangeTest {
  private static final Configuration FIRST =
      TestFederation.withServerPerShard(Key.utf8("m"), Key.utf8("t")).withRules(3);

  private final SimulatedFederation federation = new SimulatedFederation(FIRST);

  @Test
  void theServersOfAHaltedShardKeepTheirKeysUntilItHasResumed() {
    federation.put(1, "old", "a");
    List.of(11, 12).forEach(server -> federation.machine(server).crash());
    federation.skip(31_000);
    List<ConfigurationChange> halted = List.of(rekey(11), rekey(12));
    present(halted, 3);
    assertEquals(0, configuration());

    present(List.of(rekey(23)), 2);
    assertEquals(1, configuration(), "another shard's server need not wait");

    // Only the old disks can resume the shard.
    List.of(11, 12).forEach(server -> federation.machine(server).boot());
    federation.run(10_000);
    federation.replaceDisk(11, signer(111));
    present(halted.subList(0, 1), 8);
    federation.replaceDisk(12, signer(112));
    present(halted.subList(1, 2), 12);
    assertEquals(3, configuration());
    assertEquals(List.of("old"), federation.get(2, "a"));
    federation.put(1, "new", "a");
  }

  private ConfigurationChange rekey(int server) {
    return Rekey.sign(
        TestFederation.domain(FIRST),
        new NodeId(server),
        signer(100 + server),
        federation.now(),
        memberSigner(server % 10));
  }

  private void present(List<ConfigurationChange> changes, int seconds) {
    for (int i = 0; i < 2 * seconds; i++) {
      IntStream.rangeClosed(1, 4).forEach(server -> federation.submit(server, changes));
      federation.run(500);
    }
  }

  private int configuration() {
    return federation.node(1).configuration().number();
  }
}
