package meridian.sql.engine.types;

/// Counts the triggers that are running on this thread. As in PostgreSQL, the action of a foreign
/// key is one.
public final class TriggerDepth {
  private static final ScopedValue<Integer> DEPTH = ScopedValue.newInstance();

  private TriggerDepth() {}

  /// Implements `pg_trigger_depth`.
  public static int current() {
    return DEPTH.orElse(0);
  }

  /// Runs a trigger.
  public static void deeper(Runnable trigger) {
    ScopedValue.where(DEPTH, current() + 1).run(trigger);
  }
}
