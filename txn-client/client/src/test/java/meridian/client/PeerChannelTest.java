package meridian.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.PeerKeys;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class PeerChannelTest {
  private static Optional<Value> consume(Database database, PeerChannel channel, long number) {
    var body = new AtomicReference<Optional<Value>>(Optional.empty());
    database.transact(
        tx -> {
          body.set(channel.consume(tx, number).map(PeerChannel.Received::body));
        });
    return Objects.requireNonNull(body.get());
  }

  @Test
  void aMessageIsConsumedOnceWhateverItsName() {
    var clock = new SkippingClock();
    try (Database database =
        clock.connect(new InMemoryTransport(new FakeStore(7), "oregon").withClock(clock::millis))) {
      Key noText = Key.wrap(new byte[] {(byte) 0xfe});
      for (int number = 1; number <= 3; number++) {
        database.put(PeerKeys.incoming("trade", number, noText), Value.number(number));
      }
      var trade = new PeerChannel(database, "trade");
      assertEquals(Optional.of(Value.number(2)), consume(database, trade, 2));
      assertEquals(Optional.empty(), consume(database, trade, 2));
      assertEquals(Optional.empty(), consume(database, trade, 4));
      assertEquals(
          List.of(1L, 3L), trade.receive(0, 9).stream().map(PeerChannel.Received::number).toList());
    }
  }
}
