package meridian.federation.validate;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.number;
import static meridian.federation.validate.TestParts.part;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.entry.BlockProofs;
import meridian.federation.entry.Entry;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.entry.TxnFormats;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.TestFederation;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// Tests entries that cite the commit proof or the signature of an earlier one (rule Z10).
class CitedProofsTest {
  private static final Configuration CITING = CONFIGURATION.withRules(3);

  private TestChain one = new TestChain(CITING, S1);
  private final TestChain two = new TestChain(CITING, S2);
  private int keys;

  /// Prepares transactions in one block of each shard, and returns the second shard's receipts.
  private List<ProvenReceipt> prepare(int count) {
    List<TxnId> txns = IntStream.range(0, count).mapToObj(_ -> one.id(1)).toList();
    one.commit(votes(txns, S1, "a"));
    return ProvenReceipt.allIn(two.commit(votes(txns, S2, "z")));
  }

  private Submission[] votes(List<TxnId> txns, ShardId shard, String prefix) {
    return txns.stream()
        .map(
            txn ->
                part(txn, shard, BOTH, List.of(), List.of(new Write.Add(key(prefix, keys++), 1))))
        .map(part -> signed(part))
        .toArray(Submission[]::new);
  }

  private static Key key(String prefix, int number) {
    return Key.utf8(prefix + number);
  }

  private static Submission[] decisions(ProvenReceipt... votes) {
    return List.of(votes).stream()
        .map(vote -> new Submission.Decide(vote.receipt().txn(), List.of(vote)))
        .toArray(Submission[]::new);
  }

  private Block withLeaves(Block block, List<Value> leaves) {
    return one.child(
        new BlockContents(block.header().settled(), leaves, block.nextConfiguration()));
  }

  @Test
  void aBlockStatesEachProofOnce() {
    List<ProvenReceipt> early = prepare(2);
    List<ProvenReceipt> late = prepare(2);
    Submission[] decisions = decisions(early.get(0), late.get(0), early.get(1), late.get(1));
    List<Value> leaves = one.commit(decisions).block().entries();

    assertTrue(2 * leaves.get(2).size() < leaves.get(0).size());
    assertTrue(2 * leaves.get(3).size() < leaves.get(1).size());
    var proofs = new BlockProofs(CITING);
    assertEquals(
        List.of(decisions), leaves.stream().map(proofs::decode).map(Entry::submission).toList());
    for (String key : List.of("a0", "a1", "a4", "a5")) {
      assertEquals(1, number(one.follower.state(), key), key);
    }
  }

  /// Rule Z15. Neighbours differ in two nodes on average, of the six that each receipt has.
  @Test
  void aPathOmitsTheNodesOfThePreviousOne() {
    Submission[] decisions = decisions(prepare(32).toArray(ProvenReceipt[]::new));
    List<Value> leaves = one.build(decisions).entries();
    one.leader.rewind();
    var proofs = new BlockProofs(CITING);
    assertEquals(
        List.of(decisions), leaves.stream().map(proofs::decode).map(Entry::submission).toList());
    IntSummaryStatistics sizes = leaves.stream().skip(1).mapToInt(Value::size).summaryStatistics();
    assertEquals(4 * Hash.BYTES, sizes.getMax() - sizes.getMin());
    assertTrue(sizes.getAverage() < sizes.getMin() + Hash.BYTES);

    // The number of shared nodes precedes the proof's number and the verdict.
    Entry last = Entry.decode(leaves.getLast());
    byte[] forged = leaves.getLast().unsafeBytes().clone();
    int verdict =
        Encoder.encode(out -> out.optional(last.verdict(), TxnFormats::writeVerdict)).length;
    forged[forged.length - verdict - Integer.BYTES - 1] = 100;
    assertThrows(InvalidChain.class, () -> proofs.decode(Value.wrap(forged)));
    one.commit(decisions);
  }

  @Test
  void aCitedReceiptMustBeInTheCitedBlock() {
    ProvenReceipt early = prepare(1).getFirst();
    ProvenReceipt late = prepare(1).getFirst();
    one.assertRejected(
        decisions(
            early, new ProvenReceipt(late.receipt(), late.index(), late.path(), early.proof())));
    one.commit(decisions(early, late));
  }

  @Test
  void aCitationNeedsAnEarlierProofInItsBlock() {
    Block block = one.build(decisions(prepare(2).toArray(ProvenReceipt[]::new)));
    one.assertRejected(withLeaves(block, block.entries().reversed()));
  }

  /// Returns notes that member 1 has signed in one batch.
  private static List<SignedRequest> notes(int... numbers) {
    return SignedRequest.sign(
        Arrays.stream(numbers)
            .<Request>mapToObj(i -> new Request.Note(new Hash(0, 0, 0, i)))
            .toList(),
        TestParts.committee(S1),
        new NodeId(1),
        TestFederation.signer(1));
  }

  @Test
  void aBlockStatesEachSignatureOnce() {
    List<SignedRequest> early = notes(1, 2);
    List<SignedRequest> late = notes(3, 4);
    Submission[] requests = {early.get(0), late.get(0), early.get(1), late.get(1)};
    List<Value> leaves = one.commit(requests).block().entries();

    assertTrue(leaves.get(3).size() + 64 < leaves.get(1).size());
    var proofs = new BlockProofs(CITING);
    assertEquals(
        List.of(requests), leaves.stream().map(proofs::decode).map(Entry::submission).toList());
    var alone = (SignedRequest) Entry.decode(leaves.get(3)).submission();
    assertEquals(late.get(1).request(), alone.request());
    assertEquals(new NodeId(1), alone.server());
  }

  @Test
  void aCitedBatchMustContainTheRequest() {
    SignedRequest signed = notes(1, 2).getFirst();
    SignedRequest other = notes(3, 4).getLast();
    one.assertRejected(
        signed,
        new SignedRequest(
            other.request(), other.bytes(), other.index(), other.path(), signed.batch()));
  }

  @Test
  void aRequestNamesTheServerThatSignedItsBatch() {
    Block block = one.build(notes(1, 2).toArray(Submission[]::new));
    byte[] leaf = block.entries().getLast().unsafeBytes().clone();
    // The server precedes the batch's number and the flag of the absent verdict.
    int server = leaf.length - 1 - Integer.BYTES - Long.BYTES;
    assertEquals(1, ByteBuffer.wrap(leaf).getLong(server));
    ByteBuffer.wrap(leaf).putLong(server, 2);
    one.assertRejected(withLeaves(block, List.of(block.entries().getFirst(), Value.wrap(leaf))));
  }

  @Test
  void earlierRulesAllowNoCitations() {
    one = new TestChain(CONFIGURATION.withRules(2), S1);
    Submission[] decisions = decisions(prepare(2).toArray(ProvenReceipt[]::new));
    Block block = one.build(decisions);
    List<Entry> entries = block.entries().stream().map(Entry::decode).toList();
    assertEquals(List.of(decisions), entries.stream().map(Entry::submission).toList());

    one.assertRejected(
        withLeaves(block, entries.stream().map(new BlockProofs(CITING)::encode).toList()));
    one.commit(decisions);
  }
}
