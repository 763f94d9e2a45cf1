package meridian.shell;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Prints rows as one JSON array of objects.
public final class JsonPrinter implements RowPrinter {
  private static final JsonFactory FACTORY = new JsonFactory();

  /// Numbers that JSON cannot represent.
  private static final Set<String> NO_NUMBERS = Set.of("NaN", "Infinity", "-Infinity");

  private final PrintWriter out;
  private final List<Column> columns;
  private String separator = "";

  public JsonPrinter(PrintWriter out, List<Column> columns) {
    this.out = out;
    this.columns = columns;
    out.print("[");
  }

  @Override
  public void row(List<Optional<String>> cells) {
    out.print(separator + object(columns, cells, true));
    separator = ",\n ";
  }

  @Override
  public void end() {
    out.println("]");
  }

  /// Returns a row as a JSON object.
  ///
  /// @param hasNulls whether an empty cell is `null`, instead of being omitted
  public static String object(
      List<Column> columns, List<Optional<String>> cells, boolean hasNulls) {
    var text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      for (int i = 0; i < cells.size(); i++) {
        Column column = columns.get(i);
        if (cells.get(i).isPresent()) {
          write(json.writeName(column.name()), column, cells.get(i).get());
        } else if (hasNulls) {
          json.writeNullProperty(column.name());
        }
      }
      json.writeEndObject();
    }
    return text.toString();
  }

  private static void write(JsonGenerator json, Column column, String cell) {
    var _ =
        switch (column.kind()) {
          case NUMBER ->
              NO_NUMBERS.contains(cell) ? json.writeString(cell) : json.writeNumber(cell);
          case TRUTH -> json.writeBoolean(cell.equals("t") || Boolean.parseBoolean(cell));
          // Within its strings, JSON has no line breaks.
          case JSON -> json.writeRawValue(cell.replace('\n', ' ').replace('\r', ' '));
          case TEXT, BYTES -> json.writeString(cell);
        };
  }
}
