package meridian.harness.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.NullNode;

/// One statement, and its form in a history. Values are literals, so that a proof shows exactly the
/// SQL that the driver received.
sealed interface Operation {
  String sql(Schema schema);

  sealed interface Write extends Operation {
    List<?> recorded();
  }

  sealed interface Read extends Operation {
    List<?> recorded(List<Row> rows) throws Malformed;
  }

  /// A row of a query result.
  ///
  /// @param value the column's text; empty for NULL
  record Row(int key, String value) {}

  /// Thrown for a result that no state of the table could produce, such as two rows with the same
  /// primary key.
  final class Malformed extends SQLException {
    Malformed(String problem) {
      super(problem, "XX001");
    }
  }

  record Append(int row, int value) implements Write {
    @Override
    public String sql(Schema schema) {
      return "UPDATE "
          + schema.table(Workload.LIST)
          + " SET v = "
          + schema.appended(value)
          + " WHERE k = "
          + row;
    }

    @Override
    public List<?> recorded() {
      return List.of("append", Workload.LIST.key(row), value);
    }
  }

  record Update(Workload workload, int row, int value) implements Write {
    @Override
    public String sql(Schema schema) {
      return "UPDATE " + schema.table(workload) + " SET v = " + value + " WHERE k = " + row;
    }

    @Override
    public List<?> recorded() {
      return List.of("write", workload.key(row), value);
    }
  }

  record Insert(int row, int value) implements Write {
    @Override
    public String sql(Schema schema) {
      return "INSERT INTO "
          + schema.table(Workload.RANGE)
          + " (k, v) VALUES ("
          + row
          + ", "
          + value
          + ")";
    }

    @Override
    public List<?> recorded() {
      return List.of("write", Workload.RANGE.key(row), value);
    }
  }

  record ReadList(int row) implements Read {
    @Override
    public String sql(Schema schema) {
      return "SELECT k, v FROM " + schema.table(Workload.LIST) + " WHERE k = " + row;
    }

    @Override
    public List<?> recorded(List<Row> rows) throws Malformed {
      String text = valueOf(row, rows);
      var elements = new ArrayList<Long>();
      if (!text.isEmpty()) {
        for (String element : text.split(" ", -1)) {
          elements.add(number(element));
        }
      }
      return List.of("read", Workload.LIST.key(row), elements);
    }
  }

  record ReadRegister(int row) implements Read {
    @Override
    public String sql(Schema schema) {
      return "SELECT k, v FROM " + schema.table(Workload.REGISTER) + " WHERE k = " + row;
    }

    @Override
    public List<?> recorded(List<Row> rows) throws Malformed {
      String text = valueOf(row, rows);
      return List.of(
          "read",
          Workload.REGISTER.key(row),
          text.isEmpty() ? NullNode.getInstance() : number(text));
    }
  }

  record Scan(int from, int to, boolean isReverse) implements Read {
    @Override
    public String sql(Schema schema) {
      return "SELECT k, v FROM "
          + schema.table(Workload.RANGE)
          + " WHERE k >= "
          + from
          + " AND k < "
          + to
          + (isReverse ? " ORDER BY k DESC" : " ORDER BY k");
    }

    @Override
    public List<?> recorded(List<Row> rows) throws Malformed {
      requireOrdered(rows, from, to, isReverse);
      var pairs = new ArrayList<List<?>>();
      for (Row row : rows) {
        pairs.add(List.of(Workload.RANGE.key(row.key()), number(row.value())));
      }
      return List.of(
          "scan",
          Workload.RANGE.key(from),
          Workload.RANGE.key(to),
          pairs,
          Map.of("reverse", isReverse));
    }
  }

  /// Returns the value that a single-row query read. A missing row counts as unwritten, because a
  /// stale snapshot can precede its insertion.
  private static String valueOf(int key, List<Row> rows) throws Malformed {
    requireOrdered(rows, key, key + 1, false);
    return rows.isEmpty() ? "" : rows.getFirst().value();
  }

  private static void requireOrdered(List<Row> rows, int from, int to, boolean isReverse)
      throws Malformed {
    int least = from;
    for (Row row : isReverse ? rows.reversed() : rows) {
      if (row.key() < least || row.key() >= to) {
        throw new Malformed(
            "keys are repeated, out of order or outside the condition: "
                + rows.stream().map(Row::key).toList());
      }
      least = row.key() + 1;
    }
  }

  private static long number(String text) throws Malformed {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException garbled) {
      throw new Malformed("the value '" + text + "' was never written");
    }
  }
}
