package meridian.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import meridian.backup.KeyUtils;
import meridian.bench.BenchmarkException;
import meridian.config.BadConfig;
import meridian.config.ClusterFile;
import meridian.launch.ClusterSpec;
import meridian.model.Key;

/// The size of a cluster that the benchmark starts. Nodes listen on loopback, and shards divide the
/// alphabet, over which keys are spread evenly.
///
/// @param nodes 1 to 6, the number of regions with known latencies
/// @param shards 1 to 200
/// @param prefix precedes the alphabet in each key
public record ClusterSize(int nodes, int shards, Key prefix) {
  public static final List<String> REGIONS = ClusterSpec.REGIONS;

  private static final int LETTERS = 26;
  private static final int DIGITS = 16;

  private static final int SHARDS_MAX = 200;

  public ClusterSize {
    if (nodes < 1 || nodes > REGIONS.size()) {
      throw new IllegalArgumentException("expected 1 to " + REGIONS.size() + " processes");
    }
    if (shards < 1 || shards > SHARDS_MAX) {
      throw new IllegalArgumentException("expected 1 to " + SHARDS_MAX + " shards");
    }
  }

  public ClusterSize(int nodes, int shards) {
    this(nodes, shards, Key.EMPTY);
  }

  /// Returns the region of each node.
  public List<String> regions() {
    return REGIONS.subList(0, nodes);
  }

  /// Returns the replicas per shard.
  public int replicas() {
    return ClusterSpec.replicas(nodes);
  }

  /// Returns a shard's start key: a letter, plus a hexadecimal digit if shards outnumber letters.
  private String firstKey(int shard) {
    int place = DIGITS * LETTERS * shard / shards;
    String letter = String.valueOf((char) ('a' + place / DIGITS));
    String key = shards > LETTERS ? letter + Character.forDigit(place % DIGITS, DIGITS) : letter;
    return prefix.isEmpty()
        ? key
        : "0x" + HexFormat.of().formatHex(KeyUtils.join(prefix, Key.utf8(key)).toByteArray());
  }

  /// Writes the cluster file.
  ///
  /// @param ports one for each node
  /// @param isWideArea whether each node has its own region; otherwise all share one
  /// @return the parsed file
  ClusterFile write(Path folder, List<Integer> ports, boolean isWideArea)
      throws BenchmarkException, IOException {
    return read(spec(nodes, isWideArea, false).write(folder, ports));
  }

  /// Describes a cluster or federation with these shards.
  ClusterSpec spec(int servers, boolean isWideArea, boolean isFederated) {
    return new ClusterSpec(
        "bench",
        servers,
        isWideArea ? REGIONS : REGIONS.subList(0, 1),
        ClusterSpec.LOOPBACK,
        IntStream.range(1, shards).mapToObj(this::firstKey).toList(),
        isFederated);
  }

  static ClusterFile read(Path file) throws BenchmarkException {
    try {
      return ClusterFile.read(file);
    } catch (BadConfig wrong) {
      throw new BenchmarkException(
          "the generated cluster file is invalid: " + wrong.errors(), wrong);
    }
  }
}
