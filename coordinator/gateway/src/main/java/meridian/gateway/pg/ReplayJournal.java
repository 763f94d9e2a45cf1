package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Sha256;
import meridian.sql.OutdatedReadsException;
import meridian.sql.SqlSession;
import meridian.sql.TransactionReplay;
import org.h2.value.Value;

/// The statements of a transaction, with a hash of each answer.
///
/// PostgreSQL's applications expect to wait for locks, and seldom retry. So a transaction that
/// loses a conflict runs again, and commits if every answer is the same. The client has then seen
/// exactly the answers of the transaction that commits, which keeps it serializable.
final class ReplayJournal {
  private static final int BYTES_MAX = 1 << 20;
  private static final int ENTRY_BYTES = 128;

  private record Entry(SqlSession.Work<Result> statement, String answer) {}

  private final TransactionReplay replay;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private boolean isComplete = true;

  ReplayJournal(TransactionReplay replay) {
    this.replay = replay;
  }

  /// Gives up replay for this transaction.
  void discard() {
    isComplete = false;
    entries.clear();
  }

  /// Runs a statement, and records its result or its error.
  ///
  /// @param size the memory that its text and parameters take
  Result run(SqlSession.Work<Result> statement, long size) throws SQLException {
    bytes += ENTRY_BYTES + size;
    if (!isComplete || bytes > BYTES_MAX) {
      discard();
      return statement.run();
    }
    SqlSession.Work<Result> repeatable = replay.withSameSequenceValues(statement);
    try {
      Result result = repeatable.run();
      entries.add(new Entry(repeatable, hash(result)));
      return result;
    } catch (OutdatedReadsException conflict) {
      entries.add(new Entry(repeatable, hash(conflict.unconfirmed())));
      throw confirmed(conflict);
    } catch (SQLException failure) {
      if (isAboutData(failure)) {
        entries.add(new Entry(repeatable, hash(failure)));
      } else {
        discard();
      }
      throw failure;
    }
  }

  /// Checks whether a statement's error was caused only by outdated reads, by replaying the
  /// transaction on current data. If every statement gives the same answer again, the error is
  /// genuine and is returned. Otherwise returns the replay's failure, normally `conflict`.
  private SQLException confirmed(OutdatedReadsException conflict) {
    try {
      replay.rehearse(() -> repeatAnswers(conflict));
      return conflict.unconfirmed();
    } catch (SQLException failure) {
      discard();
      return failure;
    }
  }

  /// Commits the transaction by running it again.
  ///
  /// @param failure the error of the first commit, which is rethrown if a replay is not possible
  void recover(SQLException failure) throws SQLException {
    // Only a serialization failure (40001) proves that the transaction has not committed.
    if (!isComplete || !"40001".equals(failure.getSQLState())) {
      throw failure;
    }

    replay.commit(() -> repeatAnswers(failure));
  }

  private boolean repeatAnswers(SQLException ifDifferent) throws SQLException {
    for (Entry entry : entries) {
      if (!answer(entry.statement()).equals(entry.answer())) {
        throw ifDifferent;
      }
    }
    return true;
  }

  private static String answer(SqlSession.Work<Result> statement) throws SQLException {
    try {
      return hash(statement.run());
    } catch (SQLException failure) {
      if (!isAboutData(failure)) {
        throw failure;
      }
      return hash(failure);
    }
  }

  /// Whether an error stems from the statement or its data, rather than from the cluster, a lack of
  /// memory or a cancellation.
  private static boolean isAboutData(SQLException failure) {
    return Stream.of("08", "40", "53", "55P03", "57")
        .noneMatch(String.valueOf(failure.getSQLState())::startsWith);
  }

  private static String hash(SQLException failure) {
    return hash(failure.getSQLState() + failure.getMessage(), List.of());
  }

  private static String hash(Result result) throws SQLException {
    return hash(result.tag(0) + result.columns(), result.buffer());
  }

  private static String hash(String heading, Iterable<List<Value>> rows) {
    var digest = Sha256.start();
    digest.update(heading.getBytes(UTF_8));
    for (List<Value> row : rows) {
      row.forEach(
          value -> digest.update(("," + value.getSQL(Value.DEFAULT_SQL_FLAGS)).getBytes(UTF_8)));
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
