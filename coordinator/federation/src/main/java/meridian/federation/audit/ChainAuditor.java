package meridian.federation.audit;

import java.util.List;
import java.util.function.BiConsumer;
import meridian.entry.LogEntry;
import meridian.federation.archive.Segment;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.Header;
import meridian.federation.membership.Member;
import meridian.federation.validate.ChainIndex;
import meridian.federation.validate.Validator;
import meridian.federation.validate.ValidatorState;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.InvalidChain;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.state.ShardState;
import meridian.state.VersionStore;
import meridian.storage.LogWrite;
import meridian.storage.ShardMetadata;
import meridian.storage.StateStore;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordStore;

/// Replays an untrusted chain from its first block, with the validator that replicas use.
public final class ChainAuditor {
  private static final long FLUSH_BYTES = 8L * 1024 * 1024;

  private final ConfigurationHistory lineage;
  private final ShardId shard;
  private final StateStore states;
  private final RecordStore recordStore;
  private final BufferedRecords records;
  private final Validator validator;
  private final ReplayedCommits commits;

  /// Creates an auditor. The stores are scratch space, and must contain no data of this shard.
  public ChainAuditor(
      ConfigurationHistory lineage, ShardId shard, StateStore states, RecordStore recordStore) {
    this.lineage = lineage;
    this.shard = shard;
    this.states = states;
    this.commits = new ReplayedCommits(lineage.first().range(shard));
    this.recordStore = recordStore;
    this.records = new BufferedRecords(recordStore);
    this.validator =
        new Validator(
            lineage.domain(),
            new ShardState(shard, new VersionStore(shard, states), ShardMetadata.empty()),
            new ChainIndex(records, shard),
            ValidatorState.genesis(lineage.first(), shard));
  }

  /// Verifies the chain through its head.
  ///
  /// @param verified receives each block, with the records of the transactions that it commits
  /// @return the time through which the chain has all commits of its shard (rule T27)
  /// @throws InvalidChain naming the first faulty block
  public Timestamp verify(ChainSource chains, BiConsumer<Block, List<ChainRecord>> verified) {
    Header last = chains.heads().of(shard).header();
    while (head().height() < last.height()) {
      Segment segment = chains.segment(shard, head().height() + 1);
      lineage.verify(segment.proof());
      for (Block block : segment.blocks()) {
        if (block.height() <= last.height()) {
          verified.accept(block, commits.of(append(block), number -> memberName(block, number)));
        }
      }
      flush();
    }
    require(head().header().equals(last), last.height(), "it is not the certified head");
    return validator.state().closedThrough();
  }

  private String memberName(Block block, int number) {
    return lineage
        .get(block.header().view().configuration())
        .member(number)
        .map(Member::name)
        .orElse("");
  }

  private List<LogEntry> append(Block block) {
    require(head().isParentOf(block), head().height() + 1, "it does not continue the chain");
    validator.validate(block);
    require(
        block.nextConfiguration().stream()
            .allMatch(next -> next.equals(lineage.get(next.number()))),
        block.height(),
        "its configuration differs from that of the heads");
    return validator.apply(head().append(block), _ -> {}).log();
  }

  private void flush() {
    List<LogWrite> writes = records.drain();
    if (!writes.isEmpty()) {
      recordStore.commit(writes);
    }
    ShardState state = validator.state();
    if (state.versions().unflushedBytes() >= FLUSH_BYTES) {
      states.flush(state.versions().flush(state.tables()));
      state.versions().flushed();
    }
  }

  private ChainHead head() {
    return validator.applied().head();
  }

  private void require(boolean condition, long height, String problem) {
    if (!condition) {
      throw new InvalidChain(shard, height, problem);
    }
  }
}
