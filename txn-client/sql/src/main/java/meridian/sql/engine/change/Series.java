package meridian.sql.engine.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.exec.Compiler;
import meridian.sql.engine.exec.Operator;
import meridian.sql.engine.table.Cost;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The runs of one change with several lists of parameters. Each is a statement of its own, which
/// sees the changes of the earlier ones. What they will probably read is fetched beforehand, in a
/// few rounds for all of them. A wrong guess only costs further rounds.
///
/// The [Foresight] covers the rows of the source and their constraints. If a run still has to ask
/// the store, as for a trigger or a function, the remaining runs are rehearsed whole.
public final class Series {
  /// The context of the statement to which all runs belong.
  public interface Host extends StorageContext {
    /// Returns the context of another command of that statement.
    Host with(Storage command);

    /// Does some work [without requests][Storage#forRehearsal], and undoes its effects.
    void rehearse(long stepsMax, Consumer<Host> work);
  }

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

  /// How often the runs of one series are rehearsed whole. Each time finds the reads that depend on
  /// those of the last.
  private static final int REHEARSALS_MAX = 8;

  /// The rows, batches and iterations of loops that a rehearsal allows for each run.
  private static final int REHEARSED_STEPS_MAX = 1_000;

  /// A run with more rows reads ahead well enough by itself.
  private static final int REHEARSED_ROWS_MAX = 64;

  /// Rows beyond this size are not kept in advance.
  private static final long BYTES_MAX = 32 << 20;

  private final CommandOperator command;
  private final ChangeOperator change;
  private final Compiler compiler;
  private final List<List<@Nullable Object>> parameters;
  private final Host whole;
  private final Memory memory;

  /// The sources of the first runs, if they have been computed early.
  private final List<Operator> early = new ArrayList<>();

  private Memory ofRun;
  private long bytes;
  private int done;
  private int rehearsals;

  /// Whether the last run has asked the store. The first does not count, since it also reads what
  /// all runs share.
  private boolean hasAsked;

  Series(
      CommandOperator command,
      ChangeOperator change,
      Compiler compiler,
      List<List<@Nullable Object>> parameters,
      Host whole,
      Memory memory) {
    this.command = command;
    this.change = change;
    this.compiler = compiler;
    this.parameters = parameters;
    this.whole = whole;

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
    if (hasAsked && parameters.size() - done > 1 && !whole.storage().isLarge()) {
      rehearseRest();
    }
    Cost cost = whole.storage().cost();
    long rounds = cost.rounds();
    CommandOperator.Output output = run(done++, whole);
    hasAsked = done > 1 && cost.rounds() > rounds;
    return output;
  }

  private CommandOperator.Output run(int number, Host host) {
    Frame frame = newFrame(parameters.get(number), host.with(host.storage().next()));
    return command.change(
        frame, number < early.size() ? Optional.of(early.get(number)) : Optional.empty());
  }

  private void rehearseRest() {
    Storage storage = whole.storage();
    while (rehearsals++ < REHEARSALS_MAX) {
      long misses = storage.misses();
      whole.rehearse((long) REHEARSED_STEPS_MAX * (parameters.size() - done), this::runRest);
      if (storage.misses() == misses) {
        return;
      }
      storage.readMissed();
    }
  }

  private void runRest(Host rehearsal) {
    for (int number = done; number < parameters.size(); number++) {
      whole.checkCanceled();
      try {
        var _ = run(number, rehearsal);
      } catch (SqlError failed) {
        // The run itself reports the error, if it is real.
      }
    }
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
    StorageContext rehearsal = whole.with(storage.forRehearsal());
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
