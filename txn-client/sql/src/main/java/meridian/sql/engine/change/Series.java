package meridian.sql.engine.change;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.exec.Compiler;
import meridian.sql.engine.exec.Operator;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The runs of one change with several lists of parameters. Each is a statement of its own, which
/// sees the changes of the earlier ones. What they will probably read is fetched beforehand, in a
/// few rounds for all of them. A wrong guess only costs further rounds.
public final class Series {
  /// How the rows that the runs will change are known in advance.
  public enum Foresight {
    /// They are not known.
    NONE,
    /// The source has no effects, so it can be run on the transaction's cache to see what is
    /// missing.
    REHEARSAL,
    /// The source reads no table, and nothing can notice if it is computed early.
    EARLY_ROWS
  }

  /// Enough for a search of an index, its rows, and a join with another index.
  private static final int ROUNDS_MAX = 5;

  /// A run with more rows reads ahead well enough by itself.
  private static final int REHEARSED_ROWS_MAX = 64;

  /// Rows beyond this size are not kept in advance.
  private static final long BYTES_MAX = 32 << 20;

  private final ChangeOperator change;
  private final Compiler compiler;
  private final List<List<@Nullable Object>> parameters;
  private final StorageContext whole;
  private final Function<Storage, StorageContext> contexts;
  private final Memory memory;

  /// The sources of the next runs, if they have been computed early.
  private final ArrayDeque<Operator> early = new ArrayDeque<>();

  private Memory ofRun;
  private long bytes;
  private int done;

  /// @param contexts gives `whole` another command's storage
  Series(
      ChangeOperator change,
      Compiler compiler,
      List<List<@Nullable Object>> parameters,
      StorageContext whole,
      Function<Storage, StorageContext> contexts,
      Memory memory) {
    this.change = change;
    this.compiler = compiler;
    this.parameters = parameters;
    this.whole = whole;
    this.contexts = contexts;
    this.memory = memory;
    this.ofRun = memory.nested();
  }

  public void readAhead(Foresight foresight) {
    switch (foresight) {
      case NONE -> {}
      case REHEARSAL -> change.readAhead(rehearsedRows(), whole, ofRun);
      case EARLY_ROWS -> change.readAhead(earlyRows(), whole, ofRun);
    }
  }

  /// Makes the next change. Its rows can be read until the next call.
  public CommandOperator.Output next() {
    StorageContext context = contexts.apply(whole.storage().next());
    Frame frame = newFrame(parameters.get(done++), context);
    var after = new AfterEvents(context, ofRun);
    var returned = new RowBuffer(ofRun.open());
    Operator source = early.isEmpty() ? change::source : early.remove();
    long count = change.new Run(source, frame, after, returned::add).finish();
    after.fire();
    return new CommandOperator.Output(returned.reader(), count);
  }

  private Frame newFrame(List<@Nullable Object> values, StorageContext context) {
    context.checkCanceled();
    ofRun.close();
    ofRun = memory.nested();
    return compiler.newFrame(context, values, ofRun);
  }

  private List<@Nullable Object[]> earlyRows() {
    var all = new ArrayList<@Nullable Object[]>();
    for (int i = 0; i < parameters.size() && bytes < BYTES_MAX; i++) {
      var rows = new ArrayList<@Nullable Object[]>();
      try {
        change.source(newFrame(parameters.get(i), whole)).forEach(rows::add);
      } catch (SqlError failed) {
        early.add(
            _ -> {
              throw failed;
            });
        break;
      }
      early.add(_ -> Batches.of(rows.iterator()));
      keep(rows, all);
    }
    return all;
  }

  private List<@Nullable Object[]> rehearsedRows() {
    Storage storage = whole.storage();
    StorageContext rehearsal = contexts.apply(storage.forRehearsal());
    var all = new ArrayList<@Nullable Object[]>();
    List<List<@Nullable Object>> open = parameters;
    for (int round = 0; round < ROUNDS_MAX && !open.isEmpty(); round++) {
      var incomplete = new ArrayList<List<@Nullable Object>>();
      for (List<@Nullable Object> values : open) {
        long misses = storage.misses();
        List<@Nullable Object[]> rows = rehearse(newFrame(values, rehearsal));
        if (storage.misses() > misses) {
          incomplete.add(values);
        } else if (bytes < BYTES_MAX) {
          keep(rows, all);
        }
      }
      open = incomplete;
      if (!open.isEmpty()) {
        storage.readMissed();
      }
    }
    return all;
  }

  private List<@Nullable Object[]> rehearse(Frame frame) {
    try {
      return change.source(frame).next(REHEARSED_ROWS_MAX);
    } catch (SqlError failed) {
      return List.of(); // The run itself reports the error, if it is real.
    }
  }

  private void keep(List<@Nullable Object[]> rows, List<@Nullable Object[]> all) {
    all.addAll(rows);
    bytes += rows.stream().mapToLong(Memory::sizeOf).sum();
  }
}
