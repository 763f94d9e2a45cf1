package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.federation.membership.TestFederation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;

class ClientPolicyTest {
  @Test
  void aRequestAboutStagesIsRefused() {
    var policy = new ClientPolicy(TestFederation.configuration(4, Key.utf8("m")), 1);
    var request = new ClientMessage.Locate(1, List.of(KeyRange.ALL), true);

    String refusal = policy.refusal(new NodeId(70_000), request).toString();

    assertTrue(refusal.contains("not supported in a federation: split the transaction"), refusal);
  }
}
