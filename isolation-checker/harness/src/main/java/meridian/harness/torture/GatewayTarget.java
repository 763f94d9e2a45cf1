package meridian.harness.torture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A cluster with gateways. A fault that kills servers also kills one gateway, so that clients see
/// both a lost gateway and a gateway that has lost its server.
record GatewayTarget(ClusterUnderTest cluster, Gateways front) implements ClusterUnderTest {
  /// Starts the gateways, and returns a target that owns and closes the cluster.
  static GatewayTarget start(ClusterUnderTest cluster, Path folder, boolean servesEtcd)
      throws IOException, InterruptedException {
    var target = new GatewayTarget(cluster, new Gateways(cluster, folder, servesEtcd));
    try {
      Files.createDirectories(folder);
      target.front.start();
      return target;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      target.close();
      throw failure;
    }
  }

  @Override
  public String description() {
    return cluster.description() + " with gateways";
  }

  @Override
  public String endpoints(int client) {
    return cluster.endpoints(client);
  }

  @Override
  public Optional<Gateways> gateways() {
    return Optional.of(front);
  }

  @Override
  public Fault injectFault(Nemesis nemesis, Random random)
      throws IOException, InterruptedException {
    if (nemesis != Nemesis.KILL && nemesis != Nemesis.KILL_ALL) {
      return cluster.injectFault(nemesis, random);
    }
    String gateway = front.killOne(random);
    Fault fault = cluster.injectFault(nemesis, random);
    return new Fault(
        fault.what() + ", kill -9 " + gateway,
        () -> {
          fault.end().revert();
          front.start();
        });
  }

  @Override
  public Optional<String> change(ReconfigurationKind change, Random random, Consumer<String> step)
      throws IOException, InterruptedException {
    return cluster.change(change, random, step);
  }

  @Override
  public List<String> unexpectedFailures() {
    return Stream.concat(cluster.unexpectedFailures().stream(), front.unexpectedExits().stream())
        .toList();
  }

  @Override
  public void close() {
    try (cluster) {
      front.close();
    }
  }
}
