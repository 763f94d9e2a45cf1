package meridian.simulate.workload;

import com.google.protobuf.Message;
import dev.meridian.v1.AddRequest;
import dev.meridian.v1.AddResponse;
import dev.meridian.v1.Failure;
import java.time.Duration;
import java.util.Optional;
import meridian.gateway.kv.SimulatedGateway;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.simulate.kernel.EventCounters;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.oracle.VersionOracle;

/// Checks that gateway requests with the same request id take effect only once. Each request
/// increments a counter and returns its value. All clients send request n until one of them has an
/// answer, and also repeat earlier requests. Every answer to request n must be n.
final class RepeatedRequests {
  static final String ANSWERED = "requests with an id";
  private static final String KEY = "z/requests";
  private long answered;

  void send(BlockingTask task, EventCounters counters, SeededRandom chance) {
    task.sleep(chance.between(1, 1_000_000));
    long number = chance.percent(25) ? chance.between(1, answered + 1) : answered + 1;
    Duration timeout = Duration.ofMillis(chance.percent(30) ? chance.between(1, 300) : 4_000);
    var request =
        AddRequest.newBuilder().setKey(KEY).setDelta(1).setRequestId("request-" + number).build();
    Message response = SimulatedGateway.call(task.database().withTimeout(timeout), request);
    if (response instanceof Failure failure) {
      Invariant.check(
          failure.getRetry().equals("resend"),
          "request %s has failed: %s",
          number,
          failure.getMessage());
      return;
    }
    long sum = ((AddResponse) response).getValue();
    Invariant.check(sum == number, "request %s has returned %s", number, sum);
    answered = Math.max(answered, number);
    counters.count(ANSWERED);
  }

  /// Checks that the counter equals the number of answered requests, or one more, since the last
  /// request may have taken effect without an answer.
  Optional<String> violation(VersionOracle versions) {
    long sum =
        versions
            .asOf(Key.utf8(KEY), Timestamp.MAX)
            .map(row -> row.value().asNumber().orElseThrow())
            .orElse(0L);
    return sum == answered || sum == answered + 1
        ? Optional.empty()
        : Optional.of(answered + " requests with an id have added " + sum);
  }
}
