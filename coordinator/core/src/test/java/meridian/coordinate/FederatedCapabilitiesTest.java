package meridian.coordinate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

/// Rules X5 and X15.
class FederatedCapabilitiesTest {
  @Test
  void lifetimesAndRangeDeletionsReachNoFederatedShard() {
    var fixture = CoordinatorFixture.federated();
    Key key = Key.utf8("a");
    for (Write write :
        List.of(
            new Write.Put(key, Value.EMPTY, new Lifetime.Ttl(1)),
            new Write.DeleteRange(KeyRange.prefix(key)))) {
      fixture.commit(write);
      assertTrue(fixture.takeOne(ClientMessage.Refused.class).message().contains("federation"));
    }
  }
}
