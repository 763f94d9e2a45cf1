package meridian.federation.learner;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.archive.ChainPage;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ChainSource;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.block.Block;
import meridian.federation.block.ChainHead;
import meridian.federation.block.Header;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.learner.LearnerCopy;
import meridian.model.KeyRange;
import meridian.model.ShardId;

/// Verifies a federation's configurations and blocks, and applies them to a learner's durable copy.
/// Trust starts at the first configuration, and at the pinned heads if there are any (rule T40).
public final class LearnedChains {
  private static final String LINEAGE = "configurations";
  private static final String PINNED = "heads";

  private final LearnerCopy copy;
  private final Optional<CertifiedHeads> pinned;
  private final SortedMap<ShardId, LearnedChain> chains = new TreeMap<>();
  private final SortedMap<ShardId, KeyRange> ranges = new TreeMap<>();
  private ConfigurationHistory lineage;
  private boolean hasChanges;

  /// Continues from the stored copy, or begins a new one.
  ///
  /// @param heads the heads that the chains must contain; a new copy pins them
  /// @throws IllegalArgumentException if the copy was begun without those heads
  public LearnedChains(
      LearnerCopy copy, ConfigurationHistory first, Optional<CertifiedHeads> heads) {
    this.copy = copy;
    if (copy.document(LINEAGE).isEmpty()) {
      heads.ifPresent(trusted -> copy.putDocument(PINNED, trusted.encode()));
      copy.putDocument(
          LINEAGE, Encoder.encode(heads.map(CertifiedHeads::lineage).orElse(first)::write));
      copy.flush();
    }
    this.lineage = Decoder.decode(copy.document(LINEAGE).orElseThrow(), first::read);
    this.pinned = copy.document(PINNED).map(bytes -> CertifiedHeads.decode(bytes, first));
    if (heads.isPresent()
        && !heads.map(CertifiedHeads::heads).equals(pinned.map(CertifiedHeads::heads))) {
      throw new IllegalArgumentException(
          "the copy was not started with this head: omit --head, or use a new data directory");
    }
    for (ShardId shard : first.first().shards()) {
      if (!shard.equals(ShardId.DIRECTORY)) {
        chains.put(shard, new LearnedChain(shard, copy, lineage));
        ranges.put(shard, first.first().range(shard));
      }
    }
    publish();
  }

  public long appliedBlocks() {
    return shards().stream().mapToLong(this::height).sum();
  }

  /// Applies the blocks of an export that the copy lacks, since servers may have pruned them. They
  /// are verified like a server's (rule T40).
  ///
  /// @throws InvalidChain at the first wrong or missing segment
  public void catchUp(ChainSource export) {
    adopt(verify(Encoder.encode(export.heads().lineage()::write)));
    shards().forEach(shard -> catchUp(export, shard));
    flush();
  }

  private void catchUp(ChainSource export, ShardId shard) {
    while (height(shard) < export.heads().of(shard).header().height()) {
      long next = height(shard) + 1;
      ChainPage page = ChainPage.restOf(export.segment(shard, next), next);
      if (!canVerify(page)) {
        return; // The last segment has grown beyond the export's configurations.
      }
      List<Block> blocks = verify(shard, page);
      CodecSupport.require(!blocks.isEmpty(), "a segment of " + shard + " lacks block " + next);
      apply(shard, blocks);
    }
  }

  /// The shards that have keys.
  Set<ShardId> shards() {
    return chains.keySet();
  }

  long height(ShardId shard) {
    return chain(shard).head().height();
  }

  /// Decodes a server's configurations.
  ///
  /// @throws InvalidChain unless they are certified, and agree with the known ones
  ConfigurationHistory verify(byte[] configurations) {
    ConfigurationHistory offered = Decoder.decode(configurations, lineage::read);
    offered.requireConsistent(lineage);
    return offered;
  }

  /// Returns the blocks of a page that are new, without changing anything.
  ///
  /// @throws InvalidChain unless a quorum has committed them, and they continue the chain
  List<Block> verify(ShardId shard, ChainPage page) {
    lineage.verify(page.proof());
    List<Block> blocks =
        page.blocks().stream().dropWhile(block -> block.height() <= height(shard)).toList();
    Optional<Header> trusted = pinnedHeader(shard);
    ChainHead head = chain(shard).head();
    for (Block block : blocks) {
      CodecSupport.require(head.isParentOf(block), "they do not continue the chain");
      CodecSupport.require(
          block.nextConfiguration().stream()
              .allMatch(next -> next.equals(lineage.get(next.number()))),
          "their configuration differs from that of shard 0");
      CodecSupport.require(
          trusted.filter(kept -> kept.height() == block.height()).stream()
              .allMatch(block.header()::equals),
          "the chain has forked from the trusted head");
      head = head.append(block);
    }
    return blocks;
  }

  /// Whether the configurations that a page names are known. Only its last block can end one.
  boolean canVerify(ChainPage page) {
    return lineage.has(page.proof().configuration())
        && page.blocks().getLast().nextConfiguration().stream()
            .allMatch(next -> lineage.has(next.number()));
  }

  void adopt(ConfigurationHistory verified) {
    if (!lineage.has(verified.latest().number())) {
      lineage = verified;
      copy.putDocument(LINEAGE, Encoder.encode(lineage::write));
      hasChanges = true;
      flush();
    }
  }

  /// Applies verified blocks. Clients see them after a [#flush].
  ///
  /// @throws InvalidChain if this release cannot interpret them; the learner must then stop
  void apply(ShardId shard, List<Block> verified) {
    LearnedChain chain = chain(shard);
    for (Block block : verified) {
      CodecSupport.require(
          chain.head().configuration().rulesVersion() <= Configuration.RULES_LATEST,
          "the federation uses later rules than this release has: upgrade the learner");
      chain.append(block);
      hasChanges = true;
      if (copy.needsFlush()) {
        flush();
      }
    }
  }

  /// Stores the applied writes atomically with all positions, and then shows them.
  void flush() {
    if (hasChanges) {
      chains.values().forEach(LearnedChain::save);
      copy.flush();
      hasChanges = false;
      publish();
    }
  }

  private void publish() {
    // Below a pinned head, the blocks could be a history that retired keys have signed.
    if (shards().stream()
        .allMatch(shard -> height(shard) >= pinnedHeader(shard).map(Header::height).orElse(1L))) {
      copy.publish(
          ranges,
          Collections.min(chains.values().stream().map(LearnedChain::completeThrough).toList()));
    }
  }

  private Optional<Header> pinnedHeader(ShardId shard) {
    return pinned.map(heads -> heads.of(shard).header());
  }

  private LearnedChain chain(ShardId shard) {
    return Objects.requireNonNull(chains.get(shard));
  }
}
