package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.SqlError;

/// The checks of keys that a transaction has put off until its commit, and the modes that SET
/// CONSTRAINTS has given them.
public final class DeferredChecks {
  /// A constraint. Its stored name is distinct among the stored tables, whatever they are called.
  public record NamedKey(boolean isTemporary, String name) {
    public NamedKey(TableDefinition table, String name) {
      this(table.isTemporary(), name);
    }
  }

  /// Whether SET CONSTRAINTS has deferred all constraints, and which it has named since.
  private record Modes(Optional<Boolean> all, Map<NamedKey, Boolean> named) {}

  /// How many checks may wait before those that already pass are dropped.
  private static final int PENDING_MIN = 10_000;

  /// A change replaces them, so that a savepoint can keep them.
  private Modes modes = new Modes(Optional.empty(), Map.of());

  /// Checking replaces the list, so that a savepoint can keep the old one.
  private List<ForeignKey.Doubt> pending = new ArrayList<>();

  /// The deferred keys that were violated at the end of their statements. It is replaced like that
  /// list.
  private List<KeyDoubt> violated = new ArrayList<>();

  private int pendingMax = PENDING_MIN;

  private LongPredicate isSuspended = _ -> false;

  /// The tables that have changed while they were suspended.
  private Set<Long> unchecked = Set.of();

  /// Names the tables whose changes neither cascade nor are checked before the commit, as after
  /// DISABLE TRIGGER ALL.
  public void suspendFor(LongPredicate tables) {
    isSuspended = tables;
  }

  public boolean isSuspended(ForeignKey.Doubt doubt) {
    return isSuspended.test(doubt.changedTable());
  }

  public boolean isEmpty() {
    return pending.isEmpty() && violated.isEmpty();
  }

  public boolean defers(ForeignKey.Doubt doubt) {
    return isSuspended(doubt) || defers(doubt.childTable(), doubt.key().definition());
  }

  /// Checks a doubt at the end of its statement, and keeps it if it holds and is deferred.
  public void settle(KeyDoubt doubt, StorageContext context) {
    if (KeyDoubt.violated(List.of(doubt), context).isEmpty()) {
      return;
    }
    if (!defers(doubt, context)) {
      throw doubt.error(context);
    }
    violated.add(doubt);
  }

  private boolean defers(KeyDoubt doubt, StorageContext context) {
    return defers(
        context.catalog().stored().table(doubt.table()).orElseThrow(), doubt.constraint());
  }

  private boolean defers(TableDefinition table, ConstraintDefinition key) {
    ConstraintTiming timing = key.timing();
    return timing.isDeferrable()
        && Optional.ofNullable(modes.named().get(new NamedKey(table, key.name())))
            .or(modes::all)
            .orElse(timing == ConstraintTiming.DEFERRED);
  }

  /// Defers a doubt. It must be called when an immediate one would be checked.
  public void add(ForeignKey.Doubt doubt, StorageContext context) {
    pending.add(doubt);
    if (isSuspended(doubt) && !unchecked.contains(doubt.changedTable())) {
      unchecked = new HashSet<>(unchecked);
      unchecked.add(doubt.changedTable());
    }
    if (pending.size() > pendingMax) {
      dropPassing(context);
    }
  }

  /// A check that passes now need not be repeated, because any later change that violates its key
  /// raises a doubt of its own. One doubt of each kind stays, to keep its table from being altered.
  private void dropPassing(StorageContext context) {
    List<ForeignKey.Doubt> all = under(context.catalog());
    var kinds = new HashSet<List<Object>>();
    var kept = new ArrayList<>(ForeignKey.violated(all, context.storage(), context));
    all.stream()
        .filter(
            doubt ->
                kinds.add(
                    List.of(doubt.changedTable(), doubt.key().definition(), doubt.isOfParent())))
        .forEach(kept::add);
    pending = kept;
    pendingMax = Math.max(PENDING_MIN, 2 * kept.size());
  }

  /// Applies SET CONSTRAINTS. A call of [#check] must follow.
  ///
  /// @param keys empty for all constraints
  public void setMode(Set<NamedKey> keys, boolean defers) {
    if (keys.isEmpty()) {
      modes = new Modes(Optional.of(defers), Map.of());
      return;
    }
    var named = new HashMap<>(modes.named());
    keys.forEach(key -> named.put(key, defers));
    modes = new Modes(modes.all(), named);
  }

  /// Lets a renamed constraint keep its mode, and a new one start without that of a namesake.
  ///
  /// @param names the stored names that a schema change has given out, each with the earlier name
  ///   of its constraint
  public void followNames(Map<String, Optional<String>> names) {
    var named = new HashMap<>(modes.named());
    named.keySet().removeIf(key -> names.containsKey(key.name()));
    modes
        .named()
        .forEach(
            (key, defers) ->
                names.forEach(
                    (name, earlier) -> {
                      if (earlier.equals(Optional.of(key.name()))) {
                        named.put(new NamedKey(key.isTemporary(), name), defers);
                      }
                    }));
    modes = new Modes(modes.all(), named);
  }

  /// Checks the keys that are no longer deferred, or else all of them.
  public void check(boolean isFinal, StorageContext context) {
    if (isEmpty()) {
      return;
    }
    var due = new ArrayList<ForeignKey.Doubt>();
    var later = new ArrayList<ForeignKey.Doubt>();
    under(context.catalog()).forEach(doubt -> (isFinal || !defers(doubt) ? due : later).add(doubt));
    Map<Boolean, List<KeyDoubt>> byDue =
        violated.stream()
            .collect(Collectors.partitioningBy(doubt -> isFinal || !defers(doubt, context)));
    KeyDoubt.checkAll(Objects.requireNonNull(byDue.get(true)), context);
    refuseOrphans(due, context);
    ForeignKey.checkAll(due, context.storage(), context);
    pending = later;
    violated = new ArrayList<>(Objects.requireNonNull(byDue.get(false)));
  }

  /// PostgreSQL would keep such rows, but plans and schema changes rely on every foreign key.
  private void refuseOrphans(List<ForeignKey.Doubt> due, StorageContext context) {
    List<ForeignKey.Doubt> suspended =
        due.stream().filter(doubt -> unchecked.contains(doubt.changedTable())).toList();
    List<ForeignKey.Doubt> orphans = ForeignKey.violated(suspended, context.storage(), context);
    if (!orphans.isEmpty()) {
      throw SqlError.unsupported(
          "violating foreign key " + orphans.getFirst().key().name() + " after DISABLE TRIGGER ALL",
          "give each row its parent within the same transaction, or drop the key");
    }
  }

  /// Whether changes of a table have checks that wait for the commit.
  public boolean isPendingFor(long table) {
    return pending.stream().anyMatch(doubt -> doubt.changedTable() == table && !isSuspended(doubt))
        || violated.stream().anyMatch(doubt -> doubt.table() == table);
  }

  /// Refuses a schema change that would let a pending check escape.
  public void requireIntact(Schemas changed) {
    var _ = under(changed);
    for (KeyDoubt doubt : violated) {
      if (changed
          .stored()
          .table(doubt.table())
          .filter(table -> table.constraints().contains(doubt.constraint()))
          .isEmpty()) {
        throw SqlError.unsupported(
            "changing a key while it has deferred checks",
            "run SET CONSTRAINTS ALL IMMEDIATE first");
      }
    }
  }

  private List<ForeignKey.Doubt> under(Schemas catalog) {
    var current = new HashMap<ForeignKey, ForeignKey>();
    Function<ForeignKey, ForeignKey> resolve =
        key ->
            key.in(catalog)
                .orElseThrow(
                    () ->
                        SqlError.unsupported(
                            "changing foreign key " + key.name() + " while it has deferred checks",
                            "run SET CONSTRAINTS ALL IMMEDIATE first"));
    return pending.stream()
        .map(
            doubt ->
                new ForeignKey.Doubt(
                    current.computeIfAbsent(doubt.key(), resolve),
                    doubt.values(),
                    doubt.isOfParent()))
        .toList();
  }

  /// Returns an action that restores the present checks and modes.
  public Runnable savepoint() {
    List<ForeignKey.Doubt> list = pending;
    int size = pending.size();
    List<KeyDoubt> keys = violated;
    int keyCount = violated.size();
    Modes keptModes = modes;
    return () -> {
      pending = list;
      pending.subList(size, pending.size()).clear();
      violated = keys;
      violated.subList(keyCount, violated.size()).clear();
      modes = keptModes;
    };
  }
}
