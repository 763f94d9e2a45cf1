package meridian.sql;

import java.math.BigInteger;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.model.ErrorReason;
import meridian.model.Value;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.TableKeys;
import meridian.sql.h2.Engine;
import meridian.sql.h2.LastSequenceValues;
import meridian.sql.h2.snapshot.TableCheck;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.Token;

/// Maintenance operations that run outside user transactions, on tables of any size: CHECK TABLE,
/// REINDEX, snapshot reads and sequence restarts.
public record TableMaintenance(Database kv, Engine engine) {
  /// Checks, in one snapshot, that tables are consistent with their indexes and foreign keys.
  ///
  /// @return an H2 query that yields the findings
  String check(List<List<String>> tables) throws SQLException {
    var problems = new ArrayList<String>();
    withSnapshot(
        (then, definitions) -> {
          for (List<String> name : tables) {
            String table = engine.searchPath().in(definitions.catalog()).relation(name);
            var check = new TableCheck(definitions, table, then);
            List<TableCheck.Problem> found = check.problems();
            found.forEach(problem -> problems.add(row(problem.where(), problem.what())));
            if (found.isEmpty()) {
              problems.add(row(table, check.rows() + " rows, all well"));
            }
          }
        });
    return "SELECT * FROM (VALUES " + String.join(", ", problems) + ") AS checked(place, finding)";
  }

  private static String row(String place, String finding) {
    return "(%s, %s)".formatted(Token.literal(place), Token.literal(finding));
  }

  /// Collects the statistics of the named tables, or of all. Like PostgreSQL, it skips those that
  /// the user may not change.
  void analyze(List<String> names) throws SQLException {
    var tables =
        new ArrayList<Definition.Named>(
            names.isEmpty() ? engine.catalog().all(TableDefinition.class) : List.of());
    for (String name : names) {
      tables.add(
          engine
              .catalog()
              .named(name)
              .orElseThrow(() -> new SQLException("there is no table " + name, "42S02")));
    }
    for (Definition.Named table : tables) {
      try {
        engine.statistics().orElseThrow().analyze(keysOf(table));
      } catch (MeridianException failed) {
        if (failed.errorReason() != ErrorReason.PERMISSION_DENIED) {
          throw SqlErrorTranslator.translated(failed, engine.catalog());
        }
      }
    }
  }

  private static TableKeys keysOf(Definition.Named relation) {
    return relation instanceof TableDefinition table
        ? table.keys()
        : new TableKeys(relation.number(), Placement.inDefault());
  }

  /// An operation on a snapshot.
  public interface SnapshotWork {
    /// @param definitions an engine loaded with the snapshot's catalog
    void run(Snapshot then, Engine definitions) throws SQLException;
  }

  /// Runs work on a current snapshot, without a transaction or its time limit.
  public void withSnapshot(SnapshotWork work) throws SQLException {
    try (Snapshot then =
            kv.snapshotAt(kv.afterAllCommits(SqlKeyLayout.keysOf(engine.databaseId())));
        var definitions = engine.emptyCopy()) {
      definitions.install(kv.read(then.reads(), engine.databaseId()::catalog));
      work.run(then, definitions);
    } catch (MeridianException failed) {
      throw SqlErrorTranslator.translated(failed, engine.catalog());
    } catch (IllegalArgumentException damaged) {
      throw new SQLException(
          "the store contains a corrupt row: " + damaged.getMessage(), "XX001", damaged);
    }
  }

  /// Restarts a sequence at a new value. Other sessions first use up the values that they have
  /// reserved.
  ///
  /// @param isTransactional whether the new counter commits with the open transaction
  void restart(Control.Restart restart, boolean isTransactional) throws SQLException {
    restart(sequence(restart), restart.next(), isTransactional);
  }

  private void restart(Definition.Sequence sequence, BigInteger next, boolean isTransactional)
      throws SQLException {
    BigInteger[] given =
        next.subtract(BigInteger.valueOf(sequence.first()))
            .divideAndRemainder(BigInteger.valueOf(sequence.step()));
    boolean isOne =
        given[1].signum() == 0
            && given[0].signum() >= 0
            && given[0].bitLength() < Long.SIZE
            && given[0].compareTo(sequence.count()) <= 0; // equal if the sequence is exhausted
    if (!isOne) {
      throw new SQLException(
          "%s has start %d, increment %d and limit %d: it cannot restart with %d"
              .formatted(sequence.name(), sequence.first(), sequence.step(), sequence.last(), next),
          "90009");
    }
    long taken = given[0].longValueExact();
    if (isTransactional) {
      engine.sequences().restartInTransaction(sequence, taken);
    } else if (!engine.sequences().restart(sequence, taken)) {
      try {
        kv.put(SqlKeyLayout.counter(sequence.number()), Value.number(taken));
      } catch (MeridianException failed) {
        throw SqlErrorTranslator.translated(failed, engine.catalog());
      } finally {
        engine.sequences().discardShared(sequence);
      }
    }
  }

  /// Returns the last value that any session has reserved from a sequence, unless there is none.
  Optional<Long> lastReserved(Definition.Sequence sequence, ReadOptions reads) throws SQLException {
    try {
      long taken =
          engine
              .sequences()
              .uncommittedCount(sequence)
              .orElseGet(
                  () ->
                      kv.get(SqlKeyLayout.counter(sequence.number()), reads)
                          .map(value -> value.asNumber().orElse(0))
                          .orElse(0L));
      return taken == 0
          ? Optional.empty()
          : Optional.of(
              sequence.first()
                  + (BigInteger.valueOf(taken).min(sequence.count()).longValue() - 1)
                      * sequence.step());
    } catch (MeridianException failed) {
      throw SqlErrorTranslator.translated(failed, engine.catalog());
    }
  }

  void setSequence(String name, long value, boolean isCalled) throws SQLException {
    Definition.Sequence sequence = sequence(name);
    if (value < sequence.least() || value > sequence.most()) {
      throw new SQLException(
          "value %d is out of bounds for sequence %s (%d..%d)"
              .formatted(value, name, sequence.least(), sequence.most()),
          "22003");
    }
    BigInteger skipped = BigInteger.valueOf(isCalled ? sequence.step() : 0);
    restart(sequence, BigInteger.valueOf(value).add(skipped), false);
    if (isCalled) {
      LastSequenceValues.setCurrent(engine, sequence.number(), value);
    }
  }

  private Definition.Sequence sequence(String name) throws SQLException {
    return engine
        .catalog()
        .named(name)
        .filter(Definition.Sequence.class::isInstance)
        .map(Definition.Sequence.class::cast)
        .orElseThrow(() -> new SQLException("there is no sequence " + name, "90036"));
  }

  private Definition.Sequence sequence(Control.Restart restart) throws SQLException {
    String relation = engine.searchPath().relation(restart.name());
    if (restart.column().isEmpty()) {
      return sequence(relation);
    }
    Optional<Definition.Named> named = engine.catalog().named(relation);
    String name = restart.column().get();
    if (named.orElse(null) instanceof TableDefinition table) {
      for (ColumnDefinition column : table.columns()) {
        if (column.name().equalsIgnoreCase(name)
            && column.filling() instanceof Filling.Identity(long number, boolean isAlways)) {
          return (Definition.Sequence) engine.catalog().get(number);
        }
      }
    }
    throw new SQLException("%s has no identity column %s".formatted(relation, name), "42S22");
  }
}
