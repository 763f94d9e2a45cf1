package meridian.storage.cells;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.ShardId;

/// Classifies cells by name, for fault injection.
public final class CellNames {
  private CellNames() {}

  /// Whether the name and head of a state cell match their checksum.
  public static boolean isIntact(byte[] name, byte[] content) {
    return CellNameVerifier.isIntact(name, content);
  }

  /// Whether the cell holds a version of some key, or a block of versions.
  public static boolean isVersion(byte[] name) {
    return (StateCellNames.isVersion(name) && !KeyTrieLayer.mayBeLink(name))
        || name[0] == StateCellNames.HISTORY;
  }

  /// Returns an identifier of a cell's records that is equal on all replicas. Block boundaries
  /// differ between replicas, so all of a shard's blocks of one kind share an identifier.
  public static byte[] acrossReplicas(byte[] name) {
    boolean isBlock = name[0] == StateCellNames.HISTORY || OutcomeBlock.isBlock(name);
    return Arrays.copyOf(name, isBlock ? StateCellNames.PREFIX_BYTES : name.length);
  }

  /// Whether the cell is a list of runs, a block of a run, or part of a run's filter.
  public static boolean isOfRuns(byte[] name) {
    return name[0] >= StateCellNames.RUNS && name[0] <= StateCellNames.RUN_FILTER;
  }

  /// Returns the names and contents of the versions in a block of a run; none for other cells.
  public static List<Map.Entry<byte[], byte[]>> versionsInRun(byte[] name, byte[] content) {
    return name[0] == StateCellNames.RUN_BLOCK
        ? Loops.map(new RunBlock(content).versions(), one -> Map.entry(one.name(), one.content()))
        : List.of();
  }

  public static boolean isOutcome(byte[] name) {
    return StateCellNames.isOutcome(name);
  }

  public static boolean isVersionOf(byte[] name, ShardId shard, Key key) {
    return KeyTrieLayer.startsWith(name, KeyTrieLayer.of(shard, key).versions(key));
  }

  public static boolean isTables(byte[] name, ShardId shard) {
    return Arrays.equals(name, StateCellNames.tables(shard));
  }
}
