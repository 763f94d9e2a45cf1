package meridian.simulate.workload;

import java.util.List;
import java.util.Map;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramEnd.Returning;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.ClientHistory.Op;
import meridian.simulate.oracle.WorkloadInvariants;
import meridian.txn.Session;

/// Generates the clients' transactions, and checks workload-specific invariants on their results.
public interface Workload extends WorkloadInvariants {
  /// One transaction, run anew for each attempt.
  interface Script {
    void run(RecordingTransaction tx);

    /// Called when an attempt has committed, so its reads must be valid.
    default void committed() {}

    /// Called after [#committed], if the attempt has a commit timestamp.
    default void committedAt(Timestamp ts) {}

    /// Returns the weakest isolation level at which this script's checks hold.
    default Isolation weakest() {
      return Isolation.PARALLEL_SNAPSHOT;
    }

    /// Whether the transaction writes nothing.
    default boolean isReadOnly() {
      return isSingleRead();
    }

    /// Whether the transaction consists of a single read.
    default boolean isSingleRead() {
      return false;
    }
  }

  /// A transaction that is sent as a program.
  interface ProgramScript extends Script {
    Program program();

    default Map<String, Value> arguments() {
      return Map.of();
    }

    /// Returns the program's operations for the history, in order.
    ///
    /// @param returned the program's results; empty if it is not known to have committed, and then
    ///   only its intended writes are listed
    List<Op> ops(List<Returning> returned);

    @Override
    default void run(RecordingTransaction tx) {
      throw new IllegalStateException("it is run by the servers");
    }
  }

  /// A script of blocking SQL statements.
  interface Sql extends Script {
    void run(SqlClient sql);

    @Override
    default void run(RecordingTransaction tx) {
      throw new IllegalStateException("it is run in a SQL session");
    }
  }

  /// Returns the setup transactions. They run first and in order, each retried until it commits.
  default List<Script> setup() {
    return List.of();
  }

  /// Returns the background tasks of each client process. Tasks may write only if there are no
  /// scripts, since all commits of a session count as attempts of its current script.
  default List<ClientTask> tasks(Session session, SimulatedCluster cluster, SeededRandom chance) {
    return List.of();
  }

  /// Whether a client has something to do now.
  default boolean hasNext() {
    return true;
  }

  /// Returns a client's next transaction.
  ///
  /// @param chance the client's random source
  Script next(SeededRandom chance);

  /// Returns the final transactions, which run after all others and without faults.
  default List<Script> finish() {
    return List.of();
  }

  /// Maps a random key that begins with a lowercase letter to a split key for this workload.
  default Key splitKeyNear(Key drawn) {
    return drawn;
  }
}
