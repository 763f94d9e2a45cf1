package meridian.backup.text;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.text.RowParser.Parsed;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.ReservedKeys;
import meridian.model.Write;

/// Parses and validates all rows of an import, and passes the valid ones to a consumer.
public final class ImportRun {
  private final RowParser rows;
  private final boolean skipsBad;
  private final PrintWriter err;

  /// @param skipsBad whether to report an invalid row and continue
  public ImportRun(RowParser rows, boolean skipsBad, PrintWriter err) {
    this.rows = rows;
    this.skipsBad = skipsBad;
    this.err = err;
  }

  /// @param doing the verb for progress reports, such as `imported`
  /// @throws BackupException if a row is invalid and such rows are not skipped
  public void run(String doing, Consumer<Row> to) throws IOException {
    run(doing, to, () -> {});
  }

  /// @param flush waits until all rows are stored; the total is reported only if it returns
  public void run(String doing, Consumer<Row> to, Runnable flush) throws IOException {
    var progress = new ProgressReporter(err, doing);
    long bad = 0;
    for (var parsed = rows.next(); parsed.isPresent(); parsed = rows.next()) {
      Optional<Row> row = row(parsed.get());
      if (row.isPresent()) {
        to.accept(row.get());
        progress.add(1, row.get().size());
      } else {
        bad++;
      }
    }
    flush.run();
    err.println(progress + (bad == 0 ? "" : "; " + bad + " bad rows were skipped"));
  }

  private Optional<Row> row(Parsed parsed) {
    try {
      return Optional.of(checked(parsed));
    } catch (IllegalArgumentException bad) {
      String what = "row %d is bad: %s".formatted(rows.number(), bad.getMessage());
      if (!skipsBad) {
        throw new BackupException(
            ExitCode.DATA, what + "; fix it, or skip such rows with --bad skip");
      }
      err.println(what);
      return Optional.empty();
    }
  }

  private static Row checked(Parsed parsed) {
    return switch (parsed) {
      case Parsed.Bad(String why) -> throw new IllegalArgumentException(why);
      case Parsed.Good(TextRow text) -> {
        Row row = text.toRow();
        Optional<String> complaint =
            Limits.complaintAbout(
                new Write.Put(
                    row.key(),
                    row.value().orElseThrow(),
                    row.deadline().<Lifetime>map(Lifetime.Deadline::new).orElse(Lifetime.none())));
        if (complaint.isPresent()) {
          throw new IllegalArgumentException(complaint.get());
        }
        refuseReserved(row.key());
        yield row;
      }
    };
  }

  /// Accepts the results of requests, since an export has them and they stay valid in a copy.
  private static void refuseReserved(Key key) {
    Optional<ReservedKeys> reserved =
        ReservedKeys.of(key).filter(keys -> keys != ReservedKeys.RECEIPTS);
    if (reserved.isPresent()) {
      throw new IllegalArgumentException(
          reserved.get() == ReservedKeys.SQL
              ? "the key " + key + " belongs to SQL, whose tables are copied by backup and restore"
              : reserved.get().complaint(key));
    }
  }
}
