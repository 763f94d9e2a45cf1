package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Trigger;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Changes the rows of a table for one command, each with its index entries, in all copies.
///
/// Each call checks uniqueness at once, as PostgreSQL does. The reads for that cost no round trip
/// if [#readAhead] has been given the rows.
public final class RowWriter {
  private static final int ROW_NUMBER_RANDOM_BITS = 21;
  private static final AtomicLong LAST_ROW_NUMBER = new AtomicLong();

  /// A row's entry in an index.
  private record IndexEntry(Key key, boolean isUnique) {}

  private final KeyValueTable table;
  private final RowRules rules;
  private final Storage storage;
  private final Storage latest;
  private final Frame frame;

  /// The keys that were read ahead, and had no value then.
  private final Set<Key> free = new HashSet<>();

  /// The number of the statement's writes at that time.
  private long freeAsOf;

  /// How many row numbers were read ahead at that time.
  private int numbersAhead;

  public RowWriter(KeyValueTable table, Storage storage, Context context) {
    storage.use(table);
    this.table = table;
    this.rules = table.rules();
    this.storage = storage;
    this.latest = storage.latest(Storage.Purpose.AHEAD);
    this.frame = rules.newFrame(context);
  }

  public KeyValueTable table() {
    return table;
  }

  public @Nullable Object defaultOf(int position) {
    return rules.defaultOf(position, frame);
  }

  /// Evaluates the WHEN of a trigger.
  public boolean isEnabled(Trigger trigger, Supplier<@Nullable Object[]> oldAndNew) {
    return rules.isEnabled(trigger, oldAndNew, frame);
  }

  /// Returns a row with its generated columns, if it passes NOT NULL and CHECK constraints.
  public @Nullable Object[] complete(@Nullable Object[] values) {
    @Nullable Object[] row = values.clone();
    rules.generate(row, frame);
    rules.check(row, frame);
    return row;
  }

  /// Like [#complete], for a row that was stored before a schema change.
  @Nullable Object[] completeStored(@Nullable Object[] values) {
    @Nullable Object[] row = values.clone();
    rules.generate(row, frame);
    rules.checkStored(row, frame);
    return row;
  }

  public Storage.Changer changerOf(StoredRow row) {
    return storage.changerOf(table.rowKey(row.suffix()));
  }

  /// Makes the statement lock a row even if it does not change it.
  public void lock(StoredRow row) {
    if (!table.isTemporary()) {
      storage.forLocks(run -> run.changedRows.add(table.rowKey(row.suffix())));
    }
  }

  /// A row that will probably be written, in place of `old` if that is present.
  public record Proposal(Optional<StoredRow> old, @Nullable Object[] values) {}

  /// What the unique keys of a batch of rows will probably meet.
  public enum Expectation {
    /// They are free.
    FREE_KEYS,
    /// They are free, and so are the keys between them, as in a load.
    FREE_RANGES,
    /// Some are taken, and the rows that have them will be needed.
    CONFLICTS
  }

  /// Reads the unique keys of rows in one round of requests.
  ///
  /// @param checks the foreign keys of these rows, whose parents are read in the same round
  public void readAhead(
      List<Proposal> proposals, Expectation expectation, List<ForeignKey.Doubt> checks) {
    free.clear();
    freeAsOf = storage.writeCount();
    numbersAhead = 0;
    if (table.isTemporary()) {
      return;
    }
    var keys = new TreeSet<Key>();
    for (Proposal proposal : proposals) {
      try {
        keys.addAll(newUniqueKeys(proposal));
      } catch (SqlError invalid) {
        // The row fails when its turn comes, unless a trigger changes it.
      }
    }
    storage.forLocks(run -> run.uniqueKeys.addAll(keys));
    List<KeySpans.Span> spans = KeySpans.of(List.copyOf(keys), expectation);
    List<Storage.Page> pages =
        latest.read(
            Relation.concat(
                spans.stream().map(KeySpans.Span::wanted).toList(),
                ForeignKey.probes(checks, storage, frame.context())));
    var doubtful = new ArrayList<Key>();
    for (int i = 0; i < spans.size(); i++) {
      Storage.Page page = pages.get(i);
      (page.entries().isEmpty() && page.left().isEmpty() ? free : doubtful)
          .addAll(spans.get(i).keys());
    }
    List<Optional<Value>> found = latest.getAll(doubtful);
    if (expectation == Expectation.CONFLICTS) {
      new TableReader(table, latest, true)
          .rows(
              IntStream.range(0, doubtful.size())
                  .filter(i -> SqlKeyLayout.indexOf(doubtful.get(i)) != IndexDefinition.ROWS)
                  .mapToObj(found::get)
                  .flatMap(Optional::stream)
                  .toList());
    }
  }

  private List<Key> newUniqueKeys(Proposal proposal) {
    @Nullable Object[] row = proposal.values().clone();
    rules.generate(row, frame);
    Optional<StoredRow> old = proposal.old();
    Value suffix =
        suffix(
            old,
            row,
            () -> encoded(storage.draws().peek(table.number(), numbersAhead++, this::newNumber)));
    var keys = new ArrayList<Key>();
    if (old.filter(one -> one.suffix().equals(suffix)).isEmpty()) {
      keys.add(rowKey(suffix));
    }
    for (StoredIndex index : table.secondary) {
      if (index.isUnique()) {
        entry(index, row, suffix)
            .filter(IndexEntry::isUnique)
            .filter(entry -> !old.flatMap(one -> entry(index, one)).equals(Optional.of(entry)))
            .ifPresent(entry -> keys.add(entry.key()));
      }
    }
    keys.removeIf(key -> key.size() > Limits.KEY_BYTES_MAX);
    return keys;
  }

  /// Returns the row that has the same key as a new one in one of some unique indexes.
  public Optional<StoredRow> conflicting(@Nullable Object[] row, List<Integer> indexNumbers) {
    // A numbered row has no key yet, and needs none: it is in no tablespace of its own.
    Value suffix = suffix(Optional.empty(), row, () -> Value.EMPTY);
    var reader = new TableReader(table, latest, true);
    for (StoredIndex index : Relation.concat(List.of(table.rows), table.secondary)) {
      if (indexNumbers.contains(index.number())) {
        Optional<Value> holder =
            index.isRows()
                ? Optional.of(suffix)
                : entry(index, row, suffix)
                    .filter(IndexEntry::isUnique)
                    .flatMap(one -> get(one.key()));
        Optional<Value> bytes = holder.flatMap(one -> reader.rows(List.of(one)).getFirst());
        if (bytes.isPresent()) {
          storage.footprint().hasPlainReads = true;
          return Optional.of(table.format.decode(holder.orElseThrow(), bytes.get()));
        }
      }
    }
    return Optional.empty();
  }

  /// Stores a row that is [complete][#complete].
  public StoredRow insert(@Nullable Object[] values) {
    StoredRow row =
        table.format.encode(
            suffix(Optional.empty(), values, this::freeNumber), values, storage::isUpgraded);
    add(table.rows, new IndexEntry(rowKey(row.suffix()), true), row);
    table.secondary.forEach(index -> enter(index, row));
    return row;
  }

  /// Replaces the present version of a row by one that is [complete][#complete].
  public StoredRow update(StoredRow old, @Nullable Object[] values) {
    lock(old);
    StoredRow row =
        table.format.encode(
            suffix(Optional.of(old), values, this::freeNumber), values, storage::isUpgraded);
    boolean isMoved = !row.suffix().equals(old.suffix());
    write(rowKey(old.suffix()), old.bytes(), isMoved ? null : row.bytes());
    if (isMoved) {
      add(table.rows, new IndexEntry(rowKey(row.suffix()), true), row);
    }
    for (StoredIndex index : table.secondary) {
      if (index.isInverted()) {
        replaceTerms(index, Optional.of(old), Optional.of(row));
      } else if (isMoved || !entry(index, old).equals(entry(index, row))) {
        remove(index, old);
        enter(index, row);
      }
    }
    return row;
  }

  public void delete(StoredRow row) {
    lock(row);
    write(rowKey(row.suffix()), row.bytes(), null);
    table.secondary.forEach(index -> remove(index, row));
  }

  /// Gives a stored row its entry in an index that is being filled, unless it has it already.
  void fill(StoredIndex index, List<StoredRow> rows) {
    Storage contents = storage.latest(Storage.Purpose.CONTENTS);
    contents.getAll(
        rows.stream()
            .flatMap(row -> entry(index, row).filter(IndexEntry::isUnique).stream())
            .map(IndexEntry::key)
            .toList());
    for (StoredRow row : rows) {
      if (entry(index, row)
          .filter(entry -> !entry.isUnique() || !get(entry.key()).equals(Optional.of(row.suffix())))
          .isPresent()) {
        enter(index, row);
      }
    }
  }

  private void enter(StoredIndex index, StoredRow row) {
    if (index.isInverted()) {
      replaceTerms(index, Optional.empty(), Optional.of(row));
    } else {
      entry(index, row).ifPresent(entry -> add(index, entry, row));
    }
  }

  /// Writes only the entries in which two versions of a row differ.
  private void replaceTerms(StoredIndex index, Optional<StoredRow> old, Optional<StoredRow> row) {
    var gin = new GinIndex(table, index, frame);
    SortedSet<Key> before = old.map(gin::entries).orElseGet(TreeSet::new);
    for (Key key : row.map(gin::entries).orElseGet(TreeSet::new)) {
      if (!before.remove(key)) {
        write(key, null, row.orElseThrow().suffix());
      }
    }

    before.forEach(key -> write(key, old.orElseThrow().suffix(), null));
  }

  private void add(StoredIndex index, IndexEntry entry, StoredRow row) {
    if (entry.isUnique()) {
      if (!table.isTemporary()) {
        storage.forLocks(run -> run.uniqueKeys.add(entry.key()));
      }
      if (get(entry.key()).isPresent()) {
        RowRules.Keys keys = rules.keys(index);
        throw new Violations(table.description(), frame.context())
            .duplicate(
                index.definition(),
                keys.fields(),
                Evaluator.all(keys.values(), row.values(), frame));
      }
    }
    write(entry.key(), null, index.isRows() ? row.bytes() : row.suffix());
  }

  /// Until a unique index is filled, duplicates may exist, and the entry may belong to another row.
  /// That read is validated at every level, since the backfill may write it before the commit.
  private void remove(StoredIndex index, StoredRow row) {
    if (index.isInverted()) {
      replaceTerms(index, Optional.of(row), Optional.empty());
      return;
    }

    entry(index, row)
        .filter(
            entry ->
                index.definition().isFilled()
                    || !entry.isUnique()
                    || storage
                        .latest(Storage.Purpose.CONTENTS)
                        .getAll(List.of(entry.key()))
                        .contains(Optional.of(row.suffix())))
        .ifPresent(entry -> write(entry.key(), row.suffix(), null));
  }

  private Optional<IndexEntry> entry(StoredIndex index, StoredRow row) {
    return entry(index, row.values(), row.suffix());
  }

  private Optional<IndexEntry> entry(StoredIndex index, @Nullable Object[] row, Value suffix) {
    RowRules.Keys keys = rules.keys(index);
    if (keys.condition().isPresent() && !keys.condition().get().holds(row, frame)) {
      return Optional.empty();
    }
    @Nullable Object[] values = Evaluator.all(keys.values(), row, frame);
    boolean isUnique = index.isUniqueFor(values);
    TupleWriter out =
        StoredIndex.append(
            new TupleWriter().raw(index.prefix().unsafeBytes()), keys.fields(), values);
    Key key = Key.wrap((isUnique ? out : out.raw(suffix.unsafeBytes())).toBytes());
    return Optional.of(new IndexEntry(table.locate(index, key, suffix), isUnique));
  }

  private Value suffix(Optional<StoredRow> old, @Nullable Object[] row, Supplier<Value> number) {
    if (table.format.isNumbered()) {
      return old.map(StoredRow::suffix).orElseGet(number);
    }
    RowRules.Keys keys = rules.keys(table.rows);
    @Nullable Object[] values = Evaluator.all(keys.values(), row, frame);
    if (values[0] == null && table.homes.isPresent()) {
      rules.check(row, frame);
    }
    return Value.wrap(StoredIndex.append(new TupleWriter(), keys.fields(), values).toBytes());
  }

  private Key rowKey(Value suffix) {
    Key key = table.rowKey(suffix);
    table.homes.ifPresent(_ -> storage.useValuesOf(SqlKeyLayout.tablespaceOf(key)));
    return key;
  }

  private Value freeNumber() {
    while (true) {
      Value number = encoded(storage.draws().take(table.number(), this::newNumber));
      if (get(rowKey(number)).isEmpty()) {
        return number;
      }
    }
  }

  /// Row numbers ascend within a process, and those of two processes collide only very rarely.
  private Draws.Draw newNumber() {
    Context context = frame.context();
    long millis = context.statementTime().toEpochMilli() << ROW_NUMBER_RANDOM_BITS;
    long number =
        LAST_ROW_NUMBER.updateAndGet(
            last ->
                last >= millis
                    ? last + 1
                    : millis | context.secureRandom().nextInt(1 << ROW_NUMBER_RANDOM_BITS));
    return Draws.Draw.of(number);
  }

  private static Value encoded(long number) {
    return Value.wrap(new TupleWriter().integer(number).toBytes());
  }

  private Optional<Value> get(Key key) {
    return free.contains(key) && !storage.hasWritten(key, freeAsOf)
        ? Optional.empty()
        : latest.getAll(List.of(key)).getFirst();
  }

  private void write(Key key, @Nullable Value before, @Nullable Value after) {
    if (table.isTemporary()) {
      storage.writeTemporary(key, Optional.ofNullable(before), Optional.ofNullable(after));
      return;
    }
    storage.write(key, Optional.ofNullable(before), Optional.ofNullable(after));
    for (long mirror : table.mirrors) {
      storage.write(
          SqlKeyLayout.in(mirror, key), Optional.ofNullable(before), Optional.ofNullable(after));
    }
  }
}
