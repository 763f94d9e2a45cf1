package meridian.bench.load;

import java.util.List;

/// One thing that a client wants done, whole or not at all. Keys and values are ASCII.
public sealed interface Op {
  /// Reads one key: what the last write before it left there.
  record Get(String key) implements Op {}

  /// Writes one key, whatever it held.
  record Put(String key, String value) implements Op {}

  /// Reads two keys that hold balances, and writes both, nobody else between.
  record Transfer(String from, String to, long amount) implements Op {}

  /// Reads the first rows from a key on.
  record Scan(String from, int rows) implements Op {}

  /// Reads a key and writes it, nobody else between.
  record Modify(String key, String value) implements Op {}

  /// Takes items out of stock, and writes down an order under the next number of its district. All
  /// keys but the last hold numbers.
  ///
  /// @param next the number of the district's next order
  /// @param order where it is written down
  record Order(
      String warehouseTax,
      String districtTax,
      String discount,
      String next,
      List<Line> lines,
      String order)
      implements Op {
    /// Who falls below this has his stock filled up.
    public static final int STOCK_MIN = 10;

    /// By so much.
    public static final int REFILL = 91;

    public Order {
      lines = List.copyOf(lines);
    }
  }

  /// Some pieces of an item.
  record Line(String price, String stock, int quantity) {}

  /// Books what a customer pays: for the warehouse, its district and the customer.
  record Payment(String warehouse, String district, String customer, long amount) implements Op {}
}
