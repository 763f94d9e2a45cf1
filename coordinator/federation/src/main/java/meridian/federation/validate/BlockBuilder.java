package meridian.federation.validate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.block.BlockContents;
import meridian.federation.entry.Announcement;
import meridian.federation.entry.BlockProofs;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Configuration;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;

/// Builds the next block. Each entry takes effect on the validator's tip at once, so only an empty
/// builder may be abandoned.
public final class BlockBuilder {
  private static final int ENTRIES_MAX = 1_000;

  private final SpeculativeState tip;
  private final List<Value> leaves = new ArrayList<>();
  private final BlockProofs proofs;
  private int entries;
  private long bytes;

  BlockBuilder(SpeculativeState tip, Timestamp time, boolean opensView) {
    this.tip = tip;
    this.proofs = new BlockProofs(tip.configuration());
    tip.begin(time, opensView);
  }

  /// Whether a leaf follows from the entries, so that a builder adds it by itself.
  static boolean isDerived(Value leaf) {
    return Receipt.isReceipt(leaf) || Announcement.isAnnouncement(leaf);
  }

  public boolean isEmpty() {
    return entries == 0;
  }

  public boolean isFull() {
    return entries >= ENTRIES_MAX
        || bytes >= BlockContents.BYTES_TARGET
        || tip.work().isSpent()
        || tip.nextConfiguration().isPresent();
  }

  /// Adds a submission that is admitted and ready.
  public Entry add(Submission submission) {
    var entry = new Entry(submission, VerdictRules.of(submission, tip));
    add(entry, proofs.encode(entry));
    return entry;
  }

  /// Adds an admitted request to a new-view block, so that its fast vote survives the view change
  /// (rule Y4). Skips a request that cannot have had a fast vote.
  public void adopt(SignedRequest request) {
    Optional<TxnPart> part = FastPathLimits.partOf(request);
    if (part.isPresent() && VerdictRules.eligibility(request, tip) == Eligibility.READY) {
      var entry = new Entry(request, VerdictRules.of(request, tip));
      if (FastPathLimits.isRepeatable(part.get(), entry.verdict().orElseThrow())) {
        add(entry, proofs.encode(entry));
      }
    }
  }

  void add(Entry entry, Value encoded) {
    entries++;
    addLeaf(encoded);
    long before = bytes + tip.work().computedBytes();
    tip.execute(entry).map(Receipt::encode).ifPresent(this::addLeaf);
    tip.quotas()
        .charge(entry.submission(), encoded.size() + bytes + tip.work().computedBytes() - before);
    HeapCost.charge(entry, tip);
  }

  private void addLeaf(Value leaf) {
    leaves.add(leaf);
    bytes += leaf.size();
  }

  public BlockContents finish() {
    // A change of configuration must be its block's last entry.
    return finish(
        tip.nextConfiguration().isEmpty()
            ? tip.outboxes().dueAnnouncements(tip.tail())
            : List.of());
  }

  /// Ends the block with announcements that are known to be the due ones.
  BlockContents finish(List<Announcement> announcements) {
    Optional<Configuration> next = tip.nextConfiguration();
    for (Announcement announcement : announcements) {
      tip.outboxes().announced(announcement, tip.height() + 1);
      addLeaf(announcement.leaf());
    }
    return new BlockContents(tip.end(), leaves, next);
  }
}
