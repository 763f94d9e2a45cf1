package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The position of a declared cursor in its rows. A cursor with SCROLL keeps the rows that it has
/// passed, so that it can return to them.
final class CursorPosition implements Batches {
  private final Portal portal;
  private final Batches source;
  private final Optional<Boolean> scrolls;
  private final Optional<RowBuffer> passed;

  /// How many rows the source has given.
  private long known;

  /// The number of the current row. It is 0 before the first, and `known + 1` after the last.
  private long position;

  CursorPosition(Portal portal, Optional<Boolean> scrolls) {
    this.portal = portal;
    this.source = portal.result().rows();
    this.scrolls = scrolls;
    this.passed = scrolls.filter(yes -> yes).map(_ -> new RowBuffer(portal.memory().open()));
  }

  @Override
  public List<@Nullable Object[]> next(int max) {
    if (position > known) {
      return List.of();
    }
    if (position < known) {
      return List.<@Nullable Object[]>of(passed.orElseThrow().get(position++));
    }
    List<@Nullable Object[]> batch;
    try {
      batch = source.next(max);
    } catch (RuntimeException failed) {
      portal.fail();
      throw failed;
    }
    passed.ifPresent(rows -> batch.forEach(rows::add));
    known += batch.size();
    position = batch.isEmpty() ? known + 1 : known;
    return batch;
  }

  /// Passes on the rows of a FETCH or a MOVE, and returns their number.
  long move(Request.Fetch fetch, Consumer<@Nullable Object[]> rows) {
    long count = fetch.count();
    if (fetch.way() == Request.Fetch.Way.ABSOLUTE) {
      if (count >= 0) {
        return count == 0 && position == 0 ? 0 : arrive(count, rows);
      }
      requireScroll();
      var _ = forward(this, Long.MAX_VALUE, _ -> {});
      return arrive(position + count, rows);
    }
    if (count == 0) {
      boolean isOnRow = position > 0 && position <= known;
      return !isOnRow ? 0 : fetch.isMove() ? 1 : arrive(position, rows);
    }
    if (fetch.way() == Request.Fetch.Way.RELATIVE) {
      return arrive(position + count, rows);
    }
    if (count > 0) {
      return forward(this, count, rows);
    }
    boolean isIdleRewind = fetch.isMove() && count == -Long.MAX_VALUE && position == 0;
    long moved = 0;
    while (!isIdleRewind && moved < -count && arrive(position - 1, rows) > 0) {
      moved++;
    }
    return moved;
  }

  /// Passes on the next rows of any portal, and returns their number.
  static long forward(Batches source, long max, Consumer<@Nullable Object[]> rows) {
    long count = 0;
    while (count < max) {
      List<@Nullable Object[]> batch = source.next((int) Math.min(Batches.SIZE, max - count));
      if (batch.isEmpty()) {
        break;
      }
      count += batch.size();
      batch.forEach(rows);
    }
    return count;
  }

  /// Goes to a row and passes it on, if it exists.
  private long arrive(long row, Consumer<@Nullable Object[]> rows) {
    if (row <= position) {
      requireScroll();
      position = Math.max(0, row - 1);
    }
    if (row <= 0) {
      return 0;
    }
    position = Math.max(position, Math.min(known, row - 1));
    var _ = forward(this, row - 1 - position, _ -> {});
    return forward(this, 1, rows);
  }

  /// Without either option, PostgreSQL's plan decides whether the cursor can go back.
  private void requireScroll() {
    if (scrolls.isEmpty()) {
      throw SqlError.unsupported("moving this cursor backward", "declare it with SCROLL");
    }
    if (!scrolls.get()) {
      portal.fail();
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "cursor can only scan forward: declare it with SCROLL");
    }
  }
}
