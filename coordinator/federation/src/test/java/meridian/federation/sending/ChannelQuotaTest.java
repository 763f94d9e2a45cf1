package meridian.federation.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.federation.entry.PeerConfiguration;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.federation.membership.Roster;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// East gives west a quota. That must limit only the messages from west to east (rule Z28).
class ChannelQuotaTest {
  private static final long QUOTA = 65_536;

  private final PeerChain west = new PeerChain(PeerChain.federation("west", 4));
  private final PeerChain east =
      new PeerChain(
          PeerChain.federation("east", 4)
              .withPeers(new Peers(List.of(PeerFederation.of(west.first, Optional.of(QUOTA))))));

  ChannelQuotaTest() {
    east.commit(changeOfWest());
    west.hear(east);
  }

  private PeerConfiguration changeOfWest() {
    Roster before = Roster.of(west.configuration()).signers();
    return new PeerConfiguration(
        west.first.hash(), before, west.changePeers(PeerChain.naming(east.first)));
  }

  private void spendQuota() {
    west.vote(
        west.local(1, new Write.Put(west.outgoing("large"), Value.wrap(new byte[(int) QUOTA]))));
    east.hear(west);
  }

  @Test
  void theSenderPaysForTheAcknowledgementOfItsMessages() {
    long peerBytes = east.channel().usedBytes(east.time);
    east.send("a");
    long ownBytes = bytesOfFirstMember();
    west.hear(east);
    east.hear(west);
    assertEquals(0, east.channel().outbox().backlog());
    assertEquals(peerBytes, east.channel().usedBytes(east.time));
    assertTrue(bytesOfFirstMember() > ownBytes);
  }

  private long bytesOfFirstMember() {
    return east.leader.applied().usage().bytesOf(1, east.time);
  }

  @Test
  void aPeerWithoutQuotaCanAcknowledgeAfterAChange() {
    spendQuota();
    west.hear(east);
    PeerConfiguration change = changeOfWest();
    east.send("reply");
    west.hear(east);
    east.commit(change);
    east.hear(west);
    assertEquals(List.of("1 reply"), west.inbox());
    assertEquals(0, east.channel().outbox().backlog());
  }

  @Test
  void aLostAcknowledgementIsRepeatedWithoutQuota() {
    spendQuota();
    long lost = east.channel().round().number();
    west.after(60_000);
    east.hear(west);
    assertTrue(east.channel().round().number() > lost);
    west.hear(east);
    assertEquals(0, west.channel().outbox().backlog());
  }

  @Test
  void theReserveOfAPeerIsLimited() {
    PeerConfiguration change = changeOfWest();
    Channels channels =
        east.leader.applied().channels().copyFor(east.configuration(), PeerChain.SHARD);
    var rules = new ArrivalRules(east.configuration(), channels, east.time);
    assertTrue(rules.accepts(change));
    channels.all().forEach(one -> one.charge(QUOTA + ArrivalRules.RESERVE_BYTES, east.time));
    assertFalse(rules.accepts(change));
  }
}
