package meridian.sql.h2;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Keys;
import org.h2.schema.Sequence;

/// The numbers that this connection may give out. They are taken from the store a block at a time:
/// until then H2 takes a sequence to be exhausted, and its error says that a block is wanted.
public final class Sequences {
  private static final int BLOCK_FIRST = 8;
  private static final int BLOCK_GROWTH = 16;
  private static final int BLOCK_MAX = 10_000;

  private final Map<Sequence, Definition.Sequence> known = new HashMap<>();

  /// How many numbers to take next time.
  private final Map<Long, Integer> blocks = new HashMap<>();

  /// What was taken and not given out when H2 was given its definitions anew, which makes it forget
  /// such things.
  private final Map<Definition.Sequence, Block> left = new HashMap<>();

  /// How many numbers were taken of sequences that nobody else knows yet. The store learns it with
  /// their definitions: what came to nothing leaves no gap.
  private final NavigableMap<Long, Long> uncommitted = new TreeMap<>();

  /// Numbers to give out.
  private record Block(long first, long last) {}

  /// H2 is about to forget all of them.
  void clear() {
    known.forEach(
        (sequence, definition) -> {
          if (sequence.isValid() && sequence.getCycle() != Sequence.Cycle.EXHAUSTED) {
            long last = definition.step() > 0 ? sequence.getMaxValue() : sequence.getMinValue();
            left.put(definition, new Block(sequence.getBaseValue(), last));
          }
        });
    known.clear();
  }

  /// Takes note of a sequence.
  void add(Sequence sequence, Definition.Sequence definition) {
    known.put(sequence, definition);
    Optional.ofNullable(left.remove(definition))
        .ifPresentOrElse(block -> give(sequence, block), () -> exhaust(sequence));
  }

  /// Takes note of a sequence that a statement has just made.
  void addNew(Sequence sequence, Definition.Sequence definition) {
    left.remove(definition);
    uncommitted.put(definition.number(), 0L);
    add(sequence, definition);
  }

  private static void exhaust(Sequence sequence) {
    sequence.modify(null, null, null, null, null, Sequence.Cycle.EXHAUSTED, null);
  }

  private static void give(Sequence sequence, Block block) {
    long step = sequence.getIncrement();
    // H2 wants room for a step between its bounds: the number before the first is never given out.
    long before = block.first() - step;
    sequence.modify(
        block.first(),
        block.first(),
        Math.min(before, block.last()),
        Math.max(before, block.last()),
        step,
        Sequence.Cycle.NO_CYCLE,
        1L);
  }

  /// Has a sequence go on after so many numbers.
  ///
  /// @return whether that is all there is to do, since nobody else knows it yet
  public boolean restart(Definition.Sequence definition, long taken) {
    known.forEach(
        (sequence, one) -> {
          if (one.equals(definition)) {
            exhaust(sequence);
          }
        });
    return uncommitted.computeIfPresent(definition.number(), (number, old) -> taken) != null;
  }

  Optional<Definition.Sequence> definition(Sequence sequence) {
    return Optional.ofNullable(known.get(sequence));
  }

  // --- what is not committed ---

  /// Has a transaction that defines sequences say how far they have come.
  ///
  /// @param catalog the definitions that it commits
  public void write(Transaction tx, Catalog catalog) {
    uncommitted.forEach(
        (number, taken) -> {
          Key counter = Keys.counter(number);
          if (taken == 0) {
            tx.delete(counter); // earlier releases may have left one of a rolled back transaction
          } else if (catalog.definitions().containsKey(number)) {
            tx.put(counter, Value.number(taken));
          }
        });
  }

  /// That transaction is over.
  ///
  /// @param isCommitted whether what it defined is there; others may use the numbers otherwise
  public void settle(boolean isCommitted) {
    if (!isCommitted) {
      left.keySet().removeIf(definition -> uncommitted.containsKey(definition.number()));
      known.values().removeIf(definition -> uncommitted.containsKey(definition.number()));
    }
    uncommitted.clear();
  }

  // --- taking numbers ---

  /// A sequence that wants numbers.
  ///
  /// @param count how many to take; more each time
  public record Want(Definition.Sequence definition, int count) {
    /// The same for a statement that has used up so many. It runs again from its start, so it needs
    /// one block that is large enough for all its rows.
    public Want moreThan(int used) {
      return new Want(
          definition,
          Math.clamp((long) used * BLOCK_GROWTH, count, Integer.MAX_VALUE / BLOCK_GROWTH));
    }
  }

  /// Those that have none left.
  public List<Want> wanting() {
    return known.entrySet().stream()
        .filter(entry -> entry.getKey().isValid())
        .filter(entry -> entry.getKey().getCycle() == Sequence.Cycle.EXHAUSTED)
        .map(Map.Entry::getValue)
        .map(one -> new Want(one, blocks.getOrDefault(one.number(), BLOCK_FIRST)))
        .toList();
  }

  /// Takes numbers of a sequence that nobody else knows yet.
  ///
  /// @return how many were taken, with these; nothing if others know it, and the store counts
  public Optional<Long> take(Want want) {
    return Optional.ofNullable(
        uncommitted.computeIfPresent(
            want.definition().number(), (number, taken) -> taken + want.count()));
  }

  /// Gives a sequence the numbers that were taken for it.
  ///
  /// @param end how many were taken by anybody, with these
  /// @return whether there were any left within its bounds
  public boolean supply(Want want, long end) {
    Definition.Sequence is = want.definition();
    blocks.put(is.number(), Math.min(want.count() * BLOCK_GROWTH, BLOCK_MAX));
    long first;
    long last;
    try {
      first = Math.addExact(is.first(), Math.multiplyExact(end - want.count(), is.step()));
      last = Math.addExact(first, Math.multiplyExact(want.count() - 1, is.step()));
    } catch (ArithmeticException beyondAllNumbers) {
      return false;
    }
    if (first < is.least() || first > is.most()) {
      return false;
    }
    var block = new Block(first, Math.clamp(last, is.least(), is.most()));
    known.forEach(
        (sequence, one) -> {
          if (one.equals(is)) {
            give(sequence, block);
          }
        });
    return true;
  }
}
