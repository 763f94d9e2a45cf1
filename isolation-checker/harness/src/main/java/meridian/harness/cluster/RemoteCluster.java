package meridian.harness.cluster;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.client.InvalidStatusException;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.dev.ControlMethods;
import meridian.net.HostPort;
import meridian.runtime.grpc.NodeServer;
import meridian.wire.proto.RunRequest;
import meridian.wire.proto.RunResponse;

/// A cluster that another process runs. If it accepts fault injection commands, as `meridian dev`
/// does, its nodes can be killed, paused and partitioned. Remaining faults are reverted on close or
/// JVM shutdown.
public final class RemoteCluster implements AutoCloseable {
  private static final long ANSWER_SECONDS_MAX = 30;
  private static final int NODE_COLUMN = 0;
  private static final int ADDRESS_COLUMN = 2;

  private final List<String> addresses = new ArrayList<>();
  private final List<String> nodes = new ArrayList<>();
  private final Vertx vertx = NodeServer.vertx(1);
  private final GrpcClient client =
      GrpcClient.client(
          vertx,
          new HttpClientOptions()
              .setProtocolVersion(HttpVersion.HTTP_2)
              .setHttp2ClearTextUpgrade(false));
  private final Thread hook = new Thread(this::revertFaults, "meridian-mend-cluster");

  private RemoteCluster(List<String> addresses) {
    this.addresses.addAll(addresses);
  }

  /// A cluster without fault injection.
  public static RemoteCluster of(List<String> addresses) {
    return new RemoteCluster(addresses);
  }

  /// A cluster that accepts fault injection commands.
  ///
  /// @throws IOException if no node responds, or it accepts no commands
  public static RemoteCluster withCommands(List<String> addresses)
      throws IOException, InterruptedException {
    RemoteCluster cluster = new RemoteCluster(addresses);
    try {
      String table = cluster.run("\\nodes");
      cluster.addresses.clear();
      for (String row : table.split("\n", -1)) {
        String[] cells = row.split("\t", -1);
        cluster.nodes.add(cells[NODE_COLUMN]);
        cluster.addresses.add(cells[ADDRESS_COLUMN]);
      }
      Runtime.getRuntime().addShutdownHook(cluster.hook);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  /// Returns the node names. Empty unless created by [#withCommands].
  public List<String> nodes() {
    return List.copyOf(nodes);
  }

  /// Returns the nodes' addresses, as `host:port`.
  public List<String> addresses() {
    return List.copyOf(addresses);
  }

  /// Runs a command on the first node that responds.
  ///
  /// @return its result
  /// @throws IOException if no node responds or accepts commands
  /// @throws IllegalStateException if the command failed
  public String run(String command) throws IOException, InterruptedException {
    IOException last = new IOException("no address");
    for (int i = 0; i < addresses.size(); i++) {
      // Skip the node that the command targets: a crashed node cannot respond.
      boolean isAbout = i < nodes.size() && command.endsWith(" " + nodes.get(i));
      if (!isAbout) {
        try {
          RunResponse response = call(addresses.get(i), command);
          if (response.getDone()) {
            return response.getSaid();
          }
          throw new IllegalStateException(command + ": " + response.getSaid());
        } catch (IOException nobodyThere) {
          last = nobodyThere;
        }
      }
    }
    throw last;
  }

  private RunResponse call(String address, String command)
      throws IOException, InterruptedException {
    HostPort where = HostPort.parse(address);
    try {
      return client
          .request(
              SocketAddress.inetSocketAddress(where.port(), where.urlHost()),
              ControlMethods.CALL_RUN)
          .compose(call -> call.send(RunRequest.newBuilder().setCommand(command).build()))
          .compose(GrpcClientResponse::last)
          .toCompletionStage()
          .toCompletableFuture()
          .get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      boolean takesNone =
          failed.getCause() instanceof InvalidStatusException status
              && status.actualStatus() == GrpcStatus.UNIMPLEMENTED;
      throw new IOException(
          takesNone
              ? address
                  + " does not accept fault injection commands: `meridian dev` does, servers do"
                  + " not; without --connect, torture starts its own servers and injects faults"
              : "no response from " + address + ": " + failed.getCause(),
          failed);
    } catch (TimeoutException late) {
      throw new IOException(address + " did not respond to " + command, late);
    }
  }

  /// Reverts all faults, ignoring those that are not active.
  private void revertFaults() {
    List<String> commands = new ArrayList<>(List.of("\\heal"));
    for (String node : nodes) {
      commands.addAll(List.of("\\restart " + node, "\\resume " + node, "\\clock " + node + " 0ms"));
    }
    for (String command : commands) {
      try {
        run(command);
      } catch (IOException | IllegalStateException notBroken) {
        // The fault is not active, or the whole cluster has stopped.
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  @Override
  public void close() {
    if (!nodes.isEmpty()) {
      revertFaults();
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException alreadyEnding) {
        // The JVM is shutting down, and the hook has nothing left to do.
      }
    }
    client.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
