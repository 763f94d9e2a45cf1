package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.SqlError;

/// The checks of foreign keys that a transaction has put off until its commit, and the modes that
/// SET CONSTRAINTS has given them.
public final class DeferredChecks {
  /// The effect of one SET CONSTRAINTS.
  private record Mode(Predicate<ForeignKey> selects, boolean defers) {}

  private final List<Mode> modes = new ArrayList<>();

  /// Checking replaces the list, so that a savepoint can keep the old one.
  private List<ForeignKey.Doubt> pending = new ArrayList<>();

  private LongPredicate isSuspended = _ -> false;

  /// Names the tables whose changes neither cascade nor are checked before the commit, as after
  /// DISABLE TRIGGER ALL.
  public void suspendFor(LongPredicate tables) {
    isSuspended = tables;
  }

  public boolean isSuspended(ForeignKey.Doubt doubt) {
    return isSuspended.test(doubt.changedTable());
  }

  public boolean isEmpty() {
    return pending.isEmpty();
  }

  public boolean defers(ForeignKey.Doubt doubt) {
    return isSuspended(doubt) || defers(doubt.key());
  }

  private boolean defers(ForeignKey key) {
    ConstraintTiming timing = key.definition().timing();
    return timing.isDeferrable()
        && modes.reversed().stream()
            .filter(mode -> mode.selects().test(key))
            .findFirst()
            .map(Mode::defers)
            .orElse(timing == ConstraintTiming.DEFERRED);
  }

  public void add(ForeignKey.Doubt doubt) {
    pending.add(doubt);
  }

  /// Applies SET CONSTRAINTS. A call of [#check] must follow.
  ///
  /// @param names empty for all constraints
  public void setMode(List<String> names, boolean defers) {
    modes.add(new Mode(key -> names.isEmpty() || names.contains(key.name()), defers));
  }

  /// Checks the keys that are no longer deferred, or else all of them.
  public void check(boolean isFinal, StorageContext context) {
    var due = new ArrayList<ForeignKey.Doubt>();
    var later = new ArrayList<ForeignKey.Doubt>();
    under(context.catalog()).forEach(doubt -> (isFinal || !defers(doubt) ? due : later).add(doubt));
    ForeignKey.checkAll(due, context.storage(), context);
    pending = later;
  }

  /// Whether changes of a table have checks that wait for the commit.
  public boolean isPendingFor(long table) {
    return pending.stream().anyMatch(doubt -> doubt.changedTable() == table && !isSuspended(doubt));
  }

  /// Refuses a schema change that would let a pending check escape.
  public void requireIntact(Schemas changed) {
    var _ = under(changed);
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
    int modeCount = modes.size();
    return () -> {
      pending = list;
      pending.subList(size, pending.size()).clear();
      modes.subList(modeCount, modes.size()).clear();
    };
  }
}
