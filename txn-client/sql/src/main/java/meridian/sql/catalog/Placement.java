package meridian.sql.catalog;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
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

  /// Each row is in the tablespace that the first column of its primary key names, and so are its
  /// index entries, except those of [global][#isGlobal] indexes.
  ///
  /// @param homes the tablespaces by name, including `pg_default`
  record ByColumn(SortedMap<String, Long> homes) implements Placement {
    public ByColumn {
      homes = Collections.unmodifiableSortedMap(new TreeMap<>(homes));
    }

    @Override
    public long primary() {
      return DEFAULT_TABLESPACE;
    }

    @Override
    public List<Long> holders() {
      return homes.values().stream().sorted().toList();
    }

    /// Returns the column that names a row's tablespace, unless the table lacks its primary key.
    public static Optional<ColumnDefinition> column(TableDefinition table) {
      return table.index(IndexDefinition.ROWS).map(key -> table.columnAt(key.places().getFirst()));
    }

    public static String keyRequirement(String table) {
      return "the rows of %s are placed by a column: it must be a text, and the first of the primary key"
          .formatted(table);
    }

    /// Whether an index is in `pg_default`, because it is unique across the tablespaces.
    public static boolean isGlobal(TableDefinition table, IndexDefinition index) {
      return table.placement() instanceof ByColumn
          && index.kind() != IndexDefinition.Kind.PLAIN
          && (index.computed().isPresent()
              || column(table).orElseThrow().place() != index.places().getFirst());
    }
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
