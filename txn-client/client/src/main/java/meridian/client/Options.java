package meridian.client;

import java.time.Duration;
import java.util.Optional;
import meridian.history.Recorder;
import meridian.model.Isolation;
import meridian.model.RegionId;
import meridian.tls.TlsFiles;

/// Connection settings, and the defaults for calls on the connection.
///
/// @param timeout the timeout for a transaction, including all attempts; at most one hour. A
///   transaction beyond 10 MiB or 100,000 keys has this timeout for each operation
/// @param attemptsMax the maximum number of times that a transaction body runs
/// @param connectTimeout how long `connect` waits for a coordinator to respond
/// @param region the client's region, if known; coordinators use it for statistics
/// @param isolation the isolation level of transactions
/// @param recorder the recorder, if any, that logs every attempt for an isolation checker
/// @param tls the TLS certificates to use if the URI specifies none
public record Options(
    Duration timeout,
    int attemptsMax,
    Duration connectTimeout,
    RegionId region,
    Isolation isolation,
    Optional<Recorder> recorder,
    TlsFiles tls) {
  /// Creates options without TLS.
  public Options(
      Duration timeout,
      int attemptsMax,
      Duration connectTimeout,
      RegionId region,
      Isolation isolation,
      Optional<Recorder> recorder) {
    this(timeout, attemptsMax, connectTimeout, region, isolation, recorder, TlsFiles.NONE);
  }

  /// Returns the default options: transaction and connect timeouts of ten seconds, and no limit on
  /// attempts.
  public static Options defaults() {
    return new Options(
        Duration.ofSeconds(10),
        Integer.MAX_VALUE,
        Duration.ofSeconds(10),
        new RegionId(""),
        Isolation.STRICT_SERIALIZABLE,
        Optional.empty());
  }

  /// Returns a copy with the given transaction timeout.
  public Options withTimeout(Duration time) {
    return new Options(time, attemptsMax, connectTimeout, region, isolation, recorder, tls);
  }

  /// Returns a copy with the given maximum number of attempts.
  public Options withAttemptsMax(int attempts) {
    return new Options(timeout, attempts, connectTimeout, region, isolation, recorder, tls);
  }

  /// Returns a copy with the given connect timeout.
  public Options withConnectTimeout(Duration time) {
    return new Options(timeout, attemptsMax, time, region, isolation, recorder, tls);
  }

  /// Returns a copy with the given client region.
  public Options withRegion(String name) {
    return new Options(
        timeout, attemptsMax, connectTimeout, new RegionId(name), isolation, recorder, tls);
  }

  /// Returns a copy with the given isolation level.
  public Options withIsolation(Isolation level) {
    return new Options(timeout, attemptsMax, connectTimeout, region, level, recorder, tls);
  }

  /// Returns a copy that records every attempt. The caller remains responsible for closing the
  /// recorder.
  public Options withRecorder(Recorder to) {
    return new Options(
        timeout, attemptsMax, connectTimeout, region, isolation, Optional.of(to), tls);
  }

  /// Returns a copy that uses TLS with the given certificate files.
  public Options withTls(TlsFiles files) {
    return new Options(timeout, attemptsMax, connectTimeout, region, isolation, recorder, files);
  }
}
