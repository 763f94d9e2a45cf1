package meridian.federation.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Signature;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rules A7 and A8: the format of a signature that several statements share.
class SharedSignatureTest {
  private static final Configuration FIRST = TestFederation.configuration(4).withRules(2);
  private static final SigningDomain DOMAIN = TestFederation.domain(FIRST);
  private static final Value CONTENT = Value.utf8("content");

  private final SplittableRandom salts = new SplittableRandom(1);

  private static Committee committee(int shard) {
    return new Committee(DOMAIN, FIRST, new ShardId(shard));
  }

  private List<ReplicaSignature> signInShards(int shards) {
    return ReplicaSignature.signTogether(
        IntStream.range(0, shards)
            .mapToObj(shard -> new Statement(committee(shard), "vote", CONTENT))
            .toList(),
        new NodeId(1),
        TestFederation.signer(1),
        salts);
  }

  private static boolean verifies(Committee committee, byte[] encoded) {
    try {
      return committee.verifies(
          "vote", CONTENT.unsafeBytes(), Decoder.decode(encoded, ReplicaSignature::read));
    } catch (InvalidChain malformed) {
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 7, 64})
  void eachFormProvesOnlyItsOwnStatement(int shards) {
    List<ReplicaSignature> signatures = signInShards(shards);
    assertEquals(1, signatures.stream().map(ReplicaSignature::bytes).distinct().count());
    for (int shard = 0; shard < shards; shard++) {
      ReplicaSignature signature = signatures.get(shard);
      byte[] encoded = Encoder.encode(signature::write);
      assertTrue(encoded.length <= ReplicaSignature.ENCODED_BYTES_MAX);
      assertTrue(verifies(committee(shard), encoded));
      assertFalse(verifies(committee(shard + 1), encoded));
      assertFalse(committee(shard).verifies("other", CONTENT.unsafeBytes(), signature));
      assertFalse(committee(shard).verifies("vote", new byte[1], signature));
    }
  }

  @Test
  void everyBitCounts() {
    byte[] encoded = Encoder.encode(signInShards(7).get(2)::write);
    for (int bit = 0; bit < 8 * encoded.length; bit++) {
      byte[] flipped = encoded.clone();
      flipped[bit / 8] ^= (byte) (1 << (bit % 8));
      assertFalse(verifies(committee(2), flipped), "bit " + bit);
    }
  }

  @Test
  void theFirstRulesAcceptOnlyTheReleasedForm() {
    var old = new Committee(DOMAIN, FIRST.withRules(1), new ShardId(0));
    byte[] alone = Encoder.encode(signInShards(1).getFirst()::write);
    assertTrue(verifies(old, alone));
    assertEquals(new NodeId(1), Decoder.decode(alone, Signature::read).server());
    assertFalse(verifies(old, Encoder.encode(signInShards(2).getFirst()::write)));
  }

  @Test
  void oneStatementDoesNotRevealItsNeighbour() {
    ReplicaSignature sent = signInShards(2).getFirst();
    Value salt = sent.path().orElseThrow().salt();
    Hash sibling = RoundPath.leaf(salt, committee(0).message("vote", CONTENT.unsafeBytes()));
    var guess =
        new ReplicaSignature(
            sent.server(), sent.bytes(), Optional.of(new RoundPath(salt, 1, 2, List.of(sibling))));
    assertFalse(verifies(committee(1), Encoder.encode(guess::write)));
  }

  @Test
  void theBytesAreThoseOfTheFormatPage() {
    var in = new Decoder(Encoder.encode(signInShards(2).get(1)::write));
    assertEquals(0x8000_0000_0000_0001L, in.i64());
    Value signature = Value.wrap(in.raw(64));
    Hash leaf =
        Hash.of(
            new byte[] {0},
            in.raw(16),
            message("vote", new byte[] {0, 0, 0, 1}, CONTENT.unsafeBytes()));
    assertEquals(List.of(1, 2, 1), List.of(in.u8(), in.u8(), in.i32()));
    Hash root = Hash.of(new byte[] {1}, in.raw(32), leaf.bytes());
    assertFalse(in.hasMore());
    assertEquals(
        TestFederation.signer(1).sign(message("round", new byte[] {2}, root.bytes())), signature);
  }

  private static byte[] message(String purpose, byte[]... statement) {
    return new Encoder()
        .raw(CodecSupport.utf8("meridian-federation-1"))
        .hash(FIRST.hash())
        .bytes(CodecSupport.utf8(purpose))
        .hash(Hash.of(statement))
        .toBytes();
  }
}
