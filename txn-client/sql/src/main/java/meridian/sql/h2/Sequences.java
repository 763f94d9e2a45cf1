package meridian.sql.h2;

import java.math.BigInteger;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import meridian.client.Database;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.coordination.IdleSequenceDraws;
import meridian.sql.coordination.SharedSequences;
import meridian.sql.syntax.Token;
import org.h2.result.Row;
import org.h2.schema.Sequence;
import org.h2.table.Column;

/// Allocates a connection's sequence values, which it reserves from the store in blocks. H2's
/// sequence object is limited to the current block. When no reserved value is left, H2 reports the
/// sequence as exhausted, and that error triggers the next reservation.
public final class Sequences {
  private static final int BLOCK_FIRST = 8;
  private static final int BLOCK_MAX = 256;

  /// Limits the usual block size to `1/BLOCKS_MIN` of a sequence's range, so that the unused blocks
  /// of idle connections do not exhaust a small sequence.
  private static final int BLOCKS_MIN = 4_096;

  private final Map<Sequence, Definition.Sequence> known = new HashMap<>();

  /// The size of the next block, by sequence number.
  private final Map<Long, Integer> blocks = new HashMap<>();

  /// The reserved but unused values, saved while the catalog is reinstalled, which resets H2's
  /// sequences.
  private final Map<Definition.Sequence, Block> left = new HashMap<>();

  /// The number of values reserved from each sequence that the open transaction created or
  /// restarted. These counters commit with the definitions, so a rollback leaves no gap.
  private final NavigableMap<Long, Long> uncommitted = new TreeMap<>();

  /// Undoes each restart of the open transaction, oldest first.
  private final List<Runnable> restartUndos = new ArrayList<>();

  /// The values that the last statement used.
  private Map<Definition.Sequence, Block> drawn = Map.of();

  /// How often the reserved values were discarded.
  private int discards;

  /// The source of values in place of this connection's own blocks, if any.
  private Optional<SharedSequences> shared = Optional.empty();

  private Optional<IdleSequenceDraws> idleDraws = Optional.empty();
  private Optional<StatementAllocation> drawing = Optional.empty();

  /// Values of sequences that are reserved for this connection.
  public static final class ReservedValues {
    private final Map<Definition.Sequence, Block> blocks;

    private ReservedValues(Map<Definition.Sequence, Block> blocks) {
      this.blocks = Map.copyOf(blocks);
    }
  }

  /// An inclusive range of sequence values.
  private record Block(long first, long last) {}

  /// Saves the unused values before H2 drops its sequences.
  void clear() {
    left.putAll(remaining());
    known.clear();
  }

  /// Forgets the saved values, since a recovery may have lost their reservation.
  void discardReserved() {
    left.clear();
    shared.ifPresent(SharedSequences::discardAll);
    discards++;
  }

  /// Takes each statement's values from a source that other connections use too.
  public void share(SharedSequences source) {
    shared = Optional.of(source);
  }

  public boolean isShared() {
    return shared.isPresent();
  }

  public void setIdleDraws(Optional<IdleSequenceDraws> draws) {
    idleDraws = draws;
  }

  /// Discards the shared values of a sequence whose stored counter was set.
  public void discardShared(Definition.Sequence definition) {
    shared.ifPresent(source -> source.discard(definition.number()));
  }

  /// Supplies the first value of each identity column that a new row leaves out. This spares the
  /// INSERT of one row a trial run.
  void supply(Column[] columns, Row row) {
    if (shared.isPresent() && drawing.isPresent()) {
      for (Column column : columns) {
        if (column.getSequence() != null && row.getValue(column.getColumnId()) == null) {
          drawing.get().supply(column.getSequence());
        }
      }
    }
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

  /// Registers a sequence, and restores its unused values, if any.
  void add(Sequence sequence, Definition.Sequence definition) {
    known.put(sequence, definition);
    Optional.ofNullable(left.remove(definition))
        .ifPresentOrElse(block -> give(sequence, block), () -> exhaust(sequence));
  }

  /// Registers a sequence that a statement has just created.
  void addNew(Sequence sequence, Definition.Sequence definition) {
    markUncommitted(definition);
    add(sequence, definition);
  }

  void markUncommitted(Definition.Sequence definition) {
    left.remove(definition);
    uncommitted.put(definition.number(), 0L);
  }

  private static void exhaust(Sequence sequence) {
    // Also reset the cache size to 1: the size that H2 computed for a descending sequence may have
    // overflowed.
    sequence.modify(null, null, null, null, null, Sequence.Cycle.EXHAUSTED, 1L);
  }

  private static void give(Sequence sequence, Block block) {
    long step = sequence.getIncrement();
    // H2 requires a sequence's bounds to be at least one step apart, but a block may hold a single
    // value. So extend the bounds to one step before the block; that extra value is never returned.
    long before = block.first() - step;
    if (before < block.first() != step > 0) {
      before = block.first(); // the subtraction overflowed BIGINT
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

  /// Discards a sequence's reserved values, so that it can restart after its first `taken` values.
  ///
  /// @return true if the sequence is uncommitted; otherwise the caller must update the stored
  ///   counter
  public boolean restart(Definition.Sequence definition, long taken) {
    discardOwn(definition.number());
    return uncommitted.replace(definition.number(), taken) != null;
  }

  /// Restarts a sequence for the open transaction. Others use the stored counter until it commits.
  public void restartInTransaction(Definition.Sequence definition, long taken) {
    long number = definition.number();
    discardOwn(number);
    Long before = uncommitted.put(number, taken);
    restartUndos.add(
        () -> {
          discardOwn(number);
          uncommitted.compute(number, (same, restarted) -> before);
        });
  }

  /// Returns an action that undoes the transaction's later restarts.
  public Runnable savepoint() {
    int kept = restartUndos.size();
    return () -> {
      while (restartUndos.size() > kept) {
        restartUndos.removeLast().run();
      }
    };
  }

  private void discardOwn(long number) {
    left.keySet().removeIf(one -> one.number() == number);
    known.forEach(
        (sequence, one) -> {
          if (one.number() == number) {
            exhaust(sequence);
          }
        });
  }

  void forEach(BiConsumer<Sequence, Definition.Sequence> action) {
    known.forEach(action);
  }

  /// Turns an identity column's sequence into a standalone sequence.
  void detach(Sequence sequence) {
    sequence.setBelongsToTable(false);
    known.computeIfPresent(sequence, (same, old) -> old.ofColumn(false));
  }

  Optional<Definition.Sequence> definition(Sequence sequence) {
    return Optional.ofNullable(known.get(sequence));
  }

  // --- uncommitted sequences ---

  /// Returns the number of values taken from a sequence, if its counter is uncommitted.
  public Optional<Long> uncommittedCount(Definition.Sequence sequence) {
    return Optional.ofNullable(uncommitted.get(sequence.number()));
  }

  /// Writes the counters of the sequences that a transaction has created or restarted.
  ///
  /// @param catalog the catalog that the transaction commits
  public void write(Transaction tx, Catalog catalog) {
    uncommitted.forEach(
        (number, taken) -> {
          Key counter = SqlKeyLayout.counter(number);
          if (taken == 0) {
            tx.delete(counter); // a rolled-back sequence may have left a counter
          } else if (catalog.definitions().containsKey(number)) {
            tx.put(counter, Value.number(taken));
          }
        });
  }

  /// Stops tracking the sequences that a transaction created or restarted, once it has ended.
  ///
  /// @param isCommitted whether it committed; if not, the values reserved from these sequences are
  ///   discarded, since other sessions may reuse the sequences' catalog numbers
  public void settle(boolean isCommitted) {
    if (isCommitted) {
      shared.ifPresent(source -> uncommitted.keySet().forEach(source::discard));
    } else {
      left.keySet().removeIf(definition -> uncommitted.containsKey(definition.number()));
      known.values().removeIf(definition -> uncommitted.containsKey(definition.number()));
    }
    uncommitted.clear();
    restartUndos.clear();
  }

  // --- allocating values ---

  /// Returns the values that the last statement has used, and forgets them.
  public ReservedValues takeDrawn() {
    var numbers = new ReservedValues(drawn);
    drawn = Map.of();
    return numbers;
  }

  /// Replaces the reserved values that later statements use, and returns the previous ones.
  public ReservedValues exchange(ReservedValues next) {
    left.putAll(remaining());
    var unused = new ReservedValues(left);
    left.clear();
    left.putAll(next.blocks);
    // Dropped sequences stay listed until the next reload, and H2 makes them all equal.
    known.entrySet().stream()
        .filter(one -> one.getKey().isValid())
        .toList()
        .forEach(one -> add(one.getKey(), one.getValue()));
    return unused;
  }

  /// Starts tracking the sequence values that a statement uses.
  public StatementAllocation draw() {
    drawing = Optional.of(new StatementAllocation());
    return drawing.get();
  }

  /// The sequence values of one statement, which may run several times. Every run gets the same
  /// values. If they do not suffice, a trial run with borrowed (unreserved) values counts how many
  /// are needed. Its result is discarded, and that many values are then reserved in the store.
  public final class StatementAllocation {
    /// The reserved values at the start of each run.
    private final Map<Definition.Sequence, Block> start = remaining();

    private int discardsSeen = discards;

    private final Map<Definition.Sequence, Block> borrowed = new HashMap<>();
    private final Map<Definition.Sequence, Long> reserved = new HashMap<>();

    /// The sequences that are exhausted in the store.
    private final Set<Definition.Sequence> ended = new HashSet<>();

    /// The origin of each block of `start` whose unused values go back after the statement.
    private final Map<Definition.Sequence, SharedSequences.Taken> taken = new HashMap<>();

    private void supply(Sequence sequence) {
      Definition.Sequence is = known.get(sequence);
      if (is != null
          && !uncommitted.containsKey(is.number())
          && !start.containsKey(is)
          && !borrowed.containsKey(is)) {
        shared.orElseThrow().takeReserved(is.number(), 1).ifPresent(one -> accept(is, 1, one));
        Optional.ofNullable(start.get(is)).ifPresent(block -> give(sequence, block));
      }
    }

    private void accept(Definition.Sequence is, long count, SharedSequences.Taken values) {
      block(is, count, values.end())
          .ifPresentOrElse(
              block -> {
                start.put(is, block);
                taken.put(is, values);
              },
              () -> ended.add(is));
    }

    /// Returns all values of the statement's block from `first` on.
    private void giveBack(Definition.Sequence is, long first) {
      long before = is.positionOf(first).longValue();
      Optional.ofNullable(taken.remove(is))
          .ifPresent(values -> values.returner().accept(values.end() - before));
    }

    private void takeShared(Database kv, Definition.Sequence is, long count, long blockMax)
        throws SQLException {
      Optional.ofNullable(start.remove(is)).ifPresent(tooFew -> giveBack(is, tooFew.first()));
      Long end = uncommitted.computeIfPresent(is.number(), (number, used) -> used + count);
      Optional<SharedSequences.Taken> own =
          end == null
              ? idleDraws.flatMap(draws -> draws.take(shared.orElseThrow(), is.number(), count))
              : Optional.of(
                  new SharedSequences.Taken(
                      end, unused -> uncommitted.replace(is.number(), end, end - unused)));
      accept(
          is,
          count,
          own.isPresent()
              ? own.get()
              : shared.orElseThrow().take(kv, is.number(), count, blockMax));
    }

    /// Supplies unreserved values, for a trial run, to the sequence that an error reports as
    /// exhausted.
    ///
    /// @return whether the statement should run again with them
    public boolean borrow(String error) {
      for (var entry : known.entrySet()) {
        Sequence sequence = entry.getKey();
        Definition.Sequence is = entry.getValue();
        if (sequence.isValid()
            && sequence.getCycle() == Sequence.Cycle.EXHAUSTED
            && error.contains(Token.quoted(is.name()))
            && !borrowed.containsKey(is)
            && !ended.contains(is)) {
          // Borrow the values that follow the last one used: they are the least likely to collide
          // with known rows.
          long bound = is.last();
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

    /// Reserves at least as many sequence values as the trial run has used.
    public void reserve(Database kv) throws SQLException {
      Map<Definition.Sequence, Block> after = remaining();
      for (var entry : Map.copyOf(borrowed).entrySet()) {
        Definition.Sequence is = entry.getKey();
        Block lent = entry.getValue();
        long next = after.getOrDefault(is, new Block(lent.last(), lent.last())).first();
        int usual = shared.isPresent() ? 1 : blocks.getOrDefault(is.number(), BLOCK_FIRST);
        // Reserve at least twice as many values as last time: a trial run that fails early
        // underestimates the need.
        long count =
            Math.max(
                Math.max((next - lent.first()) / is.step(), usual),
                2 * reserved.getOrDefault(is, 0L));
        reserved.put(is, count);
        double all = ((double) is.most() - is.least()) / Math.abs(is.step());
        if (shared.isPresent()) {
          takeShared(kv, is, count, (long) Math.max(1, all / BLOCKS_MIN));
          continue;
        }
        blocks.put(
            is.number(), (int) Math.clamp(all / BLOCKS_MIN, 1, Math.min(2 * usual, BLOCK_MAX)));
        Long end = uncommitted.computeIfPresent(is.number(), (number, used) -> used + count);
        block(is, count, end != null ? end : kv.add(SqlKeyLayout.counter(is.number()), count))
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

    /// Resets the sequences, so that the statement's next run gets the same values as its first.
    public void rewind() {
      rewind(true);
    }

    private void rewind(boolean keepsBorrowed) {
      if (discardsSeen != discards) {
        discardsSeen = discards;
        start.clear();
        taken.clear();
      }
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

    /// Ends the statement, and discards any borrowed (unreserved) values.
    public void end() {
      if (isTrial()) {
        rewind(false);
      }
      drawn = start.isEmpty() ? Map.of() : used();
      drawing = Optional.empty();
      if (!taken.isEmpty()) {
        left.keySet().removeAll(taken.keySet());
        known.forEach(
            (sequence, is) -> {
              if (taken.containsKey(is)
                  && sequence.isValid()
                  && sequence.getCycle() != Sequence.Cycle.EXHAUSTED) {
                giveBack(is, sequence.getBaseValue());
                exhaust(sequence);
              }
            });
      }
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

  /// Returns the block of `count` values that ends at counter value `end`, clipped to the
  /// sequence's bounds.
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
