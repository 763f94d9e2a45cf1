package meridian.federation.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.entry.Request;
import meridian.federation.membership.Committee;
import meridian.federation.validate.TestChain;
import meridian.federation.validate.TestParts;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.node.Now;
import meridian.storage.StateFlush;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.BufferedRecords;
import org.junit.jupiter.api.Test;

class TransferMemoryTest {
  private static final NodeId PEER = new NodeId(2);
  private static final Query QUERY = new Query.ManifestBytes(CheckpointReader.unloggedId(0), 0);

  private final TransferMemoryBudget budget = new TransferMemoryBudget();
  private final BufferedRecords records =
      new BufferedRecords(new MemoryRecordDisk(new WireRecordFormat()).open());

  private record Silence(TransferMemoryBudget receivedPieces) implements StateTransfer.Environment {
    @Override
    public void ask(NodeId peer, Query query, boolean wantsBody) {}

    @Override
    public void submit(Committee committee, Request request) {}

    @Override
    public void flush(StateFlush flush) {}
  }

  private boolean anotherShardTakesAllOf(NodeId peer) {
    return budget.tryHold(TestParts.S2, peer, TransferMemoryBudget.PEER_BYTES_MAX);
  }

  @Test
  void aPeerFillsOnlyItsOwnBudgetForPieces() {
    var now = new Now(0, 0);
    var other = new NodeId(3);
    byte[] body = Encoder.encode(new StatePiece().add(new byte[100_000])::write);
    var reply = new PieceReply(QUERY, Hash.of(body), Optional.of(Value.wrap(body)));
    var fetcher =
        new PieceFetcher(TestParts.committee(TestParts.S1), new NodeId(1), new Silence(budget));
    assertTrue(anotherShardTakesAllOf(PEER));
    assertEquals(Optional.empty(), fetcher.poll(QUERY, now));
    fetcher.receive(PEER, reply);
    fetcher.receive(other, new PieceReply(QUERY, reply.hash(), Optional.empty()));
    assertEquals(Optional.empty(), fetcher.poll(QUERY, now));
    fetcher.receive(other, reply);
    assertTrue(fetcher.poll(QUERY, now).isPresent());
    assertTrue(anotherShardTakesAllOf(other));
  }

  @Test
  void aChangedAnswerReplacesBothHashAndBody() {
    var now = new Now(0, 0);
    byte[] old = Encoder.encode(new StatePiece().add(new byte[1])::write);
    byte[] empty = Encoder.encode(new StatePiece()::write);
    var fetcher =
        new PieceFetcher(TestParts.committee(TestParts.S1), new NodeId(1), new Silence(budget));
    assertEquals(Optional.empty(), fetcher.poll(QUERY, now));
    fetcher.receive(PEER, new PieceReply(QUERY, Hash.of(old), Optional.of(Value.wrap(old))));
    fetcher.receive(PEER, new PieceReply(QUERY, Hash.of(empty), Optional.empty()));
    fetcher.receive(new NodeId(3), new PieceReply(QUERY, Hash.of(empty), Optional.empty()));
    assertEquals(Optional.empty(), fetcher.poll(QUERY, now));
    fetcher.receive(PEER, new PieceReply(QUERY, Hash.of(empty), Optional.of(Value.wrap(empty))));
    assertEquals(List.of(), fetcher.poll(QUERY, now).orElseThrow().items());
  }

  @Test
  void aQueryWaitsForTheScansOfOtherShards() {
    List<PieceReply> replies = new ArrayList<>();
    var server = new StateServer(TestChain.validator(TestParts.S1), records, budget);
    assertTrue(anotherShardTakesAllOf(PEER));
    server.onQuery(PEER, QUERY, true);
    server.tick(new Now(2_000_000, 0), (_, reply) -> replies.add(reply));
    assertEquals(List.of(), replies);
    budget.release(TestParts.S2);
    server.tick(new Now(2_020_000, 0), (_, reply) -> replies.add(reply));
    assertTrue(replies.getFirst().body().isPresent());
    assertTrue(anotherShardTakesAllOf(PEER));
  }

  @Test
  void aManifestStaysOnDiskWhileItIsOffered() {
    byte[] manifest = new byte[StatePiece.BYTES_TARGET + 1];
    manifest[StatePiece.BYTES_TARGET] = 7;
    var manifests = new CheckpointManifestStore(records, TestParts.S1);
    long old = manifests.add(manifest);
    long offered = manifests.add(manifest);
    manifests.retain(number -> number == offered);
    assertEquals(0, manifests.piece(old, 0).length);
    assertEquals(StatePiece.BYTES_TARGET, manifests.piece(offered, 0).length);
    assertArrayEquals(new byte[] {7}, manifests.piece(offered, StatePiece.BYTES_TARGET));
    assertEquals(0, new CheckpointManifestStore(records, TestParts.S1).piece(offered, 0).length);
  }
}
