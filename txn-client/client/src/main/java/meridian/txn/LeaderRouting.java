package meridian.txn;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage.Request;

/// Sends requests to the server that leads their keys, if the client has its address.
///
/// It uses only the leader hints of the *home* endpoint, which is the one that [EndpointSelector]
/// chooses. These name only servers near that endpoint, since a distant coordinator would add a
/// round trip (rule C18). Hints arrive in `Welcome`, so an active client repeats its `Hello`.
final class LeaderRouting {
  /// Routing starts after this many requests. Fewer do not justify another connection.
  static final int REQUESTS_MIN = 64;

  static final long REFRESH_MICROS = 500_000;
  static final long EXPIRY_MICROS = 5_000_000;

  private final EndpointSelector endpoints;
  private final LongSupplier numbers;
  private final Consumer<SessionOutput> outputs;
  private long requests;
  private long refreshMicros = Long.MIN_VALUE;

  /// The request number of every `Hello` that refreshes hints.
  private OptionalLong refreshNumber = OptionalLong.empty();

  /// @param numbers gives unused request numbers
  LeaderRouting(EndpointSelector endpoints, LongSupplier numbers, Consumer<SessionOutput> outputs) {
    this.endpoints = endpoints;
    this.numbers = numbers;
    this.outputs = outputs;
  }

  boolean isRefresh(ClientMessage.Welcome welcome) {
    return refreshNumber.equals(OptionalLong.of(welcome.id()));
  }

  /// Returns the endpoint to which a request is first sent.
  int route(Request request, int home, long nowMicros) {
    Optional<LeaderHints> hints = endpoints.hints(home);
    if (hints.isEmpty() || endpoints.count() == 1 || ++requests < REQUESTS_MIN) {
      return home;
    }
    NodeId leader = leaderFor(request, hints.get());
    if (nowMicros >= refreshMicros) {
      refreshMicros = nowMicros + REFRESH_MICROS;
      refresh(home, hints.get(), nowMicros);
      // Send this request to the home endpoint, to test that the endpoint is alive and let it
      // discover leader changes.
      return home;
    }
    if (leader.equals(hints.get().server())
        || !endpoints.wasHeardSince(home, nowMicros - EXPIRY_MICROS)) {
      return home;
    }
    int target = endpoints.find(leader).orElse(home);
    return endpoints.isHealthy(target, nowMicros) && endpoints.supports(target, request)
        ? target
        : home;
  }

  private void refresh(int home, LeaderHints hints, long nowMicros) {
    greet(home);
    for (NodeId leader :
        hints.ranges().stream().map(LeaderHints.Range::leader).distinct().toList()) {
      OptionalInt known = endpoints.find(leader);
      if (known.isEmpty()) {
        // The server behind an address is unknown until its stream is open.
        endpoints.openAll(nowMicros);
      } else if (!endpoints.isHealthy(known.getAsInt(), nowMicros)) {
        greet(known.getAsInt());
      }
    }
  }

  /// Asks an endpoint for its state, with a `Hello` whose reply does not count as health.
  void greet(int endpoint) {
    refreshNumber = OptionalLong.of(refreshNumber.orElseGet(numbers));
    outputs.accept(
        new SessionOutput.Send(endpoint, new ClientMessage.Hello(refreshNumber.getAsLong())));
  }

  private static NodeId leaderFor(Request request, LeaderHints hints) {
    return switch (request) {
      case ClientMessage.Commit commit when !commit.writes().isEmpty() ->
          hints.serverFor(commit.writes().getFirst().key());
      case ClientMessage.Commit commit -> hints.serverForAnyKey();
      case ClientMessage.Execute execute -> hints.serverForAnyKey();
      case ClientMessage.Read read when !read.ranges().isEmpty() && !isSnapshot(read) ->
          hints.serverFor(read.ranges().getFirst().keys().start());
      default -> hints.server();
    };
  }

  /// Whether a read is a snapshot read. These are not routed to the leader: any replica serves them
  /// equally well, and backups should not burden the leader.
  private static boolean isSnapshot(ClientMessage.Read read) {
    return read.mode() == Reading.Mode.NOW
        || (read.mode() == Reading.Mode.NEAREST && read.at().isAfter(Timestamp.ZERO));
  }
}
