package meridian.shell;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.model.Change;

/// Prints the changes of a prefix as they arrive.
final class WatchCommand {
  private static final List<String> COLUMNS =
      List.of("timestamp", "type", "key", "value", "old", "token");

  private final Printer printer;
  private final ByteFormatter text;
  private final PrintWriter out;
  private final PrintWriter err;
  private boolean hasPrinted;

  WatchCommand(Printer printer, ByteFormatter text, PrintWriter out, PrintWriter err) {
    this.printer = printer;
    this.text = text;
    this.out = out;
    this.err = err;
  }

  /// Runs until the limit is reached, the thread is interrupted or the output is closed.
  void run(Database database, Statement.Watch statement) {
    try (Watch watch = database.watch(statement.range(), statement.from())) {
      err.printf("watching from %s; press Ctrl-C to stop%n", watch.start()).flush();
      try {
        follow(watch, statement.limit());
      } catch (PermanentException ended) {
        if (!Thread.currentThread().isInterrupted()) {
          throw ended;
        }
      }
      // Print no resume token after an output error: resuming from it would skip changes that were
      // received but never printed.
      if (!out.checkError()) {
        err.println("to continue, watch the same prefix after " + watch.token());
      }
    }
  }

  private void follow(Watch watch, long limit) {
    long printed = 0;
    while (printed < limit && !out.checkError() && !Thread.currentThread().isInterrupted()) {
      Revision revision = watch.next();
      if (!revision.changes().isEmpty()) {
        print(revision);
      }
      printed += revision.changes().size();
    }
  }

  private void print(Revision revision) {
    List<List<Optional<String>>> rows = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (Change change : revision.changes()) {
      String type = revision.isSnapshot() ? "snapshot" : change.isDeletion() ? "delete" : "put";
      boolean isLast = rows.size() == revision.changes().size() - 1;
      rows.add(
          List.of(
              Optional.of(change.timestamp().toString()),
              Optional.of(type),
              Optional.of(text.of(change.key())),
              change.value().map(text::of),
              change.oldValue().map(text::of),
              isLast ? Optional.of(revision.token()) : Optional.empty()));
      lines.add(line(type, change));
    }
    Reply reply =
        Reply.of("watch", new Table(COLUMNS, rows, Optional.of(String.join("\n", lines))));
    if (hasPrinted) {
      printer.printMore(reply);
    } else {
      printer.print(reply, false);
    }
    hasPrinted = true;
  }

  private String line(String type, Change change) {
    String value = change.value().map(now -> " = " + text.of(now)).orElse("");
    String old = change.oldValue().map(before -> " (was " + text.of(before) + ")").orElse("");
    return "%s  %s %s%s%s"
        .formatted(change.timestamp(), type, text.of(change.key()), value, old)
        .replace("\n", "\\n");
  }
}
