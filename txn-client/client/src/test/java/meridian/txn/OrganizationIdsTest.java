package meridian.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.Random;
import meridian.model.ClusterEpoch;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.wire.BadMessage;
import meridian.wire.ClientFrame;
import meridian.wire.WireWriter;
import org.junit.jupiter.api.Test;

class OrganizationIdsTest {
  @Test
  void aSessionNamesTheOrganizationThatWelcomedIt() throws BadMessage {
    assertNamed(0);
    assertNamed(1);
    assertNamed(65_535);
  }

  private static void assertNamed(int organization) throws BadMessage {
    var out = new WireWriter();
    ClientFrame.add(
        out,
        new ClientMessage.Welcome(
            1,
            Timestamp.ofMillis(1),
            new RegionId("r"),
            1,
            true,
            "",
            false,
            Optional.empty(),
            organization,
            false,
            ClusterEpoch.UNKNOWN,
            false,
            0));
    var session = new Session(SessionConfig.of(1), -1, new Random(1));
    session.onReply(
        0, (ClientMessage.Reply) ClientFrame.decode(out.toByteArray()).messages().getFirst());
    TxnId txn = session.mint();
    assertEquals(organization, OrganizationIds.organizationOf(txn));
    assertEquals(organization, OrganizationIds.organizationOf(session.mintAgain(txn)));
  }
}
