package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.federation.validate.TestParts;
import meridian.ledger.format.Hash;
import meridian.model.Message;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Now;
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
  void noSecondMemberMayLeaveWhileAShardHasLongMissedTheFirst() {
    federation.drop((_, message) -> isForS1(message));
    federation.add(newcomer(5));
    Configuration current = changeMembers(1, 3, 4, 5);
    assertEquals(Optional.empty(), objection(current, 1, 3, 5, 6));
    outlastTrust();
    assertTrue(objection(current, 1, 3, 5, 6).orElseThrow().contains("s1 is still in"));
    assertEquals(Optional.empty(), objection(current, 1, 3, 4, 5, 6));
    federation.drop((_, _) -> false);
    awaitState(5, 20);
    federation.put(5, "new", "a");
    assertEquals(Optional.empty(), objection(current, 1, 3, 5, 6));
  }

  private Optional<String> objection(Configuration current, Integer... members) {
    return federation
        .node(1)
        .prematureRetirement(
            current.successor(Stream.of(members).map(TestFederation::member).toList()),
            new Now(0, 1_000 * federation.now().millis()));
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
