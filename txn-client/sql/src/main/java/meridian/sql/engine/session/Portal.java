package meridian.sql.engine.session;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.client.Snapshot;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.Cost;
import org.jspecify.annotations.Nullable;

/// The result of a statement, with the memory and the snapshot that its rows need. It must be
/// closed, and closes with its session at the latest.
public final class Portal implements AutoCloseable {
  final Instant time;
  Cost cost = new Cost();

  private final Supplier<Memory> memories;
  private final Set<Portal> open;
  private @Nullable Memory memory;
  private Optional<Snapshot> snapshot = Optional.empty();
  private StatementResult result = StatementResult.of("");

  /// @param open the session's portals that are not closed
  Portal(Environment environment, Set<Portal> open) {
    this.time = environment.statementTime;
    this.memories = environment.options.memory();
    this.open = open;
    open.add(this);
  }

  public StatementResult result() {
    return result;
  }

  /// What the statement has read so far.
  public Cost cost() {
    return cost;
  }

  void setResult(StatementResult finished) {
    result = finished;
  }

  Memory memory() {
    if (memory == null) {
      memory = memories.get();
    }
    return memory;
  }

  void keep(Snapshot read) {
    snapshot = Optional.of(read);
  }

  /// Frees what a run has held.
  void release() {
    if (memory != null) {
      memory.close();
      memory = null;
    }
    snapshot.ifPresent(Snapshot::close);
    snapshot = Optional.empty();
  }

  boolean isClosed() {
    return !open.contains(this);
  }

  @Override
  public void close() {
    release();
    open.remove(this);
  }
}
