package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Phase;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Rekey;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.federation.validate.TestParts;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Hash;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Envelope;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D13: server 3 returns after its peers' keys may have leaked.
@Tag("slow")
class LongAbsenceTest extends MembershipSchedules {
  private static final Configuration START = FIRST.withRules(2);

  @BeforeEach
  void start() {
    federation = new SimulatedFederation(START);
    federation.put(1, "old", "a");
    federation.run(300);
  }

  @Test
  void leakedKeysSupplyNeitherBlocksNorConfigurations() {
    federation.machine(3).crash();
    federation.add(newcomer(5));
    Configuration current = changeMembers(1, 3, 4, 5);
    federation.put(1, "new", "a");
    outlastTrust();
    federation.machine(3).boot();
    federation.run(500);
    assertForgeriesAreIgnored(List.of(2, 4), 0);
    assertTrue(federation.trouble(federation.node(3)).orElseThrow().contains("--cluster-checked"));

    federation.drop((to, _) -> to.number() == 3);
    federation.restartChecked(3, current);
    federation.run(100);
    assertForgeriesAreIgnored(List.of(2, 4), 0);

    federation.drop((to, message) -> to.number() == 3 && isForS1(message));
    federation.run(1_500);
    var query = new Query.StillBefore(1, Hash.of());
    deliver(4, 3, new ReplicaMessage.StateReply(TestParts.S1, PieceReply.answer(query, true)));
    assertForgeriesAreIgnored(List.of(4), 1);

    federation.drop((_, _) -> false);
    federation.run(3_000);
    assertEquals(List.of("new"), federation.get(3, "a"));
    assertEquals(Optional.empty(), federation.trouble(federation.node(3)));
  }

  @Test
  void aWholeFederationResumesWithCheckedFiles() {
    federation.skip(TrustPeriod.MILLIS + 1_000);
    federation.run(500);
    assertEquals(TrustPeriod.Standing.EXPIRED, federation.node(1).standing());
    List.of(1, 2, 3).forEach(server -> federation.restartChecked(server, START));
    federation.run(3_000);
    federation.put(3, "new", "a");
  }

  private void assertForgeriesAreIgnored(List<Integer> senders, int configuration) {
    long height = replica(3).appliedHeight();
    CommittedBlock block = forgeAfter(replica(3).agreement().applied(), Optional.empty());
    Configuration fork = START.successor(START.members().reversed());
    CommitProof proof =
        forgeAfter(ChainHead.genesis(START, ShardId.DIRECTORY), Optional.of(fork)).proof();
    for (int sender : senders) {
      deliver(
          sender,
          3,
          new ReplicaMessage.Consensus(
              TestParts.S1, new AgreementMessage.ChainReply(List.of(block))));
      deliver(sender, 3, new ConfigurationMessage.Offer(new ProvenConfiguration(fork, proof)));
    }
    federation.run(100);
    assertEquals(height, replica(3).appliedHeight());
    assertEquals(configuration, federation.node(3).configuration().number());
  }

  private CommittedBlock forgeAfter(ChainHead head, Optional<Configuration> next) {
    Block block =
        head.child(
            View.first(START),
            false,
            federation.now(),
            new BlockContents(Timestamp.ZERO, List.of(), next));
    var signers = new Committee(TestFederation.domain(START), START, head.header().shard());
    return new CommittedBlock(
        block, CommitProof.of(TestFederation.certify(signers, Phase.COMMIT, block.header())));
  }

  @Test
  void aShardThatHasHaltedBeforeAReplacementResumesBesideASilentMember() {
    federation.drop((_, message) -> isForS1(message));
    federation.add(newcomer(5));
    changeMembers(1, 3, 4, 5);
    federation.machine(4).crash();
    outlastTrust();
    assertEquals(TrustPeriod.Standing.EXPIRED, federation.node(2).standing());
    federation.restartChecked(
        2, START.successor(Stream.of(1, 2, 3, 4, 5).map(TestFederation::member).toList()));
    federation.drop((_, _) -> false);
    awaitState(5, 20);
    federation.put(5, "new", "a");
  }

  @Test
  void aShardResumesThroughPeerPortsAfterOneReplacement() {
    haltWithPeerPorts();
    Configuration current = replace(5, 1, 3, 4, 5);
    resumeWithout(4, current, 2);
    assertServes(5);
  }

  /// Server 2 distrusts the retired key of server 4, and the shard needs both of them. Beside the
  /// silent server 3, a quorum of the newest members includes the newcomer 5.
  @Test
  void aDepartingMemberLearnsFromANewcomerThatItsShardHasHalted() {
    haltWithPeerPorts();
    replace(5, 1, 3, 4, 5);
    resumeWithout(3, replace(6, 1, 3, 5, 6), 2, 4);
    long height = replica(1).appliedHeight();
    List<PieceReply> withheld = new ArrayList<>();
    federation
        .world()
        .network()
        .tamper(
            (from, to, message) -> {
              if (from.number() == 5
                  && to.number() == 2
                  && message instanceof Envelope envelope
                  && EnvelopeCodec.open(envelope)
                      instanceof ReplicaMessage.StateReply(ShardId shard, PieceReply reply)
                  && shard.equals(TestParts.S1)
                  && reply.query() instanceof Query.StillBefore) {
                withheld.add(reply);
                return List.of();
              }
              return List.of(0L);
            });
    federation.run(45_000);
    assertTrue(
        withheld.stream().anyMatch(reply -> !reply.isRefusal()), "5 never confirms the halt");
    assertEquals(height, replica(1).appliedHeight());

    federation.drop((_, _) -> false);
    assertServes(6);
  }

  /// Only real peer ports show that a newcomer must connect to the member that it replaces. That
  /// takes two replacements, since a member does not count its own key as retired.
  @Test
  void aShardResumesAfterTwoReplacementsBesideASilentMember() {
    haltWithPeerPorts();
    replace(5, 1, 3, 4, 5);
    Configuration current = replace(6, 1, 3, 5, 6);
    resumeWithout(3, current, 2, 4);
    assertServes(6);
  }

  @Test
  void aShardResumesAfterAReplacementAndAKeyChange() {
    haltWithPeerPorts();
    replace(5, 1, 3, 4, 5);
    federation.setSeed(new NodeId(4), federation.node(1).configuration());
    federation.replaceDisk(4, TestFederation.signer(14));
    var change = (Rekey) Decoder.decode(rekey(4).unsafeBytes(), Submission::read);
    for (int seconds = 0; seconds < 8; seconds++) {
      federation.submit(1, List.of(change));
      federation.run(1_000);
    }
    Configuration current = federation.node(1).configuration();
    assertEquals(2, current.number());
    outlastTrust();
    resume(current, 2);
    assertServes(4);
  }

  /// Server 1 has missed the first switch. Of the newest members, only server 5 has the state.
  @Test
  void aReplicaThatIsLeftBehindBetweenTwoReplacementsFetchesTheState() {
    federation.drop((to, message) -> to.number() == 1 && isForS1(message));
    federation.add(newcomer(5));
    changeMembers(1, 3, 4, 5);
    awaitState(5, 30);
    federation.put(5, "new", "a");
    federation.drop((_, message) -> isForS1(message));
    Configuration current = replace(6, 1, 3, 5, 6);
    federation.machine(2).crash();
    resumeWithout(3, current, 4);
    awaitState(6, 120);
    assertEquals(List.of("new"), federation.get(1, "a"));
  }

  /// The shard has completed both switches without server 1, and the departed keys have leaked.
  @Test
  void departedMembersCannotFeignAHaltBeforeTwoReplacements() {
    federation.drop((to, message) -> to.number() == 1 && isForS1(message));
    replace(5, 1, 3, 4, 5);
    awaitState(5, 30);
    replace(6, 1, 3, 5, 6);
    awaitState(6, 30);
    outlastTrust();
    for (int liar : List.of(3, 4)) {
      for (int change : List.of(2, 1)) {
        var halted = PieceReply.answer(new Query.StillBefore(change, Hash.of()), true);
        deliver(liar, 1, new ReplicaMessage.StateReply(TestParts.S1, halted));
      }
    }
    long height = replica(1).appliedHeight();
    CommittedBlock block = forgeAfter(replica(1).agreement().applied(), Optional.empty());
    federation.run(10);
    deliver(
        4,
        1,
        new ReplicaMessage.Consensus(
            TestParts.S1, new AgreementMessage.ChainReply(List.of(block))));
    federation.run(100);
    assertEquals(height, replica(1).appliedHeight());
  }

  @Test
  void aPeerThatHasMissedTheLastReplacementGetsNoConfirmation() {
    federation.drop((_, message) -> isForS1(message));
    replace(5, 1, 3, 4, 5);
    replace(6, 1, 3, 5, 6);
    var question = new Query.StillBefore(1, Hash.of());
    List<Boolean> confirmations = new ArrayList<>();
    federation.drop(
        (_, message) -> {
          if (message instanceof ReplicaMessage.StateReply(_, PieceReply reply)
              && reply.query().equals(question)) {
            confirmations.add(!reply.isRefusal());
          }
          return isForS1(message);
        });
    for (Query query : List.of(question, new Query.StillBefore(2, Hash.of()), question)) {
      deliver(3, 1, new ReplicaMessage.FetchState(TestParts.S1, query, false));
      federation.run(50);
    }
    assertEquals(List.of(false, true), confirmations);
  }

  private void haltWithPeerPorts() {
    federation = SimulatedFederation.withPeerPorts(START);
    federation.put(1, "old", "a");
    federation.drop((_, message) -> isForS1(message));
  }

  private Configuration replace(int newcomer, int... members) {
    Configuration next = changeMembers(members);
    federation.add(newcomer(newcomer), next);
    federation.run(3_000);
    return next;
  }

  private void resumeWithout(int silent, Configuration current, int... departed) {
    outlastTrust();
    federation.machine(silent).crash();
    resume(current, departed);
  }

  /// Restarts each departed server with the current file and its own lines, and ends the outage.
  private void resume(Configuration current, int... departed) {
    for (int server : departed) {
      var members =
          Stream.concat(current.members().stream(), Stream.of(TestFederation.member(server)));
      federation.restartChecked(server, current.successor(members.toList()));
    }
    federation.drop((_, _) -> false);
  }

  private void assertServes(int server) {
    awaitState(server, 120);
    federation.run(8_000);
    assertEquals(List.of("old"), federation.get(server, "a"));
    federation.put(server, "new", "a");
  }

  @Test
  void aShardResumesIfOnlyOneReplicaHasAppliedAKeyChange() {
    federation.drop((to, message) -> to.number() > 2 && commitsSwitch((int) to.number(), message));
    replaceDisk(2);
    federation.run(4_000);
    assertEquals(
        List.of(1, 0, 0),
        Stream.of(1, 3, 4).map(server -> replica(server).knownConfiguration().number()).toList());
    outlastTrust();
    federation.drop((_, _) -> false);
    awaitState(2, 20);
    federation.put(3, "new", "a");
  }

  @Test
  void answersFromAnEarlierHaltDoNotEndAQuarantine() {
    federation.drop((to, message) -> to.number() == 3 && isForS1(message));
    federation.add(newcomer(5));
    changeMembers(1, 3, 4, 5);
    outlastTrust();
    var halted = PieceReply.answer(new Query.StillBefore(1, Hash.of()), true);
    List.of(1, 4, 5)
        .forEach(peer -> deliver(peer, 3, new ReplicaMessage.StateReply(TestParts.S1, halted)));
    federation.run(100);

    outlastTrust();
    assertForgeriesAreIgnored(List.of(4), 1);
  }

  private boolean commitsSwitch(int server, Message message) {
    return isForS1(message)
        && message instanceof ReplicaMessage.Consensus(_, AgreementMessage inner)
        && (inner instanceof AgreementMessage.Commit
            || inner instanceof AgreementMessage.ChainReply)
        && replica(server).agreement().prepared().stream()
            .anyMatch(block -> block.header().endsConfiguration());
  }

  /// Skips more than the period of trust, in steps between which the running servers see blocks.
  private void outlastTrust() {
    for (int i = 0; i < 2; i++) {
      federation.skip(TrustPeriod.MILLIS * 2 / 3);
      federation.run(1_000);
    }
  }
}
