package meridian.cli.federation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.client.Database;
import meridian.client.SkippingClock;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.federation.membership.Peers;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class ApproveCommandTest {
  private final FakeStore store = new FakeStore(7);
  private final SkippingClock clock = new SkippingClock();

  private Database connect() {
    return clock.connect(new InMemoryTransport(store, "oregon").withClock(clock::millis));
  }

  private static Peers naming(String peer) {
    return new Peers(List.of(), new TreeMap<>(Map.of(peer, Hash.ZERO)));
  }

  @Test
  void aNewPeerIsRefusedIfAnEarlierKeyWouldPassForItsMessage() {
    try (Database database = connect()) {
      database.put(PeerKeys.incoming("bank", 1, Key.utf8("alice")), Value.number(1_000));
    }
    var refusal =
        assertThrows(
            IllegalArgumentException.class,
            () -> ApproveCommand.requireUnusedKeys(Peers.NONE, naming("bank"), this::connect));
    assertTrue(String.valueOf(refusal.getMessage()).contains("would pass for a message of bank"));
    ApproveCommand.requireUnusedKeys(Peers.NONE, naming("ban"), this::connect);
    ApproveCommand.requireUnusedKeys(naming("bank"), naming("bank"), this::connect);
  }
}
