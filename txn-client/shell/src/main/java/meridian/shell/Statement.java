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

/// A command that was understood.
sealed interface Statement {
  /// Something to do to data: in the open transaction, or else as a transaction of its own.
  sealed interface Data extends Statement {}

  /// @param how to read; nothing for the shell's usual way
  record Get(Key key, Optional<ReadOptions> how) implements Data {}

  /// @param how to read; nothing for the shell's usual way
  record Scan(KeyRange range, int limit, boolean isReverse, Optional<ReadOptions> how)
      implements Data {}

  /// Writes that happen together. A single `put`, `delete` or `add` is a batch of one.
  record Batch(String name, List<Change> changes) implements Data {}

  /// Sets the value from one to another, where nothing is a value too.
  record Cas(Key key, Optional<Value> expected, Optional<Value> update) implements Data {}

  /// Shows a key's deadline or lease.
  record Ttl(Key key) implements Data {}

  /// Concerns leases and locks.
  sealed interface OfLeases extends Data {
    record Grant(Duration ttl) implements OfLeases {}

    record Show(Optional<LeaseId> lease) implements OfLeases {}

    record Revoke(Optional<LeaseId> lease) implements OfLeases {}

    record TakeLock(Key key, Duration waitMax) implements OfLeases {}

    record Unlock(Key key) implements OfLeases {}

    /// Makes the open transaction depend on a lock.
    record Require(Key key) implements OfLeases {}
  }

  /// Concerns programs, each of which is a transaction by itself, or procedures.
  sealed interface OfPrograms extends Data {
    record Execute(Program program) implements OfPrograms {}

    /// Runs a procedure.
    record Call(Reference which, Map<String, Value> arguments) implements OfPrograms {}

    /// Has a procedure kept.
    record Create(Procedure procedure) implements OfPrograms {}

    /// Shows one, or lists all.
    record Show(Optional<Reference> which) implements OfPrograms {}

    record Drop(Reference which) implements OfPrograms {}

    /// Names a procedure.
    ///
    /// @param version nothing for the newest or, to be dropped, for all
    record Reference(String name, Optional<Integer> version) {}
  }

  /// @param level nothing for the shell's usual one
  record Begin(Optional<Isolation> level) implements Statement {}

  /// @param limit it ends with the revision that reaches this many changes
  record Watch(KeyRange range, From from, long limit) implements Statement {}

  record Commit() implements Statement {}

  record Rollback() implements Statement {}

  /// Finds out how a transaction ended.
  record Ask(Outcome.Token token) implements Statement {}

  record Help(Optional<String> topic) implements Statement {}

  record Timing(Optional<Boolean> on) implements Statement {}

  record Trace(Optional<Boolean> on) implements Statement {}

  record UseFormat(Format format) implements Statement {}

  /// Shows the level of transactions, or changes it.
  record UseIsolation(Optional<Isolation> level) implements Statement {}

  /// Has all reads outside of transactions show one moment, so long ago; or the present again.
  record UseSnapshot(Optional<Duration> age) implements Statement {}

  /// Shows the session's token, or goes on from another session's.
  record UseToken(Optional<String> token) implements Statement {}

  record Quit() implements Statement {}

  /// Something that the cluster around the shell does.
  record Cluster(String name, List<String> arguments) implements Statement {}

  /// One write.
  sealed interface Change {
    record Put(Key key, Value value) implements Change {}

    record PutExpiring(Key key, Value value, Duration ttl) implements Change {}

    /// @param lease nothing for the one that the shell was granted last
    record PutLeased(Key key, Value value, Optional<LeaseId> lease) implements Change {}

    record Delete(Key key) implements Change {}

    record DeletePrefix(Key prefix) implements Change {}

    record Add(Key key, long delta) implements Change {}
  }
}
