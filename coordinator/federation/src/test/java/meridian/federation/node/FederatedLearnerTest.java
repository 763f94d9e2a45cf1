package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import meridian.federation.archive.ChainPage;
import meridian.federation.archive.Segment;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.block.Block;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.testbed.SimulatedLearner;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FederatedLearnerTest {
  private static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));
  private static final ShardId LAST = new ShardId(2);
  private static final NodeId LIAR = new NodeId(2);

  private SimulatedFederation federation = new SimulatedFederation(FIRST);
  private SimulatedLearner learner = learner(Optional.empty(), 1, 2, 3);

  @Test
  void aMinoritysCertificateIsRejected() {
    assertRejected(
        page -> {
          QuorumCertificate real = page.proof().certificate();
          var few =
              new QuorumCertificate(
                  Phase.COMMIT,
                  real.view(),
                  page.proof().header(),
                  real.signatures().subList(0, 2));
          return new ChainPage(page.blocks(), CommitProof.of(few), true);
        });
  }

  @Test
  void anOmittedBlockIsNoticed() {
    assertRejected(page -> new ChainPage(List.of(page.blocks().getLast()), page.proof(), true));
  }

  private void assertRejected(UnaryOperator<ChainPage> lie) {
    federation.put(1, "paid", "a", "z");
    learner = learner(Optional.empty(), 2);
    learner.tamper((_, page) -> Optional.of(lie.apply(page).encode()));
    assertEquals(List.of(), follow());
    assertEquals(Set.of(LIAR), learner.accused().keySet());
  }

  @Test
  void oneHonestServerSuffices() {
    learner.tamper(
        (server, page) ->
            server.equals(LIAR)
                ? Optional.of(new byte[9])
                : Optional.of(page.encode()).filter(_ -> server.number() == 1));
    federation.put(1, "paid", "a", "z");
    assertEquals(List.of("paid", "paid"), follow());
    assertEquals(Set.of(LIAR), learner.accused().keySet());
  }

  @Test
  void aSnapshotWaitsForTheSlowestShard() {
    follow();
    learner.tamper(
        (_, page) ->
            Optional.of(page.encode()).filter(_ -> page.proof().header().shard().equals(LAST)));
    federation.put(1, "paid", "a", "z");
    assertEquals(List.of(), follow());
  }

  @Test
  @Tag("slow")
  void anUndecidedPartHoldsTheSnapshotAndSurvivesARestart() {
    federation = new SimulatedFederation(TestFederation.withServerPerShard(Key.utf8("m")));
    learner = learner(Optional.empty(), 1, 11);
    federation.drop(
        (_, message) ->
            message instanceof ReplicaMessage.Relay relay && relay.shard().equals(LAST));
    String large = "x".repeat(530_000);
    federation.put(1, large, "a", "y", "z");
    assertEquals(0, follow().size());
    learner.restart();
    federation.drop((_, _) -> false);
    follow();
    assertEquals(3, follow().stream().filter(large::equals).count());
  }

  @Test
  @Tag("slow")
  void itFollowsNewMembersAndKeys() {
    var operator = new FederationOperator(4);
    federation = operator.federation();
    learner = learner(Optional.empty(), 1);
    assertEquals(List.of("0", "0"), follow());
    operator.replace(2);
    operator.replaceDisk(3);
    operator.assertServes(5);
    assertEquals(List.of("1", "1"), follow());
    learner.restart();
    operator.assertServes(3);
    assertEquals(List.of("2", "2"), follow());
    assertEquals(Map.of(), learner.accused());
  }

  @Test
  void nothingIsServedFromAHistoryWithoutThePinnedHeads() {
    federation.put(1, "true", "a", "z");
    federation.run(3_000);
    var heads =
        new CertifiedHeads(
            new ConfigurationHistory(FIRST, SignatureScheme.SIMULATED),
            federation.node(1).replicas().stream()
                .map(replica -> replica.archive().readFrom(1).orElseThrow().proof())
                .toList());
    learner = learner(Optional.of(heads), 1);
    assertEquals(List.of("true", "true"), follow());

    federation = new SimulatedFederation(FIRST); // Leaked keys sign another history.
    federation.put(1, "false", "a", "z");
    learner = learner(Optional.of(heads), 1);
    assertEquals(List.of(), follow());
    assertEquals(List.of(), follow());
    assertTrue(learner.accused().toString().contains("has forked"), learner.accused()::toString);
  }

  /// Returns the first server's chains as they are now, with altered segments.
  private ChainSource export(UnaryOperator<Segment> alter) {
    List<Segment> segments =
        federation.node(1).replicas().stream()
            .map(replica -> replica.archive().read(1).orElseThrow())
            .toList();
    return new ChainSource() {
      @Override
      public CertifiedHeads heads() {
        return new CertifiedHeads(
            new ConfigurationHistory(FIRST, SignatureScheme.SIMULATED),
            segments.stream().map(Segment::proof).toList());
      }

      @Override
      public Segment segment(ShardId shard, long height) {
        return alter.apply(segments.get(shard.number()));
      }
    };
  }

  @Test
  void anExportSuppliesTheBlocksThatServersLack() {
    federation.put(1, "old", "a", "z");
    federation.run(1_000);
    ChainSource export = export(segment -> segment);
    learner.tamper(
        (_, page) -> Optional.of(page.encode()).filter(_ -> page.blocks().getFirst().height() > 1));
    federation.put(1, "new", "z");
    assertEquals(List.of(), follow());
    learner.catchUp(export);
    assertEquals(List.of("old", "new"), follow());
  }

  @Test
  void anExportIsVerifiedLikeAServer() {
    federation.put(1, "old", "a", "z");
    federation.run(1_000);
    ChainSource export =
        export(
            segment -> {
              List<Block> withoutFirst = segment.blocks().subList(1, segment.blocks().size());
              return new Segment(segment.before(), withoutFirst, segment.proof());
            });
    assertThrows(InvalidChain.class, () -> learner.catchUp(export));
    assertEquals(List.of(), learner.rows());
  }

  private SimulatedLearner learner(Optional<CertifiedHeads> heads, long... servers) {
    return new SimulatedLearner(
        federation.node(1).identity().first(),
        heads,
        LongStream.of(servers).mapToObj(NodeId::new).toList(),
        server -> Optional.of(federation.node((int) server.number())));
  }

  /// Runs for two seconds, and returns the values that the learner then serves.
  private List<String> follow() {
    for (int i = 0; i < 40; i++) {
      federation.run(50);
      learner.step();
    }
    return learner.rows().stream().map(row -> row.value().toUtf8()).toList();
  }
}
