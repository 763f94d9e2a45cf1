package meridian.ledger;

import static meridian.ledger.LedgerFixture.SHARD;
import static meridian.ledger.LedgerFixture.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.ChainExtent;
import meridian.ledger.format.ChainVerifier;
import meridian.ledger.format.Checkpoint;
import meridian.ledger.format.Signature;
import meridian.ledger.format.SignerSet;
import meridian.ledger.format.TestChain;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.storage.ChainFlush;
import meridian.storage.ChainIndex;
import meridian.storage.StateFlush;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

/// Tests how servers sign, store and exchange a shard's ledger (rules T5 and T7 to T12).
class LedgerTest {
  private final LedgerFixture fixture = new LedgerFixture();
  private final LedgerFixture.Server first = fixture.server(1);
  private final LedgerFixture.Server second = fixture.server(2);

  private static void assertVerifies(LedgerFixture.Server server, long height) {
    var verifier = new ChainVerifier(Checkpoint.start(SHARD));
    server.blocks().forEach(verifier::append);
    verifier.certify(server.head(), set -> set.epoch() == 1);
    assertEquals(height, server.head().header().height());
  }

  @Test
  void aTransferCarriesTheOpenBlock() {
    fixture.record("a");
    second.restore(first.state.tables());
    fixture.seal("b");
    assertEquals(first.chain().block(1).orElseThrow(), second.chain().block(1).orElseThrow());
  }

  @Test
  void aCertificateNeedsAMajorityOfValidSignatures() {
    fixture.seal("a");
    fixture.down.addAll(ids(2, 3));
    fixture.run(1);
    first.receive(
        second.id,
        new LedgerMessage.Signed(SHARD, 1, new Signature(second.id, Value.wrap(new byte[64]))));
    assertVerifies(first, 0);
    fixture.down.remove(second.id);
    fixture.run(1);
    assertVerifies(second, 1);
  }

  @Test
  void formerMembersEndorseAndSupplyAWhollyNewGroup() {
    fixture.seal("a");
    fixture.moveTo(4, 5);
    fixture.run(4);
    assertEquals(ids(4, 5), fixture.server(5).head().signers().servers());
    assertVerifies(fixture.server(5), 2);
  }

  @Test
  void aNewKeyIsEndorsedByTheOthers() {
    second.restartWithKey(22);
    fixture.run(4);
    assertEquals(
        Optional.of(TestChain.signer(22).publicKey()), second.head().signers().key(second.id));
    assertVerifies(second, 1);
  }

  @Test
  void aSignerEndorsesOnlyMembersAndKeysThatItKnows() {
    SignerSet current = first.head().signers();
    var own = current.members().getFirst();
    var planted = new SignerSet.Member(new NodeId(3), TestChain.signer(33).publicKey());
    for (SignerSet next :
        List.of(new SignerSet(2, 1, List.of(own)), new SignerSet(2, 2, List.of(own, planted)))) {
      var request = new LedgerMessage.EndorseRequest(SHARD, current, next);
      fixture.deliver(second.id, second.receive(first.id, request));
      assertEquals(List.of(), second.receive(first.id, request).sends());
    }
  }

  @Test
  void aRepeatedHandoverIsIgnored() {
    fixture.log(new Command.ChangeSigners(first.head().handovers().getFirst()));
    fixture.run(1);
    assertVerifies(first, 0);
  }

  @Test
  void onlyALostQuorumIsReplacedWithoutEndorsements() {
    fixture.down.addAll(ids(2, 3));
    fixture.moveTo(1, 2, 4);
    fixture.run(65);
    assertEquals(1, first.head().signers().epoch());
    fixture.configuration = new Configuration(Configuration.REBUILD_STEP, ids(1), List.of());
    fixture.run(5);
    assertEquals(ids(1), first.head().signers().servers());
    assertFalse(first.head().handovers().getLast().isEndorsed());
  }

  @Test
  void theWaitForLostSignersSpansTerms() {
    fixture.down.addAll(ids(2, 3));
    fixture.moveTo(1, 4, 5);
    fixture.run(40);
    assertEquals(1, first.head().signers().epoch());
    fixture.moveTo(1, 4, 5);
    fixture.run(25);
    assertEquals(ids(1, 4, 5), first.head().signers().servers());
  }

  @Test
  void blocksHeadAndPruningSurviveARestart() {
    List.of("a", "b", "c").forEach(fixture::seal);
    fixture.run(1);
    second.restartWithKey(2);
    assertVerifies(second, 3);
    second.archives.prune(SHARD, Long.MAX_VALUE);
    second.restartWithKey(2);
    fixture.run(2);
    assertEquals(3, second.chain().firstHeight());
    assertEquals(Optional.empty(), second.store.chains().block(SHARD, 2));
    assertTrue(second.chain().has(first.head().header()));
  }

  @Test
  void aNewMemberCountsAsACopyOnceTheUnprunedBlocksAreDurable() {
    List.of("a", "b", "c").forEach(fixture::seal);
    fixture.run(1);
    for (long server = 1; server <= 3; server++) {
      fixture.server(server).archives.prune(SHARD, 2);
      fixture.server(server).flush();
    }
    fixture.down.add(new NodeId(4));
    fixture.moveTo(1, 2, 4);
    ChainArchive joined = fixture.server(4).chain();
    joined.certify(first.head());
    assertTrue(joined.fill(first.chain().block(3).orElseThrow()));
    assertEquals(Optional.empty(), joined.extent());
    fixture.down.clear();
    fixture.run(4);
    assertEquals(Optional.of(new ChainExtent(2, 2, 5)), first.chain().extent());
    assertEquals(Optional.of(new ChainExtent(0, 2, 5)), joined.extent());
  }

  @Test
  void blocksOfALostHistoryAreReplaced() {
    fixture.down.add(second.id);
    fixture.seal("lost");
    ArchivedBlock lost = first.chain().block(1).orElseThrow();
    fixture.down.clear();
    fixture.configuration = fixture.configuration.next(ids(2));
    List.of("a", "b").forEach(fixture::seal);
    fixture.moveTo(2, 1, 3);
    assertTrue(first.chain().fill(second.chain().block(2).orElseThrow()));
    assertFalse(first.chain().fill(lost));
    assertEquals(Optional.empty(), first.chain().block(1));
    fixture.run(3);
    assertVerifies(first, 2);
  }

  @Test
  void anUnlinkedBlockReplacesNoEarlierOne() {
    fixture.down.add(second.id);
    fixture.seal("lost");
    ArchivedBlock lost = first.chain().block(1).orElseThrow();
    fixture.down.clear();
    fixture.configuration = fixture.configuration.next(ids(2));
    List.of("a", "b").forEach(fixture::seal);
    ArchivedBlock chosen = second.chain().block(1).orElseThrow();
    second.chain().moveTip(9, lost.header().hash());

    second.chain().keepUnlinked(lost);

    var request = new LedgerMessage.BlocksRequest(SHARD, 1, chosen.header().hash());
    assertEquals(Optional.of(chosen), second.chain().ancestors(request).stream().findFirst());
  }

  @Test
  void anUnreadableBlockIsFetchedAgain() {
    List.of("a", "b").forEach(fixture::seal);
    fixture.run(1);
    second.flush();
    var loss =
        new ChainFlush(
            second.store.chains().indexes().firstEntry().getValue(),
            List.of(),
            new ChainIndex.Heights(1, 2));
    second.store.flush(StateFlush.erasure(SHARD).with(loss));
    assertEquals(List.of(), second.blocks());
    fixture.run(2);
    assertVerifies(second, 2);
  }

  @Test
  void blocksThatTheScrubFindsDamagedAreFetchedBeforeAnyRead() {
    List.of("a", "b", "c", "d", "e", "f").forEach(fixture::seal);
    fixture.run(1);
    second.flush();
    var random = new SplittableRandom(1);
    while (second.disk.damage(MemoryDisk.Fault.MISSING_FILE, random)) {
      var _ = second.store.damage(SHARD);
    }
    assertEquals(Optional.empty(), second.store.chains().block(SHARD, 0));
    fixture.run(2);
    fixture.down.addAll(ids(1, 3));
    assertVerifies(second, 6);
  }

  @Test
  void aReaderThatRetriesTheFirstDamagedBlockDoesNotPreventItsRepair() {
    List.of("a", "b", "c", "d", "e", "f").forEach(fixture::seal);
    fixture.run(1);
    second.flush();
    var random = new SplittableRandom(1);
    while (second.disk.damage(MemoryDisk.Fault.MISSING_FILE, random)) {
      // Each call empties another file.
    }
    assertEquals(Optional.empty(), second.chain().block(0));
    LedgerMessage.BlocksRequest request = second.chain().missing().getFirst();
    assertEquals(Optional.empty(), second.chain().block(0));
    fixture.server(1).chain().ancestors(request).forEach(second.chain()::fill);
    assertVerifies(second, 6);
  }

  @Test
  void theDirectoryKeepsTheChainOfADissolvedShard() {
    fixture.seal("a");
    fixture.run(1);
    fixture.isDissolved = true;
    fixture.run(12);
    assertVerifies(fixture.server(5), 1);
    assertEquals(List.of(), fixture.server(4).archives.shards());
  }
}
