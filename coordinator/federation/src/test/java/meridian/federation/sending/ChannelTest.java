package meridian.federation.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.entry.Decision;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.Arrival;
import meridian.federation.entry.Entry;
import meridian.federation.entry.PeerConfiguration;
import meridian.federation.entry.PeerMessage;
import meridian.federation.entry.ProvenAnnouncement;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Member;
import meridian.federation.membership.PeerFederation;
import meridian.federation.membership.Peers;
import meridian.federation.membership.Roster;
import meridian.federation.membership.TestFederation;
import meridian.federation.validate.WriteRights;
import meridian.ledger.format.InvalidChain;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.PeerKeys;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

class ChannelTest {
  private static final Decision NO =
      new Decision.Abort(AbortReason.of(AbortReason.Kind.RECOVERED, ""));

  private final PeerChain west = new PeerChain(PeerChain.federation("west", 4));
  private final PeerChain east =
      new PeerChain(PeerChain.federation("east", 7).withPeers(PeerChain.naming(west.first)));

  ChannelTest() {
    var before = Roster.of(west.first).signers();
    east.commit(
        new PeerConfiguration(
            west.first.hash(), before, west.changePeers(PeerChain.naming(east.first))));
    west.hear(east);
  }

  private static AbortReason.Kind refusal(Decision verdict) {
    return assertInstanceOf(Decision.Abort.class, verdict).reason().kind();
  }

  private void exchange() {
    east.hear(west);
    west.hear(east);
  }

  private static Arrival carrying(
      Arrival arrival, List<PeerMessage> messages, List<Key> acknowledged) {
    return new Arrival(
        arrival.source(), arrival.signers(), arrival.proven(), messages, acknowledged);
  }

  @Test
  void aMessageArrivesAndIsThenPruned() {
    west.send("b");
    west.send("a");
    east.hear(west);
    assertEquals(List.of("1 b"), east.inbox());
    assertTrue(west.isPending("b"));
    west.hear(east);
    assertFalse(west.isPending("b"));
    assertTrue(west.isPending("a"));
    exchange();
    assertEquals(List.of("1 b", "2 a"), east.inbox());
    assertEquals(0, west.channel().outbox().backlog());
    long round = west.channel().round().number();
    west.after(60_000);
    assertEquals(round, west.channel().round().number(), "an idle channel is silent");
  }

  @Test
  void noRightAllowsAWriteToAnInboxOrTheWithdrawalOfAMessage() {
    Key incoming = PeerKeys.incoming("east", 1, Key.utf8("a"));
    for (Write write :
        List.of(
            new Write.Put(incoming, Value.EMPTY),
            new Write.Delete(incoming),
            new Write.Put(PeerKeys.incoming("future", 1, Key.utf8("a")), Value.EMPTY),
            new Write.Put(PeerKeys.outgoing("unknown", Key.utf8("a")), Value.EMPTY),
            new Write.Delete(west.outgoing("a")),
            new Write.Add(west.outgoing("a"), 1),
            west.message(""),
            west.message("x".repeat(PeerKeys.NAME_BYTES_MAX + 1)))) {
      assertFalse(west.takes(west.signed(west.local(1, write))), write::toString);
    }
    assertFalse(west.takes(west.signed(running(incoming, 1))));
    Write clearing = new Write.Delete(PeerKeys.incoming("future", 1, Key.utf8("a")));
    assertTrue(west.takes(west.signed(west.local(1, clearing))));
  }

  /// Returns a batch whose programs all write one key.
  private TxnPart running(Key key, int programs) {
    Value code =
        ProgramCodec.encode(
            ProgramCall.of(Program.parse("put key 1"), Map.of("key", Value.wrap(key.unsafeBytes())))
                .inBatches());
    return west.local(1, new Write.Computed(key))
        .running(
            IntStream.range(0, programs)
                .mapToObj(_ -> new BatchedProgram(west.id(1), List.of(PeerChain.SHARD), code))
                .toList());
  }

  /// Lets the first member of `east` delete the messages whose names begin with `a`.
  private void grantConsumption() {
    List<Member> members = new ArrayList<>(east.configuration().members());
    Member old = members.getFirst();
    List<Key> rights = List.of(Key.EMPTY, PeerKeys.consumable("west", Key.utf8("a")));
    members.set(
        0, new Member(old.number(), old.name(), old.key(), old.authority(), rights, old.servers()));
    Roster before = Roster.of(east.configuration()).signers();
    west.commit(
        new PeerConfiguration(
            east.first.hash(), before, east.change(east.configuration().successor(members))));
    east.hear(west);
  }

  private static Write deletion(long number, String name) {
    return new Write.Delete(PeerKeys.incoming("west", number, Key.utf8(name)));
  }

  @Test
  void onlyTheRightToConsumeDeletesAMessage() {
    grantConsumption();
    assertTrue(east.takes(east.signed(east.local(1, deletion(1, "a")))));
    assertFalse(east.takes(east.signed(east.local(1, deletion(1, "b")))));
    assertFalse(east.takes(east.signed(east.local(2, deletion(1, "a")))));
    Write forged = new Write.Put(deletion(1, "a").key(), Value.EMPTY);
    assertFalse(east.takes(east.signed(east.local(1, forged))));
  }

  @Test
  void aConsumedMessageDoesNotArriveAgain() {
    grantConsumption();
    west.send("a");
    Arrival original = west.announcement(east);
    east.hear(west);
    east.vote(east.local(1, deletion(1, "a")));
    assertFalse(east.takes(original));
    west.after(2_000);
    exchange();
    assertEquals(List.of(), east.inbox());
    west.send("a");
    exchange();
    assertEquals(List.of("2 a"), east.inbox());
    east.changePeers(Peers.NONE);
    assertFalse(east.takes(east.signed(east.local(2, deletion(2, "a")))));
    assertTrue(east.takes(east.signed(east.local(1, deletion(2, "a")))));
  }

  @Test
  void aDeletionCannotLieInWaitForAMessage() {
    grantConsumption();
    TxnPart early = east.across(List.of(), deletion(1, "a"));
    assertInstanceOf(Decision.Commit.class, east.vote(early));
    west.send("a");
    assertEquals(AbortReason.Kind.LOCK_CONFLICT, refusal(east.hear(west).orElseThrow()));
    assertEquals(
        AbortReason.Kind.LOCK_CONFLICT,
        refusal(east.vote(east.across(List.of(), deletion(2, "a")))));
    east.decide(early, new Decision.Commit(east.time.plusMillis(1)));
    east.after(250);
    east.hear(west);
    assertEquals(List.of("1 a"), east.inbox());
  }

  @Test
  void aProgramCanConsumeAMessageButNotForgeOne() {
    grantConsumption();
    Key message = deletion(1, "a").key();
    var rights = new WriteRights(east.configuration());
    Map<String, Value> arguments = Map.of("key", Value.wrap(message.unsafeBytes()));
    Function<String, ProgramCall> call = text -> ProgramCall.of(Program.parse(text), arguments);
    ProgramCall consuming =
        ProgramCall.of(
            Program.parse(
                """
            let key = 0xff ++ "peer/west/in/" ++ message ++ "/" ++ to
            let amount = get key
            require exists amount else "no such message"
            delete key
            add ("balance/" ++ to) amount
            """),
            Map.of("message", Value.utf8("0000000000000001"), "to", Value.utf8("a")));
    assertTrue(consuming.footprint().writes().contains(message));
    assertEquals(Optional.empty(), rights.refusal(1, consuming));
    assertTrue(rights.refusal(2, consuming).isPresent());
    for (String forging :
        List.of(
            "put key 1",
            "delete key\nadd key 1",
            "put key (get \"x\")",
            "delete key\nput (get \"x\") 1")) {
      assertTrue(rights.refusal(1, call.apply(forging)).isPresent(), forging);
    }
  }

  @Test
  void aReplicaCatchesUpWithoutItsDamagedMessages() {
    west.send("a");
    west.send("b");
    west.damage(west.outgoing("a"));
    west.after(2_000);
    exchange();
    exchange();
    assertEquals(List.of("1 a", "2 b"), east.inbox());
    west.damage(west.outgoing("b"));
    TxnPart aborted = west.across(List.of(), west.message("b"));
    west.vote(aborted);
    west.decide(aborted, NO);
    assertEquals(0, west.channel().outbox().backlog());
  }

  @Test
  void aPendingMessageCannotBeReplaced() {
    west.send("a");
    assertEquals(
        AbortReason.Kind.LOCK_CONFLICT, refusal(west.vote(west.local(2, west.message("a")))));
    assertEquals(
        AbortReason.Kind.LOCK_CONFLICT, refusal(west.vote(running(west.outgoing("a"), 1))));
    exchange();
    west.send("a");
    exchange();
    assertEquals(List.of("1 a", "2 a"), east.inbox());
  }

  @Test
  void programsOfOneBatchCannotOverwriteEachOthersMessages() {
    assertEquals(AbortReason.Kind.INVALID, refusal(west.vote(running(west.outgoing("a"), 2))));
    assertInstanceOf(Decision.Commit.class, west.vote(running(west.outgoing("a"), 1)));
    exchange();
    assertEquals(List.of("1 a"), east.inbox());
  }

  @Test
  void messagesKeepTheOrderOfTheirVotes() {
    TxnPart slow = west.across(List.of(), west.message("slow"));
    TxnPart aborted = west.across(List.of(), west.message("aborted"));
    west.vote(slow);
    west.vote(aborted);
    west.send("quick");
    assertEquals(List.of(), west.channel().outbox().batch());
    west.decide(aborted, NO);
    west.decide(slow, new Decision.Commit(west.time));
    exchange();
    assertEquals(List.of("1 slow", "2 quick"), east.inbox());
    assertEquals(0, west.channel().outbox().backlog());
  }

  @Test
  void aLeaderCanNeitherOmitNorInventAnAnnouncement() {
    Block honest = west.build(west.signed(west.local(1, west.message("a"))));
    Value leaf = honest.entries().getLast();
    var announced = (Announcement) Entry.decode(leaf).submission();
    for (List<Value> leaves : List.of(honest.entries().subList(0, 1), List.of(leaf))) {
      Block forged =
          west.child(new BlockContents(honest.header().settled(), leaves, Optional.empty()));
      assertThrows(InvalidChain.class, () -> west.follower.validate(forged));
      west.follower.rewind();
    }
    assertFalse(west.takes(announced));
  }

  @Test
  void aLostAcknowledgementIsRepeatedAndTheBatchIsNot() {
    west.send("a");
    Arrival original = west.announcement(east);
    east.hear(west);
    assertFalse(east.takes(original));
    assertFalse(east.takes(east.fitted(original)));
    long answered = east.channel().round().number();
    west.send("b");
    west.after(2_000);
    assertFalse(east.takes(west.announcement(east)), "the batch is in the inbox");
    exchange();
    assertEquals(answered + 1, east.channel().round().number());
    exchange();
    assertEquals(List.of("1 a", "2 b"), east.inbox());
  }

  @Test
  void onlyTheAnnouncedBatchAndAcknowledgementAreTaken() {
    west.send("a");
    Arrival honest = west.announcement(east);
    assertTrue(east.takes(honest));
    assertFalse(east.takes(carrying(honest, List.of(), List.of())));
    assertFalse(
        east.takes(
            carrying(honest, List.of(new PeerMessage(Key.utf8("a"), Value.EMPTY)), List.of())));
    east.send("other");
    Arrival unaware = east.announcement(west);
    assertEquals(List.of(), west.fitted(unaware).acknowledged());
    assertFalse(west.takes(carrying(unaware, unaware.messages(), List.of(Key.utf8("a")))));
  }

  @Test
  void anAnnouncementNeedsTheCertificateOfThePeersQuorum() {
    west.send("a");
    Arrival honest = west.announcement(east);
    ProvenAnnouncement proven = honest.proven();
    QuorumCertificate full = proven.proof().certificate();
    var weak =
        new QuorumCertificate(
            full.phase(), full.view(), full.header(), full.signatures().subList(0, 2));
    Announcement real = honest.announcement();
    var later =
        new Announcement(
            real.destination(),
            real.round() + 1,
            real.first(),
            real.count(),
            real.digest(),
            0,
            0,
            true);
    for (ProvenAnnouncement forged :
        List.of(
            new ProvenAnnouncement(real, proven.index(), proven.path(), CommitProof.of(weak)),
            new ProvenAnnouncement(later, proven.index(), proven.path(), proven.proof()))) {
      assertFalse(
          east.takes(
              new Arrival(
                  honest.source(), honest.signers(), forged, honest.messages(), List.of())));
    }
  }

  @Test
  void aFederationWithTheSameMembersCanNeitherReceiveNorSendInAnothersPlace() {
    var twin =
        new PeerChain(PeerChain.federation("east", 4).withPeers(PeerChain.naming(west.first)));
    var impostor =
        new PeerChain(PeerChain.federation("west", 4).withPeers(PeerChain.naming(east.first)));
    Roster before = Roster.of(west.first).signers();
    ProvenConfiguration changed = impostor.changePeers(PeerChain.naming(east.first));
    assertFalse(twin.takes(new PeerConfiguration(west.first.hash(), before, changed)));
    assertFalse(twin.takes(new PeerConfiguration(impostor.first.hash(), before, changed)));

    var original = new PeerChain(west.first);
    twin.commit(
        new PeerConfiguration(
            west.first.hash(), before, original.changePeers(PeerChain.naming(east.first))));
    west.send("a");
    assertTrue(east.takes(west.announcement(east)));
    assertFalse(twin.takes(west.announcement(east)));
  }

  @Test
  void theReceiverFollowsChangesAndThenRefusesRetiredKeys() {
    west.send("a");
    Arrival old = west.announcement(east);
    List<Member> members = new ArrayList<>(west.configuration().members());
    members.set(0, TestFederation.member(9));
    var change =
        new PeerConfiguration(
            west.first.hash(), old.signers(), west.change(west.configuration().successor(members)));
    west.after(2_000);
    assertFalse(east.takes(west.announcement(east)));
    east.commit(change);
    assertFalse(east.takes(change));
    assertFalse(east.takes(old));
    exchange();
    assertEquals(List.of("1 a"), east.inbox());
  }

  @Test
  void theMembersCanAgreeToSkipToALaterConfigurationOfThePeer() {
    west.send("a");
    Arrival old = west.announcement(east);
    west.changePeers(west.configuration().peers());
    west.changePeers(west.configuration().peers());
    east.changePeers(
        new Peers(
            List.of(
                new PeerFederation(
                    west.first.hash(), Roster.of(west.configuration()), Optional.empty()))));
    assertFalse(east.takes(old));
    east.changePeers(PeerChain.naming(west.first));
    assertFalse(east.takes(old), "a channel never goes back");
    west.after(2_000);
    east.hear(west);
    assertEquals(List.of("1 a"), east.inbox());
  }

  @Test
  void aPeerCannotTakeAnotherName() {
    Roster signers = Roster.of(west.configuration()).signers();
    var renamed =
        new Configuration(
            "north", 2, 3, west.first.members(), List.of(), List.of(), west.first.splits(), false);
    assertFalse(
        east.takes(
            new PeerConfiguration(
                west.first.hash(),
                signers,
                west.change(renamed.withPeers(west.configuration().peers())))));
  }

  @Test
  void anArrivalWaitsForReadersAndBarsNewOnes() {
    List<Observed> scan = List.of(new Observed(PeerKeys.of("west"), Observed.AT_VOTE));
    TxnPart reader = east.across(scan);
    assertInstanceOf(Decision.Commit.class, east.vote(reader));
    west.send("a");
    assertEquals(AbortReason.Kind.LOCK_CONFLICT, refusal(east.hear(west).orElseThrow()));
    assertEquals(List.of(), east.inbox());
    assertFalse(east.takes(west.announcement(east)));
    assertEquals(AbortReason.Kind.LOCK_CONFLICT, refusal(east.vote(east.across(scan))));
    east.decide(reader, NO);
    east.after(250);
    east.hear(west);
    assertEquals(List.of("1 a"), east.inbox());
    assertInstanceOf(Decision.Commit.class, east.vote(east.across(scan)));
  }

  @Test
  void timestampsRiseWithTheNumbers() {
    Key first = PeerKeys.incoming("west", 1, Key.utf8("a"));
    TxnPart reader = east.across(List.of(new Observed(KeyRange.point(first), Observed.AT_VOTE)));
    east.vote(reader);
    Timestamp read = east.time.plusMillis(1_000);
    east.decide(reader, new Decision.Commit(read));
    west.send("a");
    west.send("b");
    Timestamp earlier = ((Decision.Commit) east.hear(west).orElseThrow()).ts();
    west.hear(east);
    Timestamp later = ((Decision.Commit) east.hear(west).orElseThrow()).ts();
    assertTrue(earlier.isAfter(read) && later.isAfter(earlier));
  }

  @Test
  void aPeerWithoutQuotaWaitsForTheNextDayButCanAcknowledge() {
    Roster before = Roster.of(east.first).signers();
    var limited = new Peers(List.of(PeerFederation.of(west.first, Optional.of(4_096L))));
    west.commit(new PeerConfiguration(east.first.hash(), before, east.changePeers(limited)));
    west.vote(west.local(1, new Write.Put(west.outgoing("large"), Value.wrap(new byte[4_096]))));
    exchange();
    west.send("next");
    assertFalse(east.takes(east.fitted(west.announcement(east))));
    east.send("reply");
    west.hear(east);
    east.hear(west);
    assertFalse(east.isPending("reply"));
    assertEquals(List.of("1 large"), east.inbox());
    east.after(24 * 3_600_000);
    west.after(24 * 3_600_000);
    east.hear(west);
    assertEquals(List.of("1 large", "2 next"), east.inbox());
  }

  @Test
  void eachMemberHasItsShareOfTheBacklog() {
    int share = OutboxRules.BACKLOG_MAX / 4;
    Write[] writes =
        IntStream.range(0, share)
            .mapToObj(i -> west.message("m" + (10_000 + i)))
            .toArray(Write[]::new);
    assertInstanceOf(Decision.Commit.class, west.vote(west.local(1, writes)));
    assertEquals(
        AbortReason.Kind.LOCK_CONFLICT, refusal(west.vote(west.local(1, west.message("a")))));
    assertInstanceOf(Decision.Commit.class, west.vote(west.local(2, west.message("a"))));
    exchange();
    assertEquals(PeerMessage.BATCH_MAX, east.inbox().size());
    west.send("b");
  }

  @Test
  void aRemovedPeerIsIgnoredAndResumesWhereItStopped() {
    west.send("a");
    exchange();
    west.send("b");
    east.changePeers(Peers.NONE);
    assertFalse(east.takes(west.announcement(east)));
    assertFalse(east.takes(east.signed(east.local(1, east.message("a")))));
    var other =
        new PeerChain(PeerChain.federation("west", 5).withPeers(PeerChain.naming(east.first)));
    other.send("forged");
    east.changePeers(PeerChain.naming(other.first));
    assertFalse(east.takes(other.announcement(east)));
    assertEquals(AbortReason.Kind.INVALID, refusal(east.vote(east.local(1, east.message("a")))));
    east.changePeers(PeerChain.naming(west.first));
    east.hear(west);
    assertEquals(List.of("1 a", "2 b"), east.inbox());
  }

  @Test
  void aPeerThatHasNeverAnsweredCanBeCorrectedAndGetsThePendingMessages() {
    var north =
        new PeerChain(
            PeerChain.federation("north", 4)
                .withPeers(PeerChain.naming(PeerChain.federation("south", 5))));
    var south =
        new PeerChain(PeerChain.federation("south", 4).withPeers(PeerChain.naming(north.first)));
    north.send("a");
    Roster before = Roster.of(north.first).signers();
    south.commit(
        new PeerConfiguration(
            north.first.hash(), before, north.changePeers(PeerChain.naming(south.first))));
    north.after(1);
    south.hear(north);
    north.hear(south);
    assertEquals(List.of("1 a"), south.inbox());
    assertFalse(north.isPending("a"));
  }

  @Test
  void peersNeedTheThirdRulesInForce() {
    Configuration earlier = west.first.withRules(2);
    assertThrows(InvalidChain.class, () -> earlier.withPeers(PeerChain.naming(east.first)));
    assertTrue(
        ConfigurationProposals.refusal(earlier, west.configuration())
            .orElseThrow()
            .contains("in force"));
  }
}
