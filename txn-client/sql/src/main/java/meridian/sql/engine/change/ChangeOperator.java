package meridian.sql.engine.change;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.exec.Compiler;
import meridian.sql.engine.exec.DeferredError;
import meridian.sql.engine.exec.Operator;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.RowWriter;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.table.StoredRow;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// A compiled [Change].
final class ChangeOperator {
  /// The keys of so many rows, or of rows of this size, are read ahead together.
  private static final int LOT_ROWS = 8 * Batches.SIZE;

  private static final long LOT_BYTES = 4 << 20;

  /// A compiled [Change.RowQuery].
  private record RowQuery(int[] slots, Operator rows) {
    static RowQuery of(Compiler compiler, Change.RowQuery query) {
      return new RowQuery(
          query.inputs().stream().mapToInt(compiler::slotOf).toArray(),
          compiler.compile(query.rows()));
    }

    /// Runs it for the first `count` values of one row, followed by those of another from `offset`.
    List<@Nullable Object[]> run(
        @Nullable Object[] first, int count, @Nullable Object[] second, int offset, Frame frame) {
      for (int i = 0; i < slots.length; i++) {
        frame.slots()[slots[i]] = i < count ? first[i] : second[offset + i - count];
      }
      return rows.open(frame).next(1);
    }
  }

  private final Change change;
  private final KeyValueTable table;
  private final boolean isPaced;
  private final boolean isKeyed;
  private final Operator source;
  private final Optional<Change.Upsert> upsert;
  private final Optional<RowQuery> upsertValues;
  private final Optional<RowQuery> returning;

  /// The actions whose statement triggers it fires, in the order of their BEFORE triggers.
  private final Map<Event, List<Integer>> events = new LinkedHashMap<>();

  /// @param isPaced whether it takes one row at a time, because a function could notice any other
  ///   order
  ChangeOperator(Compiler compiler, Change change, boolean isPaced) {
    this.change = change;
    this.table = (KeyValueTable) change.table();
    this.isPaced = isPaced;
    this.isKeyed = KeyedWrite.is(change);
    this.source = compiler.compile(change.source());
    this.upsert = change.conflict().flatMap(Change.Conflict::update);
    this.upsertValues = upsert.map(one -> RowQuery.of(compiler, one.values()));
    this.returning = change.returning().map(one -> RowQuery.of(compiler, one.values()));
    List<Change.Action> all =
        Relation.concat(change.actions(), upsert.map(Change.Upsert::action).stream().toList());
    for (Event event : List.of(Event.INSERT, Event.UPDATE, Event.DELETE)) {
      all.stream()
          .filter(action -> action.event() == event)
          .forEach(action -> events.merge(event, action.positions(), Relation::concat));
    }
  }

  Batches source(Frame frame) {
    return source.open(frame);
  }

  /// Reads what the constraints will need when several runs take some rows of the source.
  void readAhead(List<@Nullable Object[]> rows, StorageContext context, Memory memory) {
    var changes =
        new TableChanges(table, context.storage(), context, new AfterEvents(context, memory));
    List<Step> steps = steps(rows);
    readAhead(steps, changes);
    changes.readChildren(
        steps.stream()
            .filter(step -> step.action().event() == Event.DELETE)
            .flatMap(step -> step.proposal().old().stream())
            .toList(),
        memory);
  }

  private void readAhead(List<Step> steps, RowChanges changes) {
    changes.readAhead(
        steps.stream()
            .filter(step -> step.action().event() != Event.DELETE)
            .map(Step::proposal)
            .toList(),
        expectation());
  }

  private List<Step> steps(List<@Nullable Object[]> rows) {
    return rows.stream().filter(row -> row[Change.ACTION] != null).map(this::step).toList();
  }

  /// One run of the change, which advances a lot of rows at a time.
  final class Run {
    private final Frame frame;
    private final AfterEvents after;
    private final Consumer<@Nullable Object[]> returned;
    private final RowChanges changes;
    private final Batches rows;
    private final DeferredError error = new DeferredError(true);
    private long count;
    private long number;
    private boolean hasEnded;

    Run(Frame frame, AfterEvents after, Consumer<@Nullable Object[]> returned) {
      this(source, frame, after, returned);
    }

    /// Takes the rows of another source.
    Run(Operator input, Frame frame, AfterEvents after, Consumer<@Nullable Object[]> returned) {
      var context = (StorageContext) frame.context();
      if (context.storage().isReadOnly() && table.isTemporary()) {
        throw SqlError.unsupported(
            "changing a temporary table in a read-only transaction",
            "make the transaction READ WRITE");
      }
      if (context.storage().isReadOnly()) {
        throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
            "cannot execute %s in a read-only transaction", change.command());
      }
      this.frame = frame;
      this.after = after;
      this.returned = returned;
      this.changes = RowChanges.of(table, context.storage(), context, after);
      events.forEach(changes::begin);
      if (isKeyed && !table.isTemporary()) {
        context.storage().expectKeyedWrite();
      }
      this.rows = input.open(frame);
    }

    /// Makes all remaining changes, and returns the number of all.
    long finish() {
      while (!hasEnded) {
        advance();
      }
      return count;
    }

    boolean hasEnded() {
      return hasEnded;
    }

    void advance() {
      List<@Nullable Object[]> lot = nextLot(rows, error);
      hasEnded = lot.isEmpty();
      if (hasEnded) {
        List.copyOf(events.keySet())
            .reversed()
            .forEach(event -> changes.end(event, requireNonNull(events.get(event))));
        return;
      }
      List<Step> steps = steps(lot);
      readAhead(steps, changes);
      steps.forEach(this::take);
    }

    private void take(Step step) {
      frame.context().checkCanceled();
      Optional<Changed> row = after.forRow(++number, () -> apply(step, changes, frame));
      count += row.isPresent() ? 1 : 0;
      if (row.isPresent() && returning.isPresent()) {
        returned(row.get(), step, frame).forEach(returned);
      }
    }
  }

  private List<@Nullable Object[]> nextLot(Batches rows, DeferredError error) {
    error.check();
    if (isPaced) {
      // A function in the source must see the changes of all earlier rows, and their triggers'.
      return rows.next(1);
    }
    var lot = new ArrayList<@Nullable Object[]>();
    for (long bytes = 0; lot.size() < LOT_ROWS && bytes < LOT_BYTES; ) {
      List<@Nullable Object[]> batch;
      try {
        batch = rows.next(Batches.SIZE);
      } catch (SqlError failed) {
        return error.after(lot, failed);
      }
      if (!lot.addAll(batch)) {
        break;
      }
      bytes += batch.stream().mapToLong(Memory::sizeOf).sum();
    }
    return lot;
  }

  private RowWriter.Expectation expectation() {
    if (change.conflict().isPresent()) {
      return RowWriter.Expectation.CONFLICTS;
    }
    return change.command().equals("COPY")
        ? RowWriter.Expectation.FREE_RANGES
        : RowWriter.Expectation.FREE_KEYS;
  }

  /// What to do for one row of the source.
  private record Step(
      Change.Action action, RowWriter.Proposal proposal, @Nullable Object[] source) {}

  private Step step(@Nullable Object[] row) {
    Change.Action action = change.actions().get((Integer) requireNonNull(row[Change.ACTION]));
    Optional<StoredRow> old = Optional.ofNullable((byte[]) row[Change.VERSION]).map(table::row);
    @Nullable Object[] base =
        old.isPresent() ? old.get().values() : new Object[table.description().columns().size()];
    return new Step(action, new RowWriter.Proposal(old, assigned(base, action, row)), row);
  }

  private static @Nullable Object[] assigned(
      @Nullable Object[] base, Change.Action action, @Nullable Object[] values) {
    @Nullable Object[] row = base.clone();
    for (int i = 0; i < action.positions().size(); i++) {
      row[action.positions().get(i)] = values[action.offset() + i];
    }
    return row;
  }

  /// A row after its change, or a deleted one, with the version that it replaces.
  private record Changed(Optional<StoredRow> old, StoredRow row) {}

  private List<@Nullable Object[]> returned(Changed changed, Step step, Frame frame) {
    Change.Returning clause = change.returning().orElseThrow();
    int width = width();
    @Nullable Object[] own = changed.row().values();
    if (clause.readsVersions()) {
      own = Arrays.copyOf(own, 2 * width + 2);
      System.arraycopy(changed.old().orElse(changed.row()).values(), 0, own, width, width);
      own[2 * width] = changed.old().isPresent();
      own[2 * width + 1] = step.action().event() != Event.DELETE;
    }

    return returning
        .orElseThrow()
        .run(
            own,
            clause.readsVersions() ? own.length : width,
            step.source(),
            clause.offset(),
            frame);
  }

  /// Returns the row for RETURNING, if one was changed.
  private Optional<Changed> apply(Step step, RowChanges changes, Frame frame) {
    @Nullable Object[] values = step.proposal().values();
    if (step.action().event() == Event.INSERT) {
      return changes.prepareInsert(values).flatMap(row -> insert(row, changes, frame));
    }
    StoredRow old = step.proposal().old().orElseThrow();
    if (changes.changerOf(old) == Storage.Changer.THIS_COMMAND) {
      // A join can find a row several times. Only its first match counts.
      if (change.command().equals("MERGE")) {
        throw secondTime("MERGE");
      }
      return Optional.empty();
    }
    Optional<StoredRow> row =
        step.action().event() == Event.UPDATE
            ? changes.update(changes.unchanged(old), values, step.action().positions())
            : changes.delete(changes.unchanged(old));
    return row.map(one -> new Changed(step.proposal().old(), one));
  }

  private Optional<Changed> insert(@Nullable Object[] row, RowChanges changes, Frame frame) {
    Optional<StoredRow> existing =
        change.conflict().flatMap(conflict -> changes.conflicting(row, conflict.indexes()));
    if (existing.isEmpty()) {
      return Optional.of(new Changed(Optional.empty(), changes.insert(row)));
    }
    if (upsert.isEmpty()) {
      return Optional.empty();
    }
    StoredRow old = existing.get();
    if (changes.changerOf(old) != Storage.Changer.NOBODY) {
      throw secondTime("ON CONFLICT DO UPDATE");
    }
    changes.lock(old);
    Change.Action action = upsert.get().action();
    return upsertValues.orElseThrow().run(old.values(), width(), row, 0, frame).stream()
        .findFirst()
        // A WITH query that SET reads may have changed the row. Only the first change counts.
        .filter(_ -> changes.changerOf(old) != Storage.Changer.THIS_COMMAND)
        .flatMap(
            values ->
                changes.updateInPlace(
                    old, assigned(old.values(), action, values), action.positions()))
        .map(updated -> new Changed(existing, updated));
  }

  private int width() {
    return table.columns().size();
  }

  private static SqlError secondTime(String command) {
    return SqlState.CARDINALITY_VIOLATION.error(
        "%s command cannot affect row a second time", command);
  }
}
