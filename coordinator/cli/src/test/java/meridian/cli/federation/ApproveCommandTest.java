package meridian.cli.federation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.admin.AdminException;
import meridian.admin.FederationStatus;
import meridian.client.Database;
import meridian.client.SkippingClock;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.dev.FederationPlan;
import meridian.federation.config.FederatedConfig;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.ledger.format.Hash;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Value;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shard 2 has the keys of all peers, and configuration 1 is the last approved one.
class ApproveCommandTest {
  private static final Hash ID = Hash.of(new byte[1]);

  private final FakeStore store = new FakeStore(7);
  private final SkippingClock clock = new SkippingClock();
  private List<FederationStatus.Shard> named = List.of(shard(0, 1), shard(1, 0), shard(2, 1));
  private List<FederationStatus.Shard> elsewhere = List.of();
  private List<FederationStatus.Peer> peers = List.of();
  private NewPeerCheck check;

  private final class Servers implements NewPeerCheck.Access {
    @Override
    public Database database() {
      return clock.connect(new InMemoryTransport(store, "oregon").withClock(clock::millis));
    }

    @Override
    public FederationStatus status() {
      return statusWith(named);
    }

    @Override
    public FederationStatus statusOf(Server other) {
      return statusWith(elsewhere);
    }
  }

  private FederationStatus statusWith(List<FederationStatus.Shard> shards) {
    return new FederationStatus(
        "dev",
        "",
        1,
        "n1",
        Optional.empty(),
        List.of(),
        shards,
        List.of(),
        List.of(),
        Optional.of(peers));
  }

  private static FederationStatus.Shard shard(int number, int configuration) {
    return new FederationStatus.Shard(
        number,
        0,
        "n1",
        1,
        0,
        true,
        Optional.empty(),
        Optional.empty(),
        Optional.of(configuration));
  }

  @BeforeEach
  void approveAConfiguration(@TempDir Path folder) throws Exception {
    new FederationPlan(4, 2, List.of("oregon"), Optional.of(7101), false, List.of()).create(folder);
    Configuration first = FederatedConfig.configurationIn(folder.resolve("cluster.yaml"));
    check =
        new NewPeerCheck(
            first.successor(first.members()), first.members().getFirst(), new Servers());
  }

  @Test
  void aNewPeerIsRefusedIfAnEarlierKeyWouldPassForItsMessage() throws Exception {
    try (Database database = check.servers().database()) {
      database.put(PeerKeys.incoming("bank", 1, Key.utf8("alice")), Value.number(1_000));
    }
    var refusal = assertThrows(IllegalArgumentException.class, () -> check.run("bank", ID));
    assertTrue(String.valueOf(refusal.getMessage()).contains("would pass for a message of bank"));
    check.run("ban", ID);
  }

  @Test
  void aNewPeerWaitsUntilItsShardHasSwitched() throws Exception {
    named = List.of(shard(0, 1), shard(1, 1), shard(2, 0));
    assertUnavailable();
    named = List.of(shard(0, 1));
    elsewhere = List.of(shard(2, 0));
    assertUnavailable();
    elsewhere = List.of(shard(2, 1));
    check.run("bank", ID);
  }

  @Test
  void onlyAPeerThatHasNeverAnsweredCanBeReplaced() throws Exception {
    peers = List.of(bank(false));
    check.run("bank", ID);
    peers = List.of(bank(true));
    check.run("bank", Hash.ZERO);
    var refusal = assertThrows(IllegalArgumentException.class, () -> check.run("bank", ID));
    assertTrue(String.valueOf(refusal.getMessage()).contains("original cluster file"));
  }

  private static FederationStatus.Peer bank(boolean answered) {
    return new FederationStatus.Peer(
        "bank", Hash.ZERO.toString(), 0, 0, 0, 0, 0, Optional.empty(), "", answered);
  }

  @Test
  void theRightsToMessagesAreShownAsTheClusterFileStatesThem() {
    Configuration before = check.approved();
    Member old = check.member();
    List<Key> rights =
        List.of(
            PeerKeys.outgoing("bank", Key.EMPTY), PeerKeys.consumable("bank", Key.utf8("acme/")));
    List<Member> members = new ArrayList<>(before.members());
    members.set(
        0, new Member(old.number(), old.name(), old.key(), old.authority(), rights, old.servers()));
    assertEquals(
        Set.of(
            "- member org1 writes all keys",
            "+ member org1 sends bank/",
            "+ member org1 consumes bank/acme/"),
        Set.copyOf(ConfigurationDiff.between(before, before.successor(members))));
  }

  private void assertUnavailable() {
    var refusal = assertThrows(AdminException.class, () -> check.run("bank", ID));
    assertEquals(ErrorReason.UNAVAILABLE, refusal.reason());
  }
}
