package meridian.cli.federation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.FederationStatus;
import meridian.client.Database;
import meridian.client.SkippingClock;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.dev.FederationPlan;
import meridian.federation.config.FederatedConfig;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Server;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Value;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shard 2 has the keys of all peers, and configuration 1 is the last approved one.
class ApproveCommandTest {
  private final FakeStore store = new FakeStore(7);
  private final SkippingClock clock = new SkippingClock();
  private List<FederationStatus.Shard> named = List.of(shard(0, 1), shard(1, 0), shard(2, 1));
  private List<FederationStatus.Shard> elsewhere = List.of();
  private NewPeerCheck check;

  private final class Servers implements NewPeerCheck.Access {
    @Override
    public Database database() {
      return clock.connect(new InMemoryTransport(store, "oregon").withClock(clock::millis));
    }

    @Override
    public List<FederationStatus.Shard> shards() {
      return named;
    }

    @Override
    public List<FederationStatus.Shard> shardsOf(Server other) {
      return elsewhere;
    }
  }

  private static FederationStatus.Shard shard(int number, int configuration) {
    return new FederationStatus.Shard(
        number, 0, "n1", 1, 0, true, Optional.empty(), Optional.empty(), Optional.of(configuration));
  }

  @BeforeEach
  void approveAConfiguration(@TempDir Path folder) throws Exception {
    new FederationPlan(4, 2, List.of("oregon"), Optional.of(7101), false, List.of()).create(folder);
    Configuration first = FederatedConfig.configurationIn(folder.resolve("cluster.yaml"));
    check =
        new NewPeerCheck(first.successor(first.members()), first.members().getFirst(), new Servers());
  }

  @Test
  void aNewPeerIsRefusedIfAnEarlierKeyWouldPassForItsMessage() throws Exception {
    try (Database database = check.servers().database()) {
      database.put(PeerKeys.incoming("bank", 1, Key.utf8("alice")), Value.number(1_000));
    }
    var refusal = assertThrows(IllegalArgumentException.class, () -> check.run("bank"));
    assertTrue(String.valueOf(refusal.getMessage()).contains("would pass for a message of bank"));
    check.run("ban");
  }

  @Test
  void aNewPeerWaitsUntilItsShardHasSwitched() throws Exception {
    named = List.of(shard(0, 1), shard(1, 1), shard(2, 0));
    assertUnavailable();
    named = List.of(shard(0, 1));
    elsewhere = List.of(shard(2, 0));
    assertUnavailable();
    elsewhere = List.of(shard(2, 1));
    check.run("bank");
  }

  private void assertUnavailable() {
    var refusal = assertThrows(AdminException.class, () -> check.run("bank"));
    assertEquals(ErrorReason.UNAVAILABLE, refusal.reason());
  }
}
