package meridian.bench.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.bench.BenchmarkException;
import meridian.config.ClusterFile;
import meridian.dev.DevCluster;
import meridian.dev.DevPlan;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.FreePorts;
import meridian.paxos.FastPathSettings;
import meridian.runtime.Meters;
import meridian.runtime.NodeDriver;
import meridian.runtime.RegionMatrix;
import meridian.tls.TlsFiles;

/// A cluster in this process, with its files in a temporary directory.
public final class InProcessCluster implements TargetCluster {
  private static final long LEADERS_MILLIS = 30_000;

  private final Path folder;
  private final ClusterFile file;
  private final DevCluster cluster;

  private InProcessCluster(Path folder, ClusterFile file, DevCluster cluster) {
    this.folder = folder;
    this.file = file;
    this.cluster = cluster;
  }

  /// Starts the cluster and waits until every shard has a leader.
  ///
  /// @param delays the emulated delays between regions, if any
  /// @param parent the parent of the temporary directory
  public static InProcessCluster start(
      ClusterSize layout, FastPathSettings fastPath, Optional<RegionMatrix> delays, Path parent)
      throws BenchmarkException, IOException, InterruptedException {
    Path folder = TempDirectories.create(parent, "meridian-");
    Optional<DevCluster> started = Optional.empty();
    try {
      ClusterFile file = layout.write(folder, FreePorts.take(layout.nodes()), delays.isPresent());
      DevCluster cluster =
          DevCluster.start(new DevPlan(file, folder, delays, fastPath), NodeDriver.HALT);
      started = Optional.of(cluster);
      List<ShardId> without = cluster.awaitLeaders(LEADERS_MILLIS);
      if (!without.isEmpty()) {
        throw new BenchmarkException("no leader for " + without);
      }
      return new InProcessCluster(folder, file, cluster);
    } catch (BenchmarkException | IOException | InterruptedException | RuntimeException failure) {
      started.ifPresent(DevCluster::close);
      TempDirectories.delete(folder);
      throw failure;
    }
  }

  @Override
  public List<String> endpoints() {
    return cluster.members().stream().map(member -> member.address().toString()).toList();
  }

  @Override
  public TlsFiles tls() {
    return TlsFiles.NONE;
  }

  @Override
  public List<Meters.Snapshot> meters() {
    return cluster.nodes().stream().map(node -> node.counters()).toList();
  }

  @Override
  public Optional<ClusterPlacement> placement() {
    SortedMap<ShardId, NodeId> leaders = new TreeMap<>();
    for (ShardMap.Shard shard : file.layout().map().shards()) {
      cluster.leader(shard.id()).ifPresent(leader -> leaders.put(shard.id(), leader));
    }
    return Optional.of(new ClusterPlacement(file, leaders));
  }

  @Override
  public OptionalLong allocatedBytes() {
    return OptionalLong.of(0);
  }

  @Override
  public List<ProcessHandle> processes() {
    return List.of();
  }

  @Override
  public void close() {
    cluster.close();
    TempDirectories.delete(folder);
  }
}
