package meridian.federation.fast;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import meridian.entry.Decision;
import meridian.federation.block.Block;
import meridian.federation.block.Header;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Receipt;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.validate.FastPathLimits;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.ShardState;

/// The entries that a replica has prepared and not applied.
final class PreparedEntries {
  /// Limits the range reads examined, since each may be compared with every key of every candidate.
  private static final int RANGES_MAX = 256;

  private final SequencedMap<Header, List<Entry>> blocks = new LinkedHashMap<>();

  /// Replaces the tracked blocks with `prepared`, and returns whether they changed.
  boolean update(List<Block> prepared) {
    // The blocks form a chain, so the last one identifies the others.
    if (blocks.size() == prepared.size()
        && (blocks.isEmpty() || blocks.lastEntry().getKey().equals(prepared.getLast().header()))) {
      return false;
    }
    blocks.keySet().retainAll(prepared.stream().map(Block::header).toList());
    prepared.forEach(block -> blocks.computeIfAbsent(block.header(), _ -> decode(block)));
    return true;
  }

  /// Returns the candidates' YES votes that would not change if a view change discarded the entries
  /// before them. A new leader can repeat only those (rule Y2).
  Map<TxnId, Decision.Commit> independentVotes(TentativeVoteStore candidates, ShardState state) {
    Map<TxnId, Decision.Commit> votes = new LinkedHashMap<>();
    Set<TxnId> dependent = new TreeSet<>();
    long ranges = 0;
    for (Entry entry : blocks.values().stream().flatMap(List::stream).toList()) {
      Optional<TxnPart> affected = affectedPart(entry, state);
      if (affected.isEmpty()) {
        continue;
      }
      TxnPart part = affected.get();
      if (entry.submission() instanceof SignedRequest signed
          && entry.verdict().orElseThrow() instanceof Decision.Commit yes
          && !dependent.contains(part.txn())
          && FastPathLimits.isRepeatable(part, yes)
          && candidates
              .get(part.txn())
              .filter(candidate -> candidate.request().bytes().equals(signed.bytes()))
              .isPresent()) {
        votes.put(part.txn(), yes);
      }
      ranges += part.reads().stream().filter(read -> !read.range().isPoint()).count();
      if (ranges > RANGES_MAX) {
        break;
      }
      dependent.addAll(candidates.conflicts(part));
    }
    return votes;
  }

  /// Returns the transaction part that an entry votes YES on or decides. For a decision, returns
  /// empty if the entry that prepared the part is not applied yet. The caller visits all unapplied
  /// entries in order, so it has already seen the part in that earlier entry.
  private static Optional<TxnPart> affectedPart(Entry entry, ShardState state) {
    if (entry.submission() instanceof Submission.Decide decide) {
      return Optional.ofNullable(state.prepared().get(decide.txn()))
          .map(prepared -> prepared.part());
    }
    return entry.submission() instanceof SignedRequest signed
            && signed.request() instanceof Request.Vote(TxnPart part)
            && entry.verdict().orElseThrow() instanceof Decision.Commit
        ? Optional.of(part)
        : Optional.empty();
  }

  private static List<Entry> decode(Block block) {
    return block.entries().stream()
        .filter(leaf -> !Receipt.isReceipt(leaf))
        .map(Entry::decode)
        .toList();
  }
}
