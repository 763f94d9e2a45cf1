package meridian.sql.engine.session;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.sql.engine.PreparedQuery;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import org.jspecify.annotations.Nullable;

/// Runs a change together with its [Sequel], so that they share their round trips.
///
/// The store sees one statement, in which each execution sees the changes of the earlier ones. The
/// client then receives the answers one at a time. If an execution fails, none of them has an
/// effect. The earlier ones are still answered, because its error then aborts the transaction
/// anyway.
final class StatementBatch {
  private static final int EXECUTIONS_MAX = 5_000;
  private static final int BYTES_MAX = 8 << 20;

  private final Environment environment;
  private final Transactions transactions;

  /// Present while executions have run that the client has yet to ask for.
  private @Nullable Answers pending;

  /// A statement whose executions have together exceeded a limit that each may be within.
  private @Nullable Prepared tooLarge;

  StatementBatch(Environment environment, Transactions transactions) {
    this.environment = environment;
    this.transactions = transactions;
  }

  /// @param alone runs the portal's statement by itself
  StatementResult execute(Portal portal, Sequel sequel, Supplier<StatementResult> alone) {
    Prepared statement = portal.binding().statement();
    if (statement.request instanceof Request.RollbackTo
        || (statement.request instanceof Request.End end && !end.commits())) {
      clear();
    }
    if (pending == null && canJoin(statement, sequel)) {
      List<Arguments> all = arguments(portal, sequel);
      if (all.size() > 1) {
        run(portal, all);
      }
    }
    Answers answers = pending;
    if (answers == null) {
      return alone.get();
    }
    StatementResult result = answers.next(portal);
    if (answers.isEmpty()) {
      clear();
    }
    return result;
  }

  /// Throws if executions have run that the client has not asked for.
  void requireAnswered() {
    if (pending != null) {
      throw abandoned();
    }
  }

  void abandon() {
    if (pending != null) {
      pending.queue.clear();
      pending.failure = abandoned();
    }
  }

  void clear() {
    if (pending != null) {
      pending.memory.close();
      pending = null;
    }
  }

  private static SqlError abandoned() {
    return SqlState.QUERY_CANCELED.error("a batch of this transaction was interrupted: roll back");
  }

  private boolean canJoin(Prepared statement, Sequel sequel) {
    Settings settings = environment.settings;
    if (transactions.block().isEmpty()
        || statement.equals(tooLarge)
        || !(statement.request instanceof Request.Data(var parsed))
        || !(parsed.statement() instanceof Statement.Change)
        || parsed.asOf().isPresent()
        || settings.isOn(Setting.TRANSACTION_READ_ONLY)) {
      return false;
    }
    PreparedQuery plan = transactions.bind(statement::plan);
    boolean canDeadlock =
        !plan.isPlainInsert()
            && (settings.isReadCommitted() || !settings.duration(Setting.LOCK_TIMEOUT).isZero());
    return plan.gainsFromSeries() && (sequel.isBatch() || !canDeadlock);
  }

  private static List<Arguments> arguments(Portal portal, Sequel sequel) {
    var all = new ArrayList<>(List.of(portal.binding().arguments()));
    Iterator<Arguments> later = sequel.arguments().iterator();
    while (all.size() < EXECUTIONS_MAX && portal.copiedBytes < BYTES_MAX && later.hasNext()) {
      all.add(later.next());
      portal.copiedBytes += all.getLast().bytes();
    }
    return all;
  }

  private void run(Portal portal, List<Arguments> all) {
    try {
      var _ =
          environment.awaitingLocks(
              () -> transactions.write(portal, true, false, running -> run(portal, all, running)));
    } catch (SqlError failed) {
      if (failed.state().equals(SqlState.PROGRAM_LIMIT_EXCEEDED.code())
          && transactions.block().orElseThrow().state.isLarge) {
        tooLarge = portal.binding().statement();
        portal.copiedBytes = 0;
        clear();
        return;
      }
      // Only the error of one execution can wait for its turn. Any other concerns the first.
      if (pending == null
          || !failed.equals(pending.failure)
          || failed.state().matches("(40|57)...")) {
        throw failed;
      }
    }
    requireNonNull(pending).takeNotices();
  }

  /// A replay of the transaction runs this again, in another portal, and compares the answers.
  private long run(Portal portal, List<Arguments> all, Running running) {
    Prepared statement = portal.binding().statement();
    PreparedQuery plan = statement.plan(running);
    Optional<Answers> kept = Optional.empty();
    if (running.isIn(portal)) {
      clear();
      pending = new Answers(statement.source().text());
      kept = Optional.of(pending);
    }
    List<List<@Nullable Object>> parameters = decoded(all, plan, running);
    // A trigger may set a parameter such as DateStyle. The later arguments are then decoded again.
    Map<String, String> settings = environment.settings.reported();
    long executions = 0;
    try {
      Iterator<StatementResult> results = plan.executeEach(parameters, running, running.memory());
      while (settings.equals(environment.settings.reported()) && results.hasNext()) {
        record(results.next(), kept, running);
        executions++;
        environment.cancellation.restartTimeout();
      }
    } catch (SqlError failed) {
      kept.ifPresent(answers -> answers.failure = failed);
      throw failed;
    } finally {
      running.storage().draws().giveBack();
    }
    return executions;
  }

  /// Stops before any later arguments that are invalid, which then fail in their own turn.
  private static List<List<@Nullable Object>> decoded(
      List<Arguments> all, PreparedQuery plan, Running running) {
    var parameters = new ArrayList<List<@Nullable Object>>();
    try {
      all.forEach(one -> parameters.add(one.as(plan.parameterTypes(), running)));
    } catch (SqlError invalid) {
      if (parameters.isEmpty()) {
        throw invalid;
      }
    }
    return parameters;
  }

  private void record(StatementResult result, Optional<Answers> kept, Running running) {
    Optional<Attempt> attempt = running.state.attempt;
    List<Field> fields = result.fields().orElse(List.of());
    attempt.ifPresent(hash -> hash.addRow(new Object[] {result.count()}, fields, running));
    result
        .rows()
        .forEach(
            row -> {
              attempt.ifPresent(hash -> hash.addRow(row, fields, running));
              kept.ifPresent(answers -> answers.rows.add(row));
            });
    kept.ifPresent(answers -> answers.add(result));
  }

  /// @param noticesEnd how many notices the executions up to this one have raised
  private record Answer(
      String command, Optional<List<Field>> fields, long count, long rowsEnd, int noticesEnd) {}

  /// The answers of one run, and then its error, if it has failed.
  private final class Answers {
    final ArrayDeque<Answer> queue = new ArrayDeque<>();
    final Memory memory = environment.options.memory().get();
    final RowBuffer rows = new RowBuffer(memory.open());
    @Nullable SqlError failure;
    private final String text;
    private List<Session.Notice> notices = List.of();
    private long rowsSent;
    private int noticesSent;

    Answers(String text) {
      this.text = text;
    }

    void add(StatementResult result) {
      queue.add(
          new Answer(
              result.command(),
              result.fields(),
              result.count(),
              rows.size(),
              environment.notices.size()));
    }

    void takeNotices() {
      notices = List.copyOf(environment.notices);
      environment.notices.clear();
    }

    boolean isEmpty() {
      return queue.isEmpty() && failure == null;
    }

    StatementResult next(Portal portal) {
      if (!portal.binding().statement().source().text().equals(text)) {
        throw abandoned();
      }
      Answer answer = queue.poll();
      int noticesEnd = answer == null ? notices.size() : answer.noticesEnd();
      environment.notices.addAll(notices.subList(noticesSent, noticesEnd));
      noticesSent = noticesEnd;
      if (answer == null) {
        throw requireNonNull(failure);
      }
      var own = new RowBuffer(portal.memory().open());
      while (rowsSent < answer.rowsEnd()) {
        own.add(rows.get(rowsSent++));
      }
      return new StatementResult(answer.command(), answer.fields(), own.reader(), answer.count());
    }
  }
}
