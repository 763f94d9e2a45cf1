package meridian.federation.node;

import static meridian.federation.membership.TestFederation.member;
import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Phase;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.SigningDomain;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Now;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReconfigurationTest {
  private static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));

  private SimulatedFederation federation = new SimulatedFederation(FIRST);

  private SigningDomain domain() {
    return federation.node(1).identity().domain();
  }

  private void deliver(int from, int to, Message message) {
    federation
        .machine(to)
        .arrive(new Input.Deliver(new NodeId(from), ClockStamp.NONE, EnvelopeCodec.wrap(message)));
  }

  private void submit(ConfigurationChange change) {
    NodeId leader =
        federation.node(1).replica(ShardId.DIRECTORY).orElseThrow().agreement().leader();
    deliver(
        2,
        (int) leader.number(),
        new ReplicaMessage.Submit(
            ShardId.DIRECTORY, true, List.of(Value.wrap(Encoder.encode(change::write)))));
    federation.run(100);
  }

  private Configuration proposal(int... members) {
    return federation
        .node(1)
        .configuration()
        .successor(IntStream.of(members).mapToObj(TestFederation::member).toList());
  }

  private void approve(Configuration proposal, int... members) {
    for (int member : members) {
      submit(Approval.sign(domain(), proposal, member, federation.now(), memberSigner(member)));
    }
  }

  private void enact(int... members) {
    Configuration proposal = proposal(members);
    approve(proposal, 1, 2, 3, 4);
    assertEquals(proposal, federation.node(1).configuration());
  }

  /// Starts a fifth server, whose cluster file gives it the number of another member.
  private void startFifth() {
    federation.add(
        new ServerIdentity(
            FIRST, SignatureScheme.SIMULATED, member(5).withNumber(4), new NodeId(5), signer(5)));
  }

  private void assertServes(int server) {
    assertReads("old", server);
    federation.put(server, "new", "a", "z");
    assertReads("new", 1);
  }

  private void assertReads(String value, int server) {
    assertEquals(List.of(value), federation.get(server, "a"));
    assertEquals(List.of(value), federation.get(server, "z"));
  }

  @Test
  void aSilentMemberIsReplacedInOneStep() {
    federation.put(1, "old", "a", "z");
    federation.lie(4, ByzantineFault.SILENT);
    startFifth();
    approve(proposal(1, 2, 3, 5), 1, 2, 3);
    federation.run(2_000);
    federation.machine(2).crash();
    federation.machine(5).crash();
    federation.machine(5).boot();
    assertServes(5);
  }

  @Test
  void aDamagedReplicaTransfersItsStateFromTheNewestMembers() {
    var shard = new ShardId(1);
    federation.put(1, "old", "a", "z");
    federation.drop(
        (to, message) ->
            to.number() == 3
                && message instanceof ReplicaMessage lost
                && lost.shard().equals(shard));
    startFifth();
    enact(1, 2, 3, 5);
    federation.run(10_000);
    federation.machine(4).crash();
    federation.lie(2, ByzantineFault.SILENT);
    FederatedReplica replica = federation.node(3).replica(shard).orElseThrow();
    replica.damaged(new CorruptRecord(shard, new StateExtent.Versions(RowSpan.ALL), "a test"));
    federation.drop((_, _) -> false);
    // The newcomer never had this replica's stored state, so a repair stalls first.
    federation.run(30_000);
    assertTrue(replica.isAvailable());
    assertServes(3);
  }

  @Test
  void aNewMemberJoinsShardsThatHaltWithoutIt() {
    federation.put(1, "old", "a", "z");
    federation.lie(4, ByzantineFault.SILENT);
    enact(1, 2, 3, 4, 5);
    startFifth();
    federation.run(6_000);
    assertServes(5);
  }

  @Test
  void aNewDiskServesOnlyAfterItsKeyChangeAndKeepsPendingApprovals() {
    federation.put(1, "old", "a", "z");
    Configuration reordered = proposal(1, 2, 4, 3);
    approve(reordered, 1, 2);
    federation.replaceDisk(4, signer(14));
    federation.run(500);
    assertTrue(federation.node(4).replicas().stream().noneMatch(FederatedReplica::isAvailable));
    submit(Rekey.sign(domain(), new NodeId(4), signer(14), federation.now(), memberSigner(4)));
    federation.run(2_000);
    federation.machine(3).crash();
    approve(reordered, 4);
    assertServes(4);
    assertEquals(2, federation.node(4).configuration().number());
  }

  @Test
  void aLeaderCannotRenewItsTermByChangingItsKey() {
    submit(Rekey.sign(domain(), new NodeId(1), signer(11), federation.now(), memberSigner(1)));
    var directory = federation.node(2).replica(ShardId.DIRECTORY).orElseThrow().agreement();
    assertEquals(new View(1, 0), directory.view());
    assertEquals(new NodeId(2), directory.leader());
  }

  @Test
  void aRemovedMemberNoLongerCounts() {
    federation.put(1, "old", "a", "z");
    enact(1, 2, 3, 4, 5);
    enact(1, 2, 3, 4);
    federation.machine(4).crash();
    assertServes(2);
  }

  @Test
  void aTransactionThatIsUndecidedAcrossTwoChangesEnds() {
    // With two servers per member, receipts and configurations cross the network.
    List<Member> members =
        FIRST.members().stream()
            .map(
                one ->
                    one.withServers(
                        List.of(
                            one.servers().getFirst(),
                            member(10 + one.number()).servers().getFirst())))
            .toList();
    federation =
        new SimulatedFederation(
            new Configuration("test", 0, 1, members, List.of(), List.of(), FIRST.splits(), false));
    federation.drop((_, message) -> message instanceof ReplicaMessage.Relay);
    federation.put(1, "old", "a", "z");
    for (List<Member> order : List.of(members.reversed(), members)) {
      approve(federation.node(1).configuration().successor(order), 1, 2, 3);
    }
    federation.run(500);
    assertEquals(
        2, federation.node(11).replicas().iterator().next().agreement().view().configuration());
    assertEquals(2, undecidedParts());
    federation.drop((_, _) -> false);
    federation.run(1_500);
    assertEquals(0, undecidedParts());
    assertServes(2);
  }

  private int undecidedParts() {
    return Stream.of(1, 11)
        .flatMap(server -> federation.node(server).replicas().stream())
        .mapToInt(replica -> replica.state().prepared().size())
        .sum();
  }

  @Test
  void aNewDiskNeedsTwoWitnessesForAConfiguration() {
    Message offer = offer(proposal(1, 2, 3, 6), Phase.COMMIT);
    federation.replaceDisk(1, signer(11));
    deliver(4, 1, offer);
    deliver(4, 1, offer);
    deliver(6, 1, offer);
    federation.run(100);
    assertEquals(FIRST, federation.node(1).configuration());
    deliver(3, 1, offer);
    federation.run(100);
    assertEquals(1, federation.node(1).configuration().number());
  }

  @Test
  void aForgedProofOfAConfigurationMutesItsSender() {
    Configuration next = proposal(1, 2, 3, 6);
    deliver(4, 1, offer(next, Phase.PREPARE));
    deliver(4, 1, offer(next, Phase.COMMIT));
    federation.run(100);
    assertEquals(FIRST, federation.node(1).configuration());
  }

  @Test
  void aLookupReplyNeedsAValidProof() {
    Configuration next = proposal(1, 2, 3, 6);
    FederatedNode node = federation.node(1);
    var now = new Now(0, 0);
    node.onLookupReply(new Envelope(new byte[] {9, 1}, false), now);
    node.onLookupReply((Envelope) EnvelopeCodec.wrap(new ConfigurationMessage.Fetch(1)), now);
    node.onLookupReply((Envelope) EnvelopeCodec.wrap(offer(next, Phase.PREPARE)), now);
    assertEquals(3, node.rejectedMessages());
    assertEquals(0, node.configurations().lastNumber());
    node.onLookupReply((Envelope) EnvelopeCodec.wrap(offer(next, Phase.COMMIT)), now);
    assertEquals(1, node.configurations().lastNumber());
  }

  private Message offer(Configuration next, Phase phase) {
    Block block =
        ChainHead.genesis(FIRST, ShardId.DIRECTORY)
            .child(
                View.first(FIRST),
                false,
                federation.now(),
                new BlockContents(Timestamp.ZERO, List.of(), Optional.of(next)));
    return new ConfigurationMessage.Offer(
        new ProvenConfiguration(
            next,
            CommitProof.of(
                TestFederation.certify(
                    new Committee(domain(), FIRST, ShardId.DIRECTORY), phase, block.header()))));
  }

  @Test
  void aServerThatWasDownCatchesUpAcrossAChange() {
    federation.machine(4).crash();
    federation.put(1, "old", "a", "z");
    approve(proposal(4, 1, 2, 3), 1, 2, 3);
    federation.run(500);
    federation.machine(4).boot();
    federation.run(1_000);
    assertEquals(0, federation.node(4).rejectedMessages());
    assertServes(4);
  }

  @Test
  void aNewMemberJoinsAShardThatHaltedBeforeALaterChange() {
    federation.put(1, "old", "a", "z");
    // Member 4 participates only in shard 0, and makes it change the configuration again.
    federation.drop(
        (to, message) ->
            to.number() == 4
                && message instanceof ReplicaMessage inner
                && !inner.shard().equals(ShardId.DIRECTORY));
    enact(1, 2, 3, 4, 5);
    submit(Rekey.sign(domain(), new NodeId(4), signer(14), federation.now(), memberSigner(4)));
    startFifth();
    federation.run(500);
    assertEquals(2, federation.node(5).configuration().number());
    federation.machine(5).crash();
    federation.machine(5).boot();
    federation.run(6_000);
    assertServes(5);
  }

  @Test
  void oneHonestPeerTellsAServerOfTheKeyChangeThatItMissed() {
    federation.machine(3).crash();
    submit(Rekey.sign(domain(), new NodeId(4), signer(14), federation.now(), memberSigner(4)));
    federation.run(300);
    federation.machine(4).crash();
    federation.lie(2, ByzantineFault.SILENT);
    federation.machine(3).boot();
    federation.run(1_000);
    assertEquals(1, federation.node(3).configuration().number());
  }
}
