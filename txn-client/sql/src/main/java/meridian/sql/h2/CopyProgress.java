package meridian.sql.h2;

import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.Value;

/// What makes the many INSERTs of one COPY behave as one statement.

public final class CopyProgress {

  /// The [BeforeImages] at the start of the batch, and during its last run.
  private NavigableMap<Key, Optional<Value>> earlier = new TreeMap<>();

  private NavigableMap<Key, Optional<Value>> current = new TreeMap<>();
  private long rows;
  private boolean isInRow;

  /// @param number counts from 0 within a transaction, and again in a replay
  public void beginBatch(int number) {
    earlier = number == 0 ? new TreeMap<>() : current;
  }

  NavigableMap<Key, Optional<Value>> beginRun() {
    rows = 0;
    isInRow = false;
    current = new TreeMap<>(earlier);
    return current;
  }

  void beginRow() {
    rows++;
    isInRow = true;
  }

  void endRow() {
    isInRow = false;
  }

  /// The position in its batch, from 1, of the row that was being inserted when the last run ended.
  public OptionalLong unfinishedRow() {
    return isInRow ? OptionalLong.of(rows) : OptionalLong.empty();
  }
}
