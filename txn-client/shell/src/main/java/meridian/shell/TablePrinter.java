package meridian.shell;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import meridian.terminal.TableLayout;

/// Prints rows as an aligned table. The first rows of a ruled one determine the column widths, so
/// any number of rows can be streamed; a wider cell later overflows its column.
public final class TablePrinter implements RowPrinter {
  private static final int ROWS_MEASURED = 1_000;

  public enum Look {
    /// No line follows the header.
    BARE,
    RULED,
    MARKDOWN
  }

  private final PrintWriter out;
  private final List<Column> columns;
  private final Look look;
  private final UnaryOperator<String> headerStyle;
  private final Function<Optional<String>, String> shown;
  private final List<List<String>> waiting = new ArrayList<>();
  private TableLayout layout = TableLayout.fixed();

  /// @param shown returns the text of a cell
  public TablePrinter(
      PrintWriter out,
      List<Column> columns,
      Look look,
      UnaryOperator<String> headerStyle,
      Function<Optional<String>, String> shown) {
    this.out = out;
    this.columns = columns;
    this.look = look;
    this.headerStyle = headerStyle;
    this.shown = look == Look.MARKDOWN ? shown.andThen(text -> text.replace("|", "\\|")) : shown;
    waiting.add(columns.stream().map(Column::name).map(Optional::of).map(this.shown).toList());
  }

  @Override
  public void row(List<Optional<String>> cells) {
    List<String> texts = cells.stream().map(shown).toList();
    if (waiting.isEmpty()) {
      out.println(line(texts));
      return;
    }
    waiting.add(texts);
    if (waiting.size() > ROWS_MEASURED && look != Look.BARE) {
      end();
    }
  }

  @Override
  public void end() {
    if (waiting.isEmpty()) {
      return;
    }
    boolean isMarkdown = look == Look.MARKDOWN;
    List<Integer> widths = TableLayout.measure(waiting, isMarkdown ? 3 : 1);
    layout = new TableLayout(widths, isMarkdown ? " | " : "  ", i -> columns.get(i).isNumber());
    out.println(headerStyle.apply(line(waiting.removeFirst())));
    if (look != Look.BARE) {
      var rule = new ArrayList<String>();
      for (int i = 0; i < widths.size(); i++) {
        boolean isRight = isMarkdown && columns.get(i).isNumber();
        rule.add("-".repeat(widths.get(i) - (isRight ? 1 : 0)) + (isRight ? ":" : ""));
      }
      out.println(line(rule));
    }
    waiting.forEach(row -> out.println(line(row)));
    waiting.clear();
  }

  private String line(List<String> row) {
    return look == Look.MARKDOWN ? "| " + layout.paddedLine(row) + " |" : layout.line(row);
  }
}
