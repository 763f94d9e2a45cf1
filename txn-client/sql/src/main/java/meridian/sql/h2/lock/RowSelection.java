package meridian.sql.h2.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Loops;
import org.h2.command.query.ForUpdate;
import org.h2.result.SortOrder;
import org.h2.value.Value;

/// The rows that one execution of a `SELECT ... FOR UPDATE` has matched, before its LIMIT.
public final class RowSelection {
  public static final long UNLIMITED = Long.MAX_VALUE;

  /// A row of the result, with the keys of the table rows that it joins.
  public record Candidate(List<Key> keys, Value[] sortValues) {}

  public final ForUpdate.Type type;

  /// The limit of `WAIT`; zero for none.
  public final Duration timeout;

  /// The number of rows to lock: the sum of OFFSET and LIMIT, as in PostgreSQL.
  public final long limit;

  private final Optional<SortOrder> order;
  private final List<Candidate> candidates = new ArrayList<>();

  public RowSelection(ForUpdate clause, long limit, Optional<SortOrder> order) {
    this.type = clause.getType();
    this.timeout = Duration.ofMillis(type == ForUpdate.Type.WAIT ? clause.getTimeoutMillis() : 0);
    this.limit = limit;
    this.order = order;
  }

  public boolean skipsLocked() {
    return type == ForUpdate.Type.SKIP_LOCKED;
  }

  public void add(Candidate row) {
    candidates.add(row);
  }

  public int size() {
    return candidates.size();
  }

  /// Returns the keys of each candidate, in the order of the result.
  public List<List<Key>> inOrder() {
    order.ifPresent(rows -> candidates.sort(Comparator.comparing(Candidate::sortValues, rows)));
    return Loops.map(candidates, Candidate::keys);
  }
}
