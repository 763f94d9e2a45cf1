package meridian.simulate;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.program.Program;
import meridian.program.ProgramEnd.Returning;
import meridian.sim.Chance;
import meridian.simulate.History.Op;
import meridian.txn.Session;

/// What clients do in a run, and how to tell from what they saw whether the store was right.
interface Workload {
  /// One transaction, run anew for each attempt.
  interface Script {
    void run(Tx tx);

    /// Told when an attempt has committed, and nothing it saw can have been wrong.
    default void committed() {}

    /// Told after that, if the attempt has a commit timestamp.
    default void committedAt(Timestamp ts) {}

    /// The weakest level at which all that is checked of it holds.
    default Isolation weakest() {
      return Isolation.PARALLEL_SNAPSHOT;
    }

    /// Whether it writes nothing.
    default boolean isReadOnly() {
      return isSingleRead();
    }

    /// Whether it is one read and nothing else.
    default boolean isSingleRead() {
      return false;
    }
  }

  /// A transaction that is sent as a program.
  interface Sent extends Script {
    Program program();

    default Map<String, Value> arguments() {
      return Map.of();
    }

    /// What it did, in its order.
    ///
    /// @param returned what it has told; empty where nobody knows whether it was run: then what it
    ///   would have written
    List<Op> ops(List<Returning> returned);

    @Override
    default void run(Tx tx) {
      throw new IllegalStateException("it is run by the servers");
    }
  }

  /// Statements of SQL, which wait for their answers.
  interface Sql extends Script {
    void run(SqlClient sql) throws SQLException;

    @Override
    default void run(Tx tx) {
      throw new IllegalStateException("it is run over JDBC");
    }
  }

  String name();

  /// Transactions that come before all others, one after the other, until each has committed.
  default List<Script> setup() {
    return List.of();
  }

  /// What each process of this workload runs beside its scripts. Tasks may write only if there are
  /// no scripts, since all commits of a session count as attempts of its current script.
  default List<ClientTask> tasks(Session session, Fleet fleet, Chance chance) {
    return List.of();
  }

  /// Whether a client has something to do now.
  default boolean hasNext() {
    return true;
  }

  /// The next transaction of a client.
  ///
  /// @param chance of this client
  Script next(Chance chance);

  /// Transactions that come after all others, in a store that is left in peace.
  default List<Script> finish() {
    return List.of();
  }

  /// Where to cut shards, given a text that begins with a lowercase letter.
  default Key cutNear(Key drawn) {
    return drawn;
  }

  /// What is wrong, beyond what the history shows.
  default Optional<String> complaint() {
    return Optional.empty();
  }
}
