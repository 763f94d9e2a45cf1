package meridian.sql.h2.lock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.model.Key;
import org.h2.result.SortOrder;
import org.h2.value.Value;

/// Traces the result of a locking query to the table rows behind one view, for one run. A view's
/// row has no key, so the values of its plain columns identify it. Rows that agree in those, or tie
/// at the query's limit, all count as selected.
public final class ViewRows {
  private record Match(List<Value> identity, Value[] sortValues) {}

  private record Execution(long limit, Optional<SortOrder> order, List<Match> matches) {
    Stream<Match> selected() {
      if (order.isEmpty() || limit == 0 || matches.size() <= limit) {
        return matches.stream();
      }
      Comparator<Match> byOrder = Comparator.comparing(Match::sortValues, order.get());
      matches.sort(byOrder);
      Match last = matches.get((int) limit - 1);
      return matches.stream().takeWhile(match -> byOrder.compare(match, last) <= 0);
    }
  }

  private final Map<List<Value>, Set<Key>> scanned = new LinkedHashMap<>();
  private final List<Execution> executions = new ArrayList<>();

  /// @param order empty if any matching row may be in the result
  public void beginExecution(long limit, Optional<SortOrder> order) {
    executions.add(new Execution(limit, order, new ArrayList<>()));
  }

  /// Records a row that the view has produced.
  public void addScanned(List<Value> identity, List<Key> keys) {
    scanned.computeIfAbsent(identity, any -> new HashSet<>()).addAll(keys);
  }

  /// Records a row of the view that satisfies the locking query's condition.
  public void addMatch(List<Value> identity, Value[] sortValues) {
    executions.getLast().matches().add(new Match(identity, sortValues));
  }

  /// Returns the keys behind the result, or all scanned keys if a row cannot be traced.
  public Stream<Key> selectedKeys() {
    Set<List<Value>> selected = new HashSet<>();
    executions.stream().flatMap(Execution::selected).map(Match::identity).forEach(selected::add);
    boolean isTraced = scanned.keySet().containsAll(selected);
    return scanned.entrySet().stream()
        .filter(row -> !isTraced || selected.contains(row.getKey()))
        .flatMap(row -> row.getValue().stream());
  }
}
