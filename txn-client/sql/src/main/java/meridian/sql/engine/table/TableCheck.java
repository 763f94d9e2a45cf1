package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.client.Snapshot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.txn.Entry;

/// Checks a table in one snapshot, a page at a time. Each row must satisfy its constraints and have
/// its index entries and parent rows, each index entry must point to its row, and all copies must
/// be equal.
public final class TableCheck {
  /// The maximum number of problems reported; more would add no information.
  private static final int PROBLEMS_MAX = 100;

  /// An inconsistency that the check has found.
  ///
  /// @param where the affected table, column, index or constraint
  public record Problem(String where, String what) {}

  /// A key that must exist.
  ///
  /// @param value the required value; empty if any value is accepted
  record Expected(Key key, Optional<Value> value, Problem otherwise) {}

  private final KeyValueTable table;
  private final TableDefinition definition;
  private final Snapshot then;
  private final StorageContext context;
  private final List<Problem> problems = new ArrayList<>();
  private long rows;

  /// @param context has the snapshot's catalog
  public TableCheck(KeyValueTable table, Snapshot then, StorageContext context) {
    this.table = table;
    this.definition = table.description().definition();
    this.then = then;
    this.context = context;
  }

  /// Returns the number of rows checked.
  public long rows() {
    return rows;
  }

  /// Returns at most the first 100 problems.
  public List<Problem> run() {
    rowCheck().ifPresent(this::checkRowsAndEntries);
    if (problems.isEmpty()) {
      KeyDoubt.constraintsOf(definition).stream()
          .filter(one -> !SchemaChangeGuards.isGuard(one.name()))
          .forEach(this::checkKey);
      definition.constraints(ConstraintDefinition.ForeignKey.class).stream()
          .filter(
              key ->
                  !SchemaChangeGuards.isGuard(key.name())
                      && context.catalog().table(key.parent()).isPartitioned())
          .forEach(this::checkPartitionedParent);
    }
    if (definition.placement() instanceof Placement.Copies copies) {
      checkCopies(copies);
    }
    definition.unfinished().forEach(name -> problems.add(unfinished(name)));
    return problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX));
  }

  private Optional<RowCheck> rowCheck() {
    try {
      return Optional.of(new RowCheck(table, context));
    } catch (SqlError unusable) {
      problems.add(new Problem(definition.name(), "cannot be checked: " + unusable.getMessage()));
      return Optional.empty();
    }
  }

  private void checkRowsAndEntries(RowCheck check) {
    eachPage(
        definition.keys().rows(),
        page -> {
          var expected = new ArrayList<Expected>();
          page.forEach(entry -> check.check(entry, problems, expected));
          lookUp(expected);
          rows += page.size();
        });
    for (StoredIndex index : table.secondary) {
      if (index.definition().isFilled()) {
        eachPage(
            definition.keys().entries(index.number()), page -> checkEntries(index, page, check));
      }
    }
  }

  /// This trusts the rows and their entries.
  private void checkKey(ConstraintDefinition constraint) {
    String name = TableDescription.shownName(constraint.name());
    new Backfill(table, context)
        .forEachPage(
            Batches.SIZE,
            page ->
                KeyDoubt.violated(KeyDoubt.ofStored(table, constraint, page), context).stream()
                    .limit(Math.max(0, PROBLEMS_MAX - problems.size()))
                    .forEach(
                        doubt ->
                            problems.add(
                                new Problem(
                                    name,
                                    doubt
                                        .error(context)
                                        .part(SqlError.Part.DETAIL)
                                        .orElseThrow()))));
  }

  /// It reports only the first row without a parent.
  private void checkPartitionedParent(ConstraintDefinition.ForeignKey key) {
    var stored = new Backfill(table, context);
    try {
      stored.forEachPage(Batches.SIZE, page -> stored.checkForeignKey(key, page));
    } catch (SqlError failed) {
      if (!failed.state().equals(SqlState.FOREIGN_KEY_VIOLATION.code())) {
        throw failed;
      }
      problems.add(
          new Problem(
              TableDescription.shownName(key.name()),
              failed.part(SqlError.Part.DETAIL).orElseThrow()));
    }
  }

  private void checkEntries(StoredIndex index, List<Entry> page, RowCheck check) {
    List<Optional<Key>> keys = page.stream().map(entry -> check.rowKey(entry.value())).toList();
    Map<Key, Value> found = getAll(keys.stream().flatMap(Optional::stream).toList());
    for (int i = 0; i < page.size(); i++) {
      Key entry = page.get(i).key();
      if (keys.get(i).map(found::get).filter(row -> check.hasEntry(row, index, entry)).isEmpty()) {
        problems.add(new Problem(check.nameOf(index), "entry " + entry + " leads to no row"));
      }
    }
  }

  private void checkCopies(Placement.Copies copies) {
    var tablespaces = new Tablespaces(context.catalog().stored());
    for (long replica : copies.replicas()) {
      String where = "copy in " + tablespaces.name(replica);
      for (int index : definition.indexNumbers()) {
        for (KeyRange range : definition.keys().entries(index)) {
          compare(range, replica, key -> new Problem(where, key + " is missing or differs"));
          compare(
              SqlKeyLayout.in(replica, range),
              copies.primary(),
              key -> new Problem(where, key + " is not in the primary copy"));
        }
      }
    }
    for (long filling : copies.filling()) {
      problems.add(
          new Problem(
              "copy in " + tablespaces.name(filling),
              "is not filled: unless a session is copying it, repeat that statement, or set the present placement again"));
    }
  }

  /// Requires each entry of a range to be in another tablespace too.
  private void compare(KeyRange range, long other, Function<Key, Problem> otherwise) {
    eachPage(
        List.of(range),
        page ->
            lookUp(
                page.stream()
                    .map(
                        entry ->
                            new Expected(
                                SqlKeyLayout.in(other, entry.key()),
                                Optional.of(entry.value()),
                                otherwise.apply(entry.key())))
                    .toList()));
  }

  private Problem unfinished(String name) {
    Optional<IndexDefinition> index = definition.indexNamed(name);
    if (index.isEmpty()) {
      return new Problem(
          name, "is not validated: unless its ALTER TABLE is running, run that again, or drop it");
    }
    String remedy =
        SchemaChangeGuards.isGuard(name)
            ? "run its ALTER TABLE or REINDEX again"
            : "finish it with REINDEX INDEX";
    return new Problem(
        name, "is not filled: unless a session is building it, " + remedy + ", or drop it");
  }

  private void eachPage(List<KeyRange> ranges, Consumer<List<Entry>> action) {
    for (KeyRange range : ranges) {
      for (List<Entry> page : then.scan(range).pages()) {
        if (problems.size() >= PROBLEMS_MAX) {
          return;
        }
        context.checkCanceled();
        action.accept(page);
      }
    }
  }

  private void lookUp(List<Expected> expected) {
    Map<Key, Value> found = getAll(expected.stream().map(Expected::key).toList());
    for (Expected one : expected) {
      Value held = found.get(one.key());
      if (held == null || !one.value().map(held::equals).orElse(true)) {
        problems.add(one.otherwise());
      }
    }
  }

  private Map<Key, Value> getAll(List<Key> keys) {
    return then.getAll(
        keys.stream().filter(key -> key.size() <= Limits.KEY_BYTES_MAX).distinct().toList());
  }
}
