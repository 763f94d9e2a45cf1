package meridian.sql.catalog;

import java.util.List;
import java.util.stream.Stream;

/// Where a table's keys are. Each number is that of a [Definition.Tablespace], or
/// [#DEFAULT_TABLESPACE].
public sealed interface Placement {
  /// Stands for `pg_default`, whose keys have no tablespace's prefix.
  long DEFAULT_TABLESPACE = 0;

  static Placement inDefault() {
    return Copies.in(DEFAULT_TABLESPACE);
  }

  /// The tablespace whose keys identify the table's rows and hold their locks.
  long primary();

  /// All tablespaces that have a stamp of the table, the primary one first.
  List<Long> holders();

  default boolean isDefault() {
    return equals(inDefault());
  }

  /// Each holder has the whole table, and each commit writes to all (rule C27).
  ///
  /// @param isReplicated whether every tablespace is to have a replica
  /// @param replicas the complete copies besides the primary one
  /// @param filling the copies that are written, but not yet read
  record Copies(long primary, boolean isReplicated, List<Long> replicas, List<Long> filling)
      implements Placement {
    public Copies {
      replicas = replicas.stream().sorted().toList();
      filling = filling.stream().sorted().toList();
    }

    public static Copies in(long tablespace) {
      return new Copies(tablespace, false, List.of(), List.of());
    }

    public static Copies replicatedIn(List<Long> tablespaces) {
      return new Copies(DEFAULT_TABLESPACE, true, tablespaces, List.of());
    }

    public List<Long> complete() {
      return Stream.concat(Stream.of(primary), replicas.stream()).toList();
    }

    @Override
    public List<Long> holders() {
      return Stream.concat(complete().stream(), filling.stream()).toList();
    }

    public Copies filling(List<Long> others) {
      return new Copies(primary, isReplicated, replicas, others);
    }
  }
}
