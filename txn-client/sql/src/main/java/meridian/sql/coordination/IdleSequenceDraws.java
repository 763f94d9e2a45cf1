package meridian.sql.coordination;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.client.Transaction;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.Entry;

/// Draws from idle sequences within one transaction, whose commit validates their counters. That
/// saves the request which checks or replaces a block. The values are not reserved until then, so
/// neither they nor an error that they have caused may reach the application otherwise (rule L21).
public final class IdleSequenceDraws {
  private final Transaction tx;

  /// The counters that the transaction advances, by sequence.
  private final Map<Long, Long> counters = new TreeMap<>();

  private final Set<Long> sequences = new TreeSet<>();

  public IdleSequenceDraws(Transaction tx) {
    this.tx = tx;
  }

  /// Returns empty if the sequence is in frequent use, so that a block serves it better.
  public Optional<SharedSequences.Taken> take(SharedSequences shared, long sequence, long count) {
    if (!counters.containsKey(sequence)) {
      if (!shared.isIdle(sequence)) {
        return Optional.empty();
      }
      sequences.add(sequence);
      Optional<Entry> stored = tx.getEntry(SqlKeyLayout.counter(sequence));
      Optional<SharedSequences.Taken> ofBlock = shared.takeIdle(sequence, count, stored);
      if (ofBlock.isPresent()) {
        return ofBlock;
      }
      counters.put(sequence, stored.map(one -> one.value().asNumber().orElseThrow()).orElse(0L));
    }
    long end = counters.merge(sequence, count, Math::addExact);
    return Optional.of(
        new SharedSequences.Taken(end, unused -> counters.replace(sequence, end, end - unused)));
  }

  /// The sequences whose values depend on the commit.
  public Set<Long> sequences() {
    return sequences;
  }

  /// Call it after the statement's last run, since undoing a run would discard the writes.
  public void write() {
    counters.forEach((sequence, end) -> tx.put(SqlKeyLayout.counter(sequence), Value.number(end)));
  }
}
