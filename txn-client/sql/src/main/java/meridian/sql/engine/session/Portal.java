package meridian.sql.engine.session;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import meridian.client.Snapshot;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.Cost;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// The result of a statement, with the memory and the snapshot that its rows need. It must be
/// closed, and closes with its session at the latest.
public final class Portal implements AutoCloseable {
  /// A statement with its arguments.
  ///
  /// @param formats those in which the client wants the columns: none for text, one for all, or one
  ///   for each
  public record Binding(Prepared statement, Arguments arguments, List<Format> formats) {
    static final Binding NONE =
        new Binding(new Prepared(new Request.Empty(), List.of()), Arguments.NONE, List.of());

    long bytes() {
      return statement.bytes() + arguments.bytes();
    }
  }

  private static final Batches CLOSED =
      _ -> {
        throw SqlState.INVALID_CURSOR_NAME.error("the result has been closed");
      };

  private static final Batches FAILED =
      _ -> {
        throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
            "the portal cannot be run, because it has failed");
      };

  Instant time;
  Cost cost = new Cost();
  boolean hasStarted;
  boolean hasCommitted;

  /// How many blocks with exception handlers its statement is in.
  int handlers;

  /// The statements of routines that have not ended, outermost first.
  final List<PreparedQuery> nested = new ArrayList<>();

  /// The size of the data that it has taken from COPY, or from a [StatementBatch].
  long copiedBytes;

  Optional<CopyIn> copyIn = Optional.empty();
  Optional<CopyOut> copyOut = Optional.empty();

  private final Binding binding;
  private final Supplier<Memory> memories;
  private final Set<Portal> open;
  private final List<Runnable> closeActions = new ArrayList<>(1);
  private @Nullable Memory memory;
  private Optional<Snapshot> snapshot = Optional.empty();
  private StatementResult result = StatementResult.of("");

  /// @param open the session's portals that are not closed
  Portal(Environment environment, Set<Portal> open, Binding binding) {
    this.time = environment.statementTime;
    this.memories = environment.options.memory();
    this.open = open;
    this.binding = binding;
    open.add(this);
  }

  public Binding binding() {
    return binding;
  }

  /// Whether its statement has run.
  public boolean hasStarted() {
    return hasStarted;
  }

  /// Whether its statement has committed its changes. It is then not canceled any more, and a later
  /// error must not be taken for its failure.
  public boolean hasCommitted() {
    return hasCommitted;
  }

  public StatementResult result() {
    return result;
  }

  /// Takes the data of COPY FROM STDIN. The portal has its result only after that.
  public Optional<CopyIn> copyIn() {
    return copyIn;
  }

  /// Gives the data of COPY TO STDOUT.
  public Optional<CopyOut> copyOut() {
    return copyOut;
  }

  /// What the statement has read so far.
  public Cost cost() {
    return cost;
  }

  /// Frees what its rows have needed, once they have been read.
  public void discardRows() {
    if (result.rows() instanceof CursorPosition) {
      return; // FETCH may still return to them.
    }
    result = new StatementResult(result.command(), result.fields(), _ -> List.of(), 0);
    release();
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

  /// The memory that its unread rows take.
  long bytes() {
    return memory == null ? 0 : memory.bytes();
  }

  void keep(Snapshot read) {
    snapshot = Optional.of(read);
  }

  void onClose(Runnable action) {
    closeActions.add(action);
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

  /// Makes it refuse to go on. As in PostgreSQL, it keeps its name until it is closed.
  void fail() {
    release();
    if (!isClosed()) {
      result = new StatementResult(result.command(), result.fields(), FAILED, result.count());
    }
  }

  void requireRunnable() {
    if (result.rows().equals(FAILED)) {
      var _ = FAILED.next(1);
    }
  }

  boolean isClosed() {
    return !open.contains(this);
  }

  @Override
  public void close() {
    release();
    // A journal may still refer to the portal, and must not keep its rows.
    result = new StatementResult(result.command(), result.fields(), CLOSED, result.count());
    if (open.remove(this)) {
      closeActions.forEach(Runnable::run);
    }
  }
}
