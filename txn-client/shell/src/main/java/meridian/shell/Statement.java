package meridian.shell;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.client.From;
import meridian.client.ReadOptions;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.Outcome;
import meridian.model.Value;
import meridian.program.Procedure;
import meridian.program.Program;

/// A parsed shell command.
sealed interface Statement {
  /// An operation on data. It runs in the open transaction, or otherwise in its own.
  sealed interface Data extends Statement {}

  /// @param how the read options, or empty for the shell's default
  record Get(Key key, Optional<ReadOptions> how) implements Data {}

  /// @param how the read options, or empty for the shell's default
  record Scan(
      KeyRange range,
      Optional<Integer> limit,
      boolean isReverse,
      Optional<ReadOptions> how,
      Shown shown)
      implements Data {
    Scan(KeyRange range, Optional<Integer> limit, boolean isReverse, Optional<ReadOptions> how) {
      this(range, limit, isReverse, how, new Shown.Rows());
    }
  }

  /// What a scan prints.
  sealed interface Shown {
    record Rows() implements Shown {}

    record Keys() implements Shown {}

    record Count() implements Shown {}

    record Prefixes(Key parent, Key delimiter) implements Shown {}
  }

  record Estimate(KeyRange range, int parts) implements Data {}

  /// Atomic writes. A single `put`, `delete` or `add` is a batch of one.
  record Batch(String name, List<Change> changes) implements Data {}

  /// A compare-and-set. An empty optional means an absent key.
  record Cas(Key key, Optional<Value> expected, Optional<Value> update) implements Data {}

  /// Shows a key's deadline or lease.
  record Ttl(Key key) implements Data {}

  /// A command for leases or locks.
  sealed interface OfLeases extends Data {
    record Grant(Duration ttl) implements OfLeases {}

    record Show(Optional<LeaseId> lease) implements OfLeases {}

    record Revoke(Optional<LeaseId> lease) implements OfLeases {}

    record TakeLock(Key key, Duration waitMax) implements OfLeases {}

    record Unlock(Key key) implements OfLeases {}

    /// Makes the open transaction depend on a lock.
    record Require(Key key) implements OfLeases {}
  }

  /// A command for programs or procedures. Each program is its own transaction.
  sealed interface OfPrograms extends Data {
    record Execute(Program program) implements OfPrograms {}

    /// Runs a procedure.
    record Call(Reference which, Map<String, Value> arguments) implements OfPrograms {}

    /// Stores a procedure.
    record Create(Procedure procedure) implements OfPrograms {}

    /// Shows one procedure, or lists all.
    record Show(Optional<Reference> which) implements OfPrograms {}

    record Drop(Reference which) implements OfPrograms {}

    /// Names a procedure.
    ///
    /// @param version empty for the latest version or, with `drop`, for all versions
    record Reference(String name, Optional<Integer> version) {}
  }

  /// @param level the isolation level, or empty for the shell's default
  record Begin(Optional<Isolation> level) implements Statement {}

  /// @param limit the number of changes after which the watch ends; the last revision is printed in
  ///   full, even if that exceeds the limit
  record Watch(KeyRange range, From from, long limit) implements Statement {}

  record Commit() implements Statement {}

  record Rollback() implements Statement {}

  /// Queries the outcome of a transaction.
  record ResolveOutcome(Outcome.Token token) implements Statement {}

  record Help(Optional<String> topic) implements Statement {}

  record Timing(Optional<Boolean> on) implements Statement {}

  record Trace(Optional<Boolean> on) implements Statement {}

  record UseFormat(Format format) implements Statement {}

  /// Shows or sets the default isolation level.
  record UseIsolation(Optional<Isolation> level) implements Statement {}

  /// Makes reads outside transactions use one snapshot of the given age, or current data if the age
  /// is empty.
  record UseSnapshot(Optional<Duration> age) implements Statement {}

  /// Shows the session's token, or resumes from another session's token.
  record UseToken(Optional<String> token) implements Statement {}

  record Quit() implements Statement {}

  /// One of the [ClusterCommands].
  record Cluster(String name, List<String> arguments) implements Statement {}

  /// One write.
  sealed interface Change {
    record Put(Key key, Value value) implements Change {}

    record PutExpiring(Key key, Value value, Duration ttl) implements Change {}

    /// @param lease the lease, or empty for the one most recently granted to this shell
    record PutLeased(Key key, Value value, Optional<LeaseId> lease) implements Change {}

    record Delete(Key key) implements Change {}

    record DeletePrefix(Key prefix) implements Change {}

    record Add(Key key, long delta) implements Change {}

    /// An addition that does not read its key.
    record Increment(Key key, long delta) implements Change {}
  }
}
