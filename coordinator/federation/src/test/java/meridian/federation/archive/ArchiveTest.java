package meridian.federation.archive;

import static meridian.federation.archive.TestArchives.CHAIN;
import static meridian.federation.archive.TestArchives.GENESIS;
import static meridian.federation.archive.TestArchives.SIGNERS;
import static meridian.federation.archive.TestArchives.configuration;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.validate.Mutations;
import meridian.ledger.dispersal.ReedSolomon;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.MerkleTree;
import meridian.model.NodeId;
import meridian.storage.records.RecordTable;
import org.junit.jupiter.api.Test;

class ArchiveTest {
  private static final Optional<Block> TRUE_BLOCK = Optional.of(CHAIN.getFirst().block());

  private final TestArchives net = new TestArchives();

  private static Segment firstSegment(String variant) {
    CommittedBlock first = TestArchives.chain(variant).getFirst();
    return new Segment(GENESIS.history(), List.of(first.block()), first.proof());
  }

  @Test
  void segmentsStayWholeUntilAllHaveStoredThem() {
    net.stop(4);
    net.run();
    assertTrue(net.site(1).isWhole());
    assertEquals(3, net.join(4).archive.backlog());
    net.run();
    assertFalse(net.site(1).isWhole());
    assertEquals(0, net.site(4).archive.backlog());
  }

  @Test
  void aPrunedArchiveFollowsANewMember() {
    net.run();
    assertFalse(net.site(1).archive.mayPruneBelow(3));
    net.firstHeight = net.site(1).archive.prunableBelow();
    net.configuration = configuration(1, true, 1, 2, 3, 5);
    var fresh = net.join(5);
    net.run();
    for (var site : List.of(net.site(1), fresh)) {
      assertEquals(
          List.of(RecordTable.name(2)), site.records.table(TestArchives.SHARD, 'S').names());
      assertEquals(0, site.archive.backlog());
      assertEquals(Optional.empty(), site.read());
    }
  }

  @Test
  void segmentsStayWholeForADay() {
    net.applied = CHAIN.get(1).block().header();
    net.run();
    assertTrue(net.site(1).isWhole());
  }

  @Test
  void aLostDiskIsRebuiltBesideALiar() {
    net.run();
    var wrong = StoredSegment.of(firstSegment("false")).shareOf(new NodeId(1), SIGNERS);
    net.site(1).forges =
        reply -> new StoredSegment(reply.summary(), reply.proof(), wrong.content());
    var fresh = net.join(4);
    net.run();
    assertEquals(Set.of(new NodeId(1)), fresh.liars);
    assertFalse(fresh.isWhole());
    net.stop(2);
    fresh.archive = new Archive(GENESIS, fresh.records, fresh);
    assertEquals(TRUE_BLOCK, fresh.read());
    fresh.archive.serveChain(new NodeId(3), 2, net.now);
    net.run();
    assertEquals(CHAIN.subList(1, 2), fresh.served);
    net.stop(3);
    assertEquals(Optional.empty(), fresh.read());
  }

  @Test
  void onePeerCannotPlantASegmentOrACertificate() {
    net.run();
    var forged = StoredSegment.of(firstSegment("signed with leaked keys"));
    var truth = StoredSegment.of(firstSegment("true"));
    Header header = truth.proof().header();
    var unsigned =
        CommitProof.of(new QuorumCertificate(Phase.COMMIT, header.view(), header, List.of()));
    for (StoredSegment lie :
        List.of(
            forged,
            new StoredSegment(truth.summary(), truth.proof(), forged.content()),
            new StoredSegment(truth.summary(), unsigned, truth.content()))) {
      net.site(1).forges = _ -> lie;
      var fresh = net.join(4);
      net.run();
      assertEquals(
          truth.shareOf(fresh.self, SIGNERS),
          new SegmentStore(fresh.records, TestArchives.SHARD).containing(1).orElseThrow());
    }
  }

  @Test
  void sharesFollowTheMembers() {
    net.run();
    net.configuration = configuration(1, true, 1, 2, 3, 4, 5);
    net.run();
    assertTrue(net.site(1).isWhole());
    net.join(5);
    net.run();
    assertFalse(net.site(1).isWhole());
    net.stop(1);
    net.stop(2);
    net.configuration = configuration(2, true, 2, 3, 4, 5);
    net.run();
    assertTrue(net.site(5).isWhole(), "member 2 has reported only for an older configuration");
    net.join(2);
    net.run();
    assertFalse(net.site(5).isWhole());
    net.stop(3);
    net.stop(4);
    net.configuration = configuration(3, false, 2, 3, 4, 5);
    net.run();
    net.stop(2);
    assertEquals(TRUE_BLOCK, net.site(5).read());
  }

  @Test
  void anIdleSegmentIsSmallAndProvesEachBlock() {
    List<ChainHead> heads = new ArrayList<>(List.of(GENESIS));
    List<Block> blocks = new ArrayList<>();
    for (int i = 1; i <= 270; i++) {
      blocks.add(TestArchives.child(heads.getLast(), 300L * i, List.of()));
      heads.add(heads.getLast().append(blocks.getLast()));
    }
    MerkleTree tree = MerkleTree.of(heads.stream().map(head -> head.header().hash()).toList());
    Header last = heads.get(261).header();
    var byDescendant =
        new CommitProof(
            last,
            tree.inclusionProof(261, 270),
            TestArchives.certify(heads.getLast().header()).certificate());
    for (CommitProof proof : List.of(TestArchives.certify(last), byDescendant)) {
      var segment = new Segment(heads.get(5).history(), blocks.subList(5, 261), proof);
      assertEquals(segment, Segment.decode(segment.encode()));
      assertTrue(segment.encode().length < 14 * Segment.BLOCKS_MAX);
      assertTrue(segment.committed().stream().allMatch(block -> block.proof().isValid(SIGNERS)));
    }
  }

  @Test
  void damagedRepliesAreRejectedOrOutvoted() {
    var random = new Random(1);
    Segment segment = firstSegment("true");
    var whole = StoredSegment.of(segment);
    for (int i = 0; i < 1_000; i++) {
      var reply =
          new ArchiveMessage.Reply(i % 2 == 0 ? whole : whole.shareOf(new NodeId(1), SIGNERS));
      ArchiveMessage damaged;
      try {
        damaged =
            Decoder.decode(
                Mutations.of(Encoder.encode(reply::write), random), ArchiveMessage::read);
      } catch (InvalidChain _) {
        continue;
      }
      var fetcher =
          new SegmentFetcher(
              new SegmentStore(net.site(4).records, TestArchives.SHARD), net.site(4));
      assertEquals(Optional.empty(), fetcher.fetch(1, net.now));
      fetcher.receive(new NodeId(1), ((ArchiveMessage.Reply) damaged).segment(), net.now);
      SIGNERS
          .replicas()
          .subList(1, 3)
          .forEach(peer -> fetcher.receive(peer, whole.shareOf(peer, SIGNERS), net.now));
      assertEquals(Optional.of(segment), fetcher.fetch(1, net.now));
    }
    assertEquals(Set.of(new NodeId(1)), net.site(4).liars);
  }

  @Test
  void aDamagedShareIsRebuiltFromPeers() {
    net.run();
    net.stop(2);
    net.site(1).damageFirstSegment();
    assertEquals(TRUE_BLOCK, net.site(3).read());
    assertFalse(net.site(1).isWhole());
    assertEquals(0, net.site(1).archive.backlog());
    net.stop(4);
    assertEquals(TRUE_BLOCK, net.site(3).read());
  }

  @Test
  void aDamagedWholeSegmentIsFetchedAgain() {
    net.stop(4);
    net.run();
    net.site(1).damageFirstSegment();
    assertEquals(Optional.empty(), net.site(1).read());
    assertEquals(TRUE_BLOCK, net.site(1).read());
  }

  @Test
  void aShareOfAWastefulCodeIsRejected() {
    var whole = StoredSegment.of(firstSegment("true"));
    var share = (StoredSegment.Dispersed) whole.shareOf(new NodeId(1), SIGNERS).content();
    var forged =
        new StoredSegment(
            whole.summary(),
            whole.proof(),
            new StoredSegment.Dispersed(share.layout(), new ReedSolomon(2, 16), 0, share.share()));
    assertThrows(
        InvalidChain.class,
        () -> Decoder.decode(Encoder.encode(forged::write), StoredSegment::read));
  }
}
