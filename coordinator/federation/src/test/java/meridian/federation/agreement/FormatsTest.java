package meridian.federation.agreement;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage.Accusation;
import meridian.federation.agreement.AgreementMessage.BlockReply;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.Commit;
import meridian.federation.agreement.AgreementMessage.FetchBlock;
import meridian.federation.agreement.AgreementMessage.FetchChain;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.agreement.AgreementRecord.Accepted;
import meridian.federation.agreement.AgreementRecord.Committed;
import meridian.federation.agreement.AgreementRecord.VotingState;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Evidence;
import meridian.federation.block.Phase;
import meridian.federation.block.QuorumCertificate;
import meridian.federation.block.SignedVote;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Procedure;
import meridian.federation.membership.TestFederation;
import meridian.fuzz.Fuzzer;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.Now;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.BufferedRecords;
import org.junit.jupiter.api.Test;

/// Tests the encodings of the agreement protocol's messages and stored records.
class FormatsTest {
  private static final Block BLOCK =
      Script.GENESIS.child(
          Script.view(0),
          false,
          Timestamp.ZERO,
          new BlockContents(
              Timestamp.ZERO,
              List.of(Value.utf8("entry")),
              Optional.of(
                  new Configuration(
                      "test",
                      1,
                      1,
                      Script.FIRST.members(),
                      List.of(TestFederation.member(5)),
                      List.of(new Procedure("pay", Value.utf8("text"), List.of(Key.utf8("b")))),
                      List.of(Key.utf8("m")),
                      true))));
  private static final QuorumCertificate CERTIFICATE =
      Script.certificate(Phase.COMMIT, BLOCK, 1, 2, 3);
  private static final Committed COMMITTED =
      new Committed(
          new CommittedBlock(
              BLOCK, new CommitProof(BLOCK.header(), List.of(Hash.ZERO), CERTIFICATE)));
  private static final VotingState VOTING =
      new VotingState(Script.view(1), Optional.of(BLOCK.header()), Optional.of(CERTIFICATE), true);

  @Test
  void aDamagedMessageIsRejectedOrHandled() {
    SignedVote vote = Script.vote(1, Phase.COMMIT, BLOCK);
    List<AgreementMessage> messages =
        List.of(
            Script.proposal(BLOCK),
            Script.proposal(BLOCK, Script.change(1, 1, CERTIFICATE)),
            Script.prepare(1, BLOCK),
            new Commit(vote),
            new Status(Script.view(1), 7),
            Script.change(1, 3, CERTIFICATE),
            new FetchChain(1),
            new ChainReply(List.of(COMMITTED.committed())),
            new FetchBlock(Hash.ZERO),
            new BlockReply(BLOCK),
            new Accusation(new Evidence(TestReplica.SHARD, vote, vote)));
    Fuzzer.run(
        _ ->
            messages.stream()
                .map(
                    message ->
                        target(
                            message,
                            AgreementMessage::write,
                            AgreementMessage::read,
                            FormatsTest::handle))
                .toList());
  }

  @Test
  void aDamagedRecordIsRejectedOrDecodedExactly() {
    Fuzzer.run(
        _ ->
            Stream.<AgreementRecord>of(VOTING, new Accepted(BLOCK), COMMITTED)
                .map(
                    record ->
                        target(record, AgreementRecord::write, AgreementRecord::read, _ -> {}))
                .toList());
  }

  @Test
  void aCommittedBlockSupersedesOnlyTheBlocksUpToItsHeight() {
    var store =
        new BlockStore(
            new BufferedRecords(new MemoryRecordDisk(new WireRecordFormat()).open()),
            TestReplica.SHARD);
    var child = new Accepted(Script.block(Script.GENESIS.append(BLOCK), "child"));
    List.of(VOTING, new Accepted(BLOCK), new Accepted(Script.block(Script.GENESIS, "fork")), child)
        .forEach(store::persist);
    assertEquals(4, store.recover().count());
    store.persist(COMMITTED);
    assertEquals(List.of(VOTING, child), store.recover().toList());
    assertEquals(Optional.of(COMMITTED.committed()), store.committed(1));
  }

  private static void handle(AgreementMessage message) {
    Now now = TestGroup.at(0);
    Agreement replica = new TestReplica(Script.FIRST, 4, TestFederation.signer(4), now).agreement;
    assertDoesNotThrow(() -> replica.receive(new NodeId(1), message, now));
    assertEquals(0, replica.applied().height());
  }

  /// Creates a fuzz target. Any input that decodes must encode to the same bytes, since signatures
  /// cover the encoding.
  private static <T> Fuzzer.Target target(
      T item, BiConsumer<T, Encoder> writer, Function<Decoder, T> reader, Consumer<T> use) {
    byte[] valid = Encoder.encode(out -> writer.accept(item, out));
    assertEquals(item, Decoder.decode(valid, reader));
    return new Fuzzer.Target(
        item.getClass().getSimpleName(),
        Value.wrap(valid),
        bytes -> {
          T decoded = Decoder.decode(bytes, reader);
          assertArrayEquals(bytes, Encoder.encode(out -> writer.accept(decoded, out)));
          use.accept(decoded);
        },
        InvalidChain.class);
  }
}
