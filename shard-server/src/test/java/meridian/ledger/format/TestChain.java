package meridian.ledger.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;

/// Builds a signed chain in memory.
public final class TestChain implements ChainReader {
  private final List<ArchivedBlock> blocks = new ArrayList<>();
  private final List<SignerHandover> handovers = new ArrayList<>();
  private Checkpoint position;

  /// Block 0 has the range and an empty base, and block 1 names the servers 1 to 3 as signers.
  public TestChain(ShardId shard, KeyRange owned) {
    this(
        shard,
        new ChainRecord.Owns(owned, Timestamp.ZERO),
        new ChainRecord.BaseComplete(Timestamp.ZERO));
  }

  public TestChain(ShardId shard, ChainRecord... firstBlock) {
    position = Checkpoint.start(shard);
    append(Timestamp.ZERO, firstBlock);
    handOver(false, 1, 2, 3);
  }

  public static Signer signer(long server) {
    return new Ed25519Signer(new Hash(server, 0, 0, 0).bytes());
  }

  public Block append(Timestamp closed, ChainRecord... records) {
    Block block =
        position.next(Stream.of(records).map(ChainRecord::encode).toList(), closed, signers());
    blocks.add(new ArchivedBlock(block, position.history()));
    position = blocks.getLast().checkpoint();
    return block;
  }

  /// Appends a block with one transaction, a millisecond after the last block.
  public Block put(String key, String value) {
    Timestamp ts = position.closed().plusMillis(1);
    return append(
        ts,
        new ChainRecord.Committed(new TxnId(ts, 1, position.height(), 0), ts),
        new ChainRecord.Written(Key.utf8(key), ts, Optional.of(Value.utf8(value))));
  }

  public Block handOver(boolean isEndorsed, long... servers) {
    var next =
        new SignerSet(
            handovers.size() + 1,
            servers.length / 2 + 1,
            LongStream.of(servers)
                .mapToObj(n -> new SignerSet.Member(new NodeId(n), signer(n).publicKey()))
                .toList());
    handovers.add(
        new SignerHandover(
            next,
            isEndorsed
                ? sign(SignerHandover.message(position.shard(), signers().hash(), next))
                : List.of()));
    return append(position.closed(), new ChainRecord.SignersChanged(handovers.getLast()));
  }

  public SignerSet signers() {
    return SignerHandover.signersAfter(handovers);
  }

  public List<Block> blocks() {
    return blocks.stream().map(ArchivedBlock::block).toList();
  }

  @Override
  public Optional<Head> head() {
    Header last = blocks.getLast().header();
    return Optional.of(new Head(handovers, new Certificate(last, sign(last.message()))));
  }

  @Override
  public long firstHeight() {
    return 0;
  }

  @Override
  public Optional<ArchivedBlock> block(long height) {
    return 0 <= height && height < blocks.size()
        ? Optional.of(blocks.get((int) height))
        : Optional.empty();
  }

  private List<Signature> sign(byte[] message) {
    return signers().servers().stream()
        .limit(signers().quorum())
        .map(server -> new Signature(server, signer(server.number()).sign(message)))
        .toList();
  }
}
