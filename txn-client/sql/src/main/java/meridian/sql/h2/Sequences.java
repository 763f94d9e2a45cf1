package meridian.sql.h2;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Keys;
import org.h2.schema.Sequence;

/// The numbers that this connection may give out. They are taken from the store a block at a time:
/// until then H2 takes a sequence to be exhausted, and its error says that a block is wanted.
public final class Sequences {
  private static final int BLOCK_FIRST = 8;
  private static final int BLOCK_MAX = 256;

  /// A block is at most this fraction of all numbers, so that idle connections do not use them up.
  private static final int BLOCKS_MIN = 4_096;

  private final Map<Sequence, Definition.Sequence> known = new HashMap<>();

  /// How many numbers to take next time.
  private final Map<Long, Integer> blocks = new HashMap<>();

  /// What was taken and not given out when H2 was given its definitions anew, which makes it forget
  /// such things.
  private final Map<Definition.Sequence, Block> left = new HashMap<>();

  /// How many numbers were taken of sequences that nobody else knows yet. The store learns it with
  /// their definitions: what came to nothing leaves no gap.
  private final NavigableMap<Long, Long> uncommitted = new TreeMap<>();

  /// What the last statement has used.
  private Map<Definition.Sequence, Block> drawn = Map.of();

  /// Values of sequences that are reserved for this connection.
  public static final class Numbers {
    private final Map<Definition.Sequence, Block> blocks;

    private Numbers(Map<Definition.Sequence, Block> blocks) {
      this.blocks = Map.copyOf(blocks);
    }
  }

  /// Numbers to give out.
  private record Block(long first, long last) {}

  /// H2 is about to forget all of them.
  void clear() {
    left.putAll(remaining());
    known.clear();
  }

  private Map<Definition.Sequence, Block> remaining() {
    var remaining = new HashMap<Definition.Sequence, Block>();
    known.forEach(
        (sequence, definition) -> {
          if (sequence.isValid() && sequence.getCycle() != Sequence.Cycle.EXHAUSTED) {
            remaining.put(definition, new Block(sequence.getBaseValue(), last(sequence)));
          }
        });
    return remaining;
  }

  private static long last(Sequence sequence) {
    return sequence.getIncrement() > 0 ? sequence.getMaxValue() : sequence.getMinValue();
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
    // The cache size that H2 has computed for a descending sequence may have overflowed.
    sequence.modify(null, null, null, null, null, Sequence.Cycle.EXHAUSTED, 1L);
  }

  private static void give(Sequence sequence, Block block) {
    long step = sequence.getIncrement();
    // H2 wants room for a step between its bounds: the number before the first is never given out.
    long before = block.first() - step;
    if (before < block.first() != step > 0) {
      before = block.first(); // at the end of BIGINT's range
    }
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

  /// Makes the sequence of a column an ordinary one.
  void detach(Sequence sequence) {
    sequence.setBelongsToTable(false);
    known.computeIfPresent(
        sequence,
        (same, old) ->
            new Definition.Sequence(
                old.number(), old.name(), old.first(), old.step(), old.least(), old.most(), false));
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

  /// Returns the values that the last statement has used, and forgets them.
  public Numbers takeDrawn() {
    var numbers = new Numbers(drawn);
    drawn = Map.of();
    return numbers;
  }

  /// Replaces the values that the next statements get, and returns those that they would have got.
  public Numbers exchange(Numbers next) {
    left.putAll(remaining());
    var unused = new Numbers(left);
    left.clear();
    left.putAll(next.blocks);
    Map.copyOf(known).forEach(this::add);
    return unused;
  }

  /// Starts to keep account of the numbers that a statement uses.
  public Draw draw() {
    return new Draw();
  }

  /// The numbers of one statement, which may run several times. Every run gets the same numbers. If
  /// they do not suffice, a trial run with borrowed numbers counts how many it needs; its result is
  /// discarded, and the store then reserves that many.
  public final class Draw {
    /// What each run starts with.
    private final Map<Definition.Sequence, Block> start = remaining();

    private final Map<Definition.Sequence, Block> borrowed = new HashMap<>();
    private final Map<Definition.Sequence, Long> reserved = new HashMap<>();

    /// Those of which the store has no more numbers.
    private final Set<Definition.Sequence> ended = new HashSet<>();

    /// Lends numbers to the sequence that an error reports as exhausted.
    ///
    /// @return whether the statement should run again with them
    public boolean borrow(String error) {
      for (var entry : known.entrySet()) {
        Sequence sequence = entry.getKey();
        Definition.Sequence is = entry.getValue();
        if (sequence.isValid()
            && sequence.getCycle() == Sequence.Cycle.EXHAUSTED
            && error.contains(Ddl.quoted(is.name()))
            && !borrowed.containsKey(is)
            && !ended.contains(is)) {
          // The numbers that come next are the least likely to collide with rows that are known.
          long bound = is.step() > 0 ? is.most() : is.least();
          boolean hasNext = Math.abs((double) bound - last(sequence)) >= Math.abs(is.step());
          long next = hasNext ? last(sequence) + is.step() : is.first();
          borrowed.put(is, new Block(start.getOrDefault(is, new Block(next, next)).first(), bound));
          return true;
        }
      }
      return false;
    }

    public boolean isTrial() {
      return !borrowed.isEmpty();
    }

    /// Reserves as many numbers as the trial run has used.
    ///
    /// @param store adds to a counter, and returns the sum
    public void reserve(ToLongBiFunction<Key, Long> store) {
      Map<Definition.Sequence, Block> after = remaining();
      for (var entry : Map.copyOf(borrowed).entrySet()) {
        Definition.Sequence is = entry.getKey();
        Block lent = entry.getValue();
        long next = after.getOrDefault(is, new Block(lent.last(), lent.last())).first();
        int usual = blocks.getOrDefault(is.number(), BLOCK_FIRST);
        // A trial that fails early counts too few, hence the doubling.
        long count =
            Math.max(
                Math.max((next - lent.first()) / is.step(), usual),
                2 * reserved.getOrDefault(is, 0L));
        reserved.put(is, count);
        double all = ((double) is.most() - is.least()) / Math.abs(is.step());
        blocks.put(
            is.number(), (int) Math.clamp(all / BLOCKS_MIN, 1, Math.min(2 * usual, BLOCK_MAX)));
        Long end = uncommitted.computeIfPresent(is.number(), (number, taken) -> taken + count);
        block(is, count, end != null ? end : store.applyAsLong(Keys.counter(is.number()), count))
            .ifPresentOrElse(block -> append(is, block), () -> ended.add(is));
      }
      rewind(false);
    }

    private void append(Definition.Sequence is, Block block) {
      start.merge(
          is,
          block,
          (old, any) ->
              old.last() + is.step() == block.first()
                  ? new Block(old.first(), block.last())
                  : block);
    }

    /// Gives the next run the numbers that the first one had.
    public void rewind() {
      rewind(true);
    }

    private void rewind(boolean keepsBorrowed) {
      Set<Definition.Sequence> returned = keepsBorrowed ? Set.of() : Set.copyOf(borrowed.keySet());
      borrowed.keySet().removeAll(returned);
      left.keySet().removeAll(returned);
      known.forEach(
          (sequence, is) -> {
            Block block = borrowed.getOrDefault(is, start.get(is));
            if (block != null) {
              give(sequence, block);
            } else if (returned.contains(is)) {
              exhaust(sequence);
            }
          });
    }

    /// Ends the statement. Borrowed numbers never outlive it.
    public void end() {
      if (isTrial()) {
        rewind(false);
      }
      drawn = start.isEmpty() ? Map.of() : used();
    }

    private Map<Definition.Sequence, Block> used() {
      var used = new HashMap<Definition.Sequence, Block>();
      Map<Definition.Sequence, Block> unused = remaining();
      unused.putAll(left);
      start.forEach(
          (is, block) -> {
            Block rest = unused.get(is);
            if (rest == null) {
              used.put(is, block);
            } else if (rest.first() != block.first()) {
              used.put(is, new Block(block.first(), rest.first() - is.step()));
            }
          });
      return used;
    }
  }

  /// The numbers within a sequence's bounds, of so many that end at a count.
  private static Optional<Block> block(Definition.Sequence is, long count, long end) {
    BigInteger step = BigInteger.valueOf(is.step());
    BigInteger first =
        BigInteger.valueOf(end - count).multiply(step).add(BigInteger.valueOf(is.first()));
    BigInteger last = first.add(step.multiply(BigInteger.valueOf(count - 1)));
    BigInteger least = BigInteger.valueOf(is.least());
    BigInteger most = BigInteger.valueOf(is.most());
    return first.compareTo(least) < 0 || first.compareTo(most) > 0
        ? Optional.empty()
        : Optional.of(new Block(first.longValue(), last.min(most).max(least).longValue()));
  }
}
