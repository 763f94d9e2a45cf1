package meridian.sql.engine.session;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.types.SessionServices;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The context of changes that run only to show what they will read, and are then undone. A change
/// ends at anything that could not be undone.
final class Rehearsal extends Running {
  /// A routine may loop for ever if it misses rows, so a rehearsal has a limited number of steps.
  private final AtomicLong stepsLeft;

  Rehearsal(Running caller, Storage storage, AtomicLong stepsLeft) {
    super(caller, storage);
    this.stepsLeft = stepsLeft;
  }

  /// Returns an error that no exception handler catches, and that no client sees.
  static SqlError end() {
    return SqlError.unsupported("this step in a rehearsal", "run the statement itself");
  }

  @Override
  public Running with(Storage command) {
    return new Rehearsal(this, command, stepsLeft);
  }

  @Override
  public void checkCanceled() {
    super.checkCanceled();
    if (stepsLeft.decrementAndGet() < 0) {
      throw end();
    }
  }

  @Override
  public StatementResult execute(
      String sql, List<Type<?>> types, List<@Nullable Object> parameters) {
    if (!(RequestParser.parse(sql) instanceof Request.Data)) {
      throw end();
    }
    return super.execute(sql, types, parameters);
  }

  @Override
  public void set(String setting, @Nullable String value, boolean isLocal) {
    throw end();
  }

  @Override
  public boolean signal(int pid, boolean terminates) {
    throw end();
  }

  @Override
  public void sleep(Duration time) {}

  @Override
  public void observe(TableDefinition table, long rows, boolean isAll) {}

  @Override
  public void countInserts(TableDefinition table, long rows) {}

  @Override
  public SessionServices services() {
    return new Services(this) {
      @Override
      public boolean lock(List<Long> numbers, boolean isOfSession, boolean waits) {
        throw end();
      }

      @Override
      public boolean unlock(List<Long> numbers) {
        throw end();
      }

      @Override
      public void unlockAll() {
        throw end();
      }

      @Override
      public String exportSnapshot() {
        throw end();
      }
    };
  }
}
