package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The values that a statement has drawn ahead of their use, to read the keys that will contain
/// them. It uses them in the order in which they were drawn.
///
/// A *source* is the number of a sequence, that of a table for its row numbers, or one of the
/// constants.
public final class Draws {
  public static final long RANDOM = -1;
  public static final long SECURE_RANDOM = -2;

  /// @param giveBack returns the value to its source, if it is not used
  public record Draw(long value, Runnable giveBack) {
    public static Draw of(long value) {
      return new Draw(value, () -> {});
    }
  }

  private static final class Stock {
    final List<Draw> drawn = new ArrayList<>();
    int used;
  }

  private final Map<Long, Stock> stocks;
  private final boolean isRehearsal;

  /// How many values of each source the rehearsal has pretended to use.
  private final Map<Long, Integer> rehearsed;

  Draws() {
    this(new HashMap<>(), false);
  }

  private Draws(Map<Long, Stock> stocks, boolean isRehearsal) {
    this.stocks = stocks;
    this.isRehearsal = isRehearsal;
    this.rehearsed = isRehearsal ? new HashMap<>() : Map.of();
  }

  /// Returns a view that gives the same values, and uses none up.
  Draws forRehearsal() {
    return new Draws(stocks, true);
  }

  /// Whether [#take] does more than call its supplier.
  public boolean concerns(long source) {
    return isRehearsal || stocks.containsKey(source);
  }

  public long take(long source, Supplier<Draw> fresh) {
    if (isRehearsal) {
      long value = peek(source, 0, fresh);
      rehearsed.merge(source, 1, Integer::sum);
      return value;
    }
    Stock stock = stocks.get(source);
    if (stock == null) {
      return fresh.get().value();
    }
    Draw next = stock.used < stock.drawn.size() ? stock.drawn.get(stock.used++) : fresh.get();
    if (stock.used == stock.drawn.size()) {
      stocks.remove(source);
    }
    return next.value();
  }

  /// Returns the value that [#take] will return after `ahead` others.
  long peek(long source, int ahead, Supplier<Draw> fresh) {
    Stock stock = stocks.computeIfAbsent(source, _ -> new Stock());
    if (2 * stock.used > stock.drawn.size()) {
      stock.drawn.subList(0, stock.used).clear();
      stock.used = 0;
    }
    int index = stock.used + rehearsed.getOrDefault(source, 0) + ahead;
    while (stock.drawn.size() <= index) {
      stock.drawn.add(fresh.get());
    }
    return stock.drawn.get(index).value();
  }

  /// Forgets the values of a sequence that has been given another position.
  public void discard(long source) {
    stocks.remove(source);
  }

  /// Gives back the unused values, so that a wrong guess leaves no gap in a sequence.
  public void giveBack() {
    for (Stock stock : stocks.values()) {
      stock
          .drawn
          .subList(stock.used, stock.drawn.size())
          .reversed()
          .forEach(one -> one.giveBack().run());
    }
    stocks.clear();
  }
}
