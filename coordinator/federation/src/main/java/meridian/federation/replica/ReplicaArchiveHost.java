package meridian.federation.replica;

import java.util.List;
import java.util.Optional;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementRecord;
import meridian.federation.archive.ArchiveBudget;
import meridian.federation.archive.ArchiveHost;
import meridian.federation.archive.ArchiveMessage;
import meridian.federation.archive.Segment;
import meridian.federation.block.Block;
import meridian.federation.block.CommitProof;
import meridian.federation.block.CommittedBlock;
import meridian.federation.block.Header;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.entry.Receipt;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.transfer.ManifestStore;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Decoder;
import meridian.model.NodeId;
import meridian.storage.records.BufferedRecords;

/// Connects an archive to a running replica.
record ReplicaArchiveHost(
    Configuration first,
    Validator validator,
    BufferedRecords records,
    ManifestStore manifests,
    ReplicaHost host,
    ArchiveBudget budget)
    implements ArchiveHost {
  private static final int DELETIONS_PER_STEP = 256;

  @Override
  public NodeId self() {
    return host.self();
  }

  @Override
  public Committee committee() {
    return validator.admission().committee();
  }

  @Override
  public Header applied() {
    return validator.applied().head().header();
  }

  @Override
  public boolean isValid(CommitProof proof) {
    Optional<Configuration> signers =
        proof.configuration() == 0
            ? Optional.of(first)
            : new ConfigurationLog(records)
                .get(proof.configuration())
                .map(ProvenConfiguration::configuration);
    // Require a proof from the block's own configuration, since a replica that is catching up knows
    // only those keys.
    return proof.configuration() == proof.header().view().configuration()
        && signers.isPresent()
        && proof.isValid(new Committee(committee().domain(), signers.get(), host.shard()));
  }

  @Override
  public Optional<CommittedBlock> committed(long height) {
    return host.committed(height);
  }

  @Override
  public Header anchorFor(long height) {
    return host.blocks()
        .heightFrom(height)
        .flatMap(host::committed)
        .map(found -> found.block().header())
        .orElseGet(this::applied);
  }

  @Override
  public void restore(Segment segment) {
    new HeaderTree(records, host.shard()).restore(segment.before(), segment.blocks());
    for (CommittedBlock committed : segment.committed()) {
      Block block = committed.block();
      if (block.height() <= applied().height()
          && !isSettled(block)
          && !host.blocks().has(block.height())) {
        host.persist(new AgreementRecord.Committed(committed));
      }
    }
  }

  @Override
  public boolean tryRelease(Segment segment) {
    if (segment.through() >= flushedHeight()
        || !segment.blocks().stream().allMatch(this::isSettled)) {
      return false;
    }
    segment.blocks().forEach(block -> host.blocks().delete(block.height()));
    new HeaderTree(records, host.shard()).prune(segment.historyBelow(segment.through() + 1));
    return true;
  }

  @Override
  public long agreedFirstHeight() {
    return validator.applied().pruning().firstHeight();
  }

  @Override
  public boolean tryDeleteBelow(long height) {
    return flushedHeight() >= height && host.blocks().deleteBelow(height, DELETIONS_PER_STEP);
  }

  @Override
  public boolean isFlushing() {
    return host.isFlushing();
  }

  /// Returns the height of the durably flushed state. Returns 0 while a flush is in progress, since
  /// the store may show the new state before it is durable.
  private long flushedHeight() {
    return host.isFlushing()
        ? 0
        : manifests.load(first).map(manifest -> manifest.validator().head().height()).orElse(0L);
  }

  private boolean isSettled(Block block) {
    return block.entries().stream()
        .filter(Receipt::isReceipt)
        .map(leaf -> Decoder.decode(leaf.unsafeBytes(), Receipt::read))
        .allMatch(receipt -> validator.settlement().covers(receipt.txn(), receipt.participants()));
  }

  @Override
  public void send(NodeId to, ArchiveMessage message) {
    host.send(to, new ReplicaMessage.Archival(host.shard(), message));
  }

  @Override
  public void sendChain(NodeId to, List<CommittedBlock> chain) {
    int count = AgreementMessage.ChainReply.BLOCKS_MAX;
    // Send the last block separately: only it can be large, and with the others it might not fit in
    // a message.
    int small = chain.size() - 1;
    for (int i = 0; i < small; i += count) {
      host.send(to, new AgreementMessage.ChainReply(chain.subList(i, Math.min(small, i + count))));
    }
    host.send(to, new AgreementMessage.ChainReply(List.of(chain.getLast())));
  }

  @Override
  public void reportWrongShare(NodeId sender) {
    host.wrongShares().merge(sender, 1L, Long::sum);
  }
}
