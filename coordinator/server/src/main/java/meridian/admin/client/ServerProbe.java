package meridian.admin.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import meridian.admin.AdminException;
import meridian.admin.HistoryRequest;
import meridian.admin.NodeReport;
import meridian.admin.Routes;

/// Asks what runs at an address, in the background and with a short timeout.
public final class ServerProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  /// What a probe has found.
  public sealed interface Result {}

  /// A node has described itself.
  public record Reported(NodeReport report) implements Result {}

  /// Something has accepted the connection, but has sent no report.
  public record Unidentified(AdminException failure) implements Result {}

  /// Nothing has accepted the connection.
  ///
  /// @param isSilent whether the host has not even refused it, as behind a partition
  public record Unreachable(boolean isSilent) implements Result {}

  /// How well a server suits a command, the best first.
  private enum Rank {
    HEALTHY,
    HAS_DATA,
    ANSWERS,
    SILENT
  }

  private final CompletableFuture<Result> result;

  /// Starts the probe.
  ///
  /// @param node selects one of the nodes that share a client port
  public ServerProbe(String at, String tls, Optional<String> node) {
    result = CompletableFuture.supplyAsync(() -> ask(at, tls, node), Thread::startVirtualThread);
  }

  /// @throws IllegalArgumentException if the address or the certificates are invalid
  public Result await() {
    try {
      return result.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }

  /// Returns the first address of the best [Rank]. A single address is not probed.
  static String best(List<String> addresses, String tls) {
    String best = addresses.getFirst();
    if (addresses.size() == 1) {
      return best;
    }
    List<ServerProbe> probes =
        addresses.stream().map(at -> new ServerProbe(at, tls, Optional.empty())).toList();
    Rank bestRank = Rank.SILENT;
    for (int i = 0; i < probes.size() && bestRank != Rank.HEALTHY; i++) {
      Rank rank = rank(probes.get(i).await());
      if (rank.compareTo(bestRank) < 0) {
        best = addresses.get(i);
        bestRank = rank;
      }
    }
    return best;
  }

  private static Rank rank(Result result) {
    return switch (result) {
      case Reported(NodeReport report) when report.health().healthy() -> Rank.HEALTHY;
      case Reported(NodeReport report) -> report.hasData() ? Rank.HAS_DATA : Rank.ANSWERS;
      case Unidentified(AdminException failure) ->
          failure.getCause() instanceof IOException ? Rank.SILENT : Rank.ANSWERS;
      case Unreachable _ -> Rank.SILENT;
    };
  }

  /// Only a refusal shows that the host runs without the server. The HTTP client also reports a
  /// missing route and a failed name lookup as a [ConnectException], but with another cause.
  static boolean isSilence(Throwable notConnected) {
    return Stream.iterate(notConnected, Objects::nonNull, Throwable::getCause)
        .anyMatch(
            cause ->
                cause instanceof HttpConnectTimeoutException
                    || cause instanceof UnresolvedAddressException
                    || (cause instanceof SocketException && !(cause instanceof ConnectException)));
  }

  private static Result ask(String at, String tls, Optional<String> node) {
    try (AdminClient client = AdminClient.of(at, tls, TIMEOUT)) {
      var headers = new TreeMap<>(client.loginHeaders());
      node.ifPresent(name -> headers.put(AdminClient.NODE_HEADER, name));
      return new Reported(client.send(Routes.REPORT, HistoryRequest.NONE, headers));
    } catch (AdminException failure) {
      return failure.getCause() instanceof ConnectException
              || failure.getCause() instanceof HttpConnectTimeoutException
          ? new Unreachable(isSilence(failure.getCause()))
          : new Unidentified(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CompletionException(interrupted);
    }
  }
}
