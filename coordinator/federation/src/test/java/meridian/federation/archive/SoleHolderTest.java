package meridian.federation.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.ChainHead;
import meridian.federation.block.CommittedBlock;
import meridian.ledger.format.InvalidChain;
import meridian.model.Value;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Rule T31: server 4 has skipped blocks, and only server 1 answers.
class SoleHolderTest {
  private final TestArchives net = new TestArchives();

  @BeforeEach
  void leaveOneHolder() {
    net.configuration = TestArchives.configuration(0, false, 1, 2, 3, 4).withRules(2);
    net.stop(2);
    net.stop(3);
  }

  @Test
  void oneHolderSuppliesALongChain() {
    var holder = net.join(1);
    ChainHead head = TestArchives.GENESIS;
    while (head.height() < 600) {
      Block block = TestArchives.child(head, head.height(), List.of());
      holder.blocks.put(
          block.height(), new CommittedBlock(block, TestArchives.certify(block.header())));
      head = head.append(block);
    }
    net.applied = head.header();
    var fresh = net.join(4);
    fresh.blocks.clear();
    fresh.blocks.putAll(holder.blocks.tailMap(400L));
    net.run();
    assertEquals(0, fresh.archive.backlog());
    assertEquals(holder.read(), fresh.read());
  }

  @Test
  void aChainOfLeakedKeysIsRefused() {
    assertRefused(segmentOf(TestArchives.chain("signed with leaked keys").subList(0, 1)));
  }

  @Test
  void anotherCutIsRefused() {
    assertRefused(segmentOf(TestArchives.CHAIN.subList(0, 2)));
  }

  @Test
  void anotherBodyIsRefused() {
    StoredSegment truth = segmentOf(TestArchives.CHAIN.subList(0, 1));
    assertRefused(
        new StoredSegment(
            truth.summary(),
            truth.proof(),
            segmentOf(TestArchives.chain("false").subList(0, 1)).content()));
  }

  private void assertRefused(StoredSegment lie) {
    net.site(1).forges = _ -> lie;
    var fresh = net.join(4);
    net.run();
    assertEquals(3, fresh.archive.backlog());
    net.site(1).forges = reply -> reply;
    net.run();
    assertEquals(0, fresh.archive.backlog());
  }

  private static StoredSegment segmentOf(List<CommittedBlock> chain) {
    return StoredSegment.of(
        new Segment(
            TestArchives.GENESIS.history(),
            chain.stream().map(CommittedBlock::block).toList(),
            chain.getLast().proof()));
  }

  /// A body is decoded before it can be checked, and empty entries take ten times their size in
  /// heap.
  @Test
  void decodingEndsAtTheSizeOfASegment() {
    List<Value> entries = List.of(Value.wrap(new byte[BlockContents.BYTES_TARGET]));
    Block full = TestArchives.child(TestArchives.GENESIS, 1, entries);
    Block surplus = TestArchives.child(TestArchives.GENESIS.append(full), 2, List.of());
    List<CommittedBlock> chain =
        Stream.of(full, surplus)
            .map(block -> new CommittedBlock(block, TestArchives.certify(block.header())))
            .toList();
    assertEquals(List.of(full), segmentOf(chain.subList(0, 1)).whole().orElseThrow().blocks());
    assertThrows(InvalidChain.class, segmentOf(chain)::whole);
  }
}
