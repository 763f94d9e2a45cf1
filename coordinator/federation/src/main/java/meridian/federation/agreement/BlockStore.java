package meridian.federation.agreement;

import java.util.Optional;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementRecord.Accepted;
import meridian.federation.agreement.AgreementRecord.Committed;
import meridian.federation.agreement.AgreementRecord.VotingState;
import meridian.federation.block.Block;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Stores the agreement records of one shard.
public final class BlockStore {
  private static final int CACHED_BYTES_MAX = 32 * 1024;

  private final RecordTable voting;

  /// Uncommitted blocks, keyed by height and hash.
  private final RecordTable accepted;

  /// Committed blocks, keyed by height.
  private final RecordTable chain;

  /// The last committed block, if it is small. The archive needs it next, and decoding would hash
  /// all its entries again.
  private Optional<CommittedBlock> latest = Optional.empty();

  public BlockStore(BufferedRecords records, ShardId shard) {
    voting = records.table(shard, 'v');
    accepted = records.table(shard, 'a');
    chain = records.table(shard, 'c');
  }

  public void persist(AgreementRecord record) {
    byte[] bytes = Encoder.encode(record::write);
    switch (record) {
      case VotingState _ -> voting.put(Key.EMPTY, bytes);
      case Accepted(Block block) -> accepted.put(nameOf(block.header()), bytes);
      case Committed(CommittedBlock committed) -> {
        long height = committed.block().height();
        chain.put(height, bytes);
        latest = Optional.of(committed).filter(_ -> bytes.length <= CACHED_BYTES_MAX);
        accepted.names().stream()
            .filter(name -> RecordTable.number(name) <= height)
            .forEach(accepted::delete);
      }
    }
  }

  public Optional<CommittedBlock> committed(long height) {
    return latest
        .filter(cached -> cached.block().height() == height)
        .or(() -> chain.get(height).map(bytes -> ((Committed) decode(bytes)).committed()));
  }

  public Block accepted(Header header) {
    return ((Accepted) decode(accepted.get(nameOf(header)).orElseThrow())).block();
  }

  private static Key nameOf(Header header) {
    return Key.wrap(new Encoder().i64(header.height()).hash(header.hash()).toBytes());
  }

  public boolean has(long height) {
    return chain.ceiling(RecordTable.name(height)).equals(Optional.of(RecordTable.name(height)));
  }

  /// Returns the height of the first stored block at or above `height`.
  public Optional<Long> heightFrom(long height) {
    return chain.ceiling(RecordTable.name(height)).map(RecordTable::number);
  }

  /// Returns the height of the last committed block, or 0 if there is none.
  public long lastHeight() {
    return chain.last().map(RecordTable::number).orElse(0L);
  }

  /// Deletes a committed block that the archive has taken over.
  public void delete(long height) {
    latest = Optional.empty();
    chain.delete(height);
  }

  /// Deletes up to `countMax` blocks below a height, and returns whether none is left.
  public boolean deleteBelow(long height, int countMax) {
    latest = Optional.empty();
    return chain.deleteBelow(height, countMax);
  }

  /// Returns the records that [Agreement#start] needs. The stream reads them one at a time to limit
  /// memory use, since each failed view may have left an uncommitted block.
  public Stream<AgreementRecord> recover() {
    return Stream.concat(
            voting.get(Key.EMPTY).stream(),
            accepted.names().stream().flatMap(name -> accepted.get(name).stream()))
        .map(BlockStore::decode);
  }

  private static AgreementRecord decode(byte[] bytes) {
    return Decoder.decode(bytes, AgreementRecord::read);
  }
}
