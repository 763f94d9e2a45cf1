package meridian.shell.sql;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import meridian.shell.RowPrinter;
import meridian.sql.engine.Steps;
import meridian.terminal.StatusLine;

/// Shows the progress of long statements: at a terminal in one line that changes every second, and
/// otherwise in a new line every ten seconds.
final class ProgressLine {
  private final StatusLine line;
  private final LongSupplier nanos;
  private long last;

  ProgressLine(PrintWriter err, boolean isTerminal, LongSupplier nanos) {
    this.line = new StatusLine(err, isTerminal);
    this.nanos = nanos;
    this.last = nanos.getAsLong();
  }

  void report(Steps.Progress progress) {
    long now = nanos.getAsLong();
    if (now - last < TimeUnit.SECONDS.toNanos(line.isTerminal() ? 1 : 10)) {
      return;
    }
    last = now;
    String text = RowPrinter.escapeControls(progress.activity()) + ": " + progress.rows();
    line.showOrLog(text);
  }

  /// Erases the progress line before other output, and restarts the interval.
  void clear() {
    last = nanos.getAsLong();
    line.clear();
  }
}
