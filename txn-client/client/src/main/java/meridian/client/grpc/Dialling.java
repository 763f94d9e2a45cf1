package meridian.client.grpc;

import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.file.FileSystemOptions;

/// Internal: utilities that let clients and servers keep reconnecting, for months, to a peer that
/// is down or has changed its address.
public final class Dialling {
  /// The refresh period of the hosts file. Vert.x interprets it as nanoseconds.
  private static final int HOSTS_FILE_NANOS = 500_000_000;

  /// An interval long enough to disable a periodic check in practice, in milliseconds.
  private static final long NEVER_MILLIS = Integer.MAX_VALUE;

  private Dialling() {}

  /// Returns the options of a client's Vert.x instance, which has one event loop.
  public static VertxOptions clientOptions() {
    return new VertxOptions()
        .setEventLoopPoolSize(1)
        .setWorkerPoolSize(1)
        .setInternalBlockingPoolSize(1)
        .setUseDaemonThread(true)
        // The blocked-thread check would print stack traces to the application's output on a busy
        // machine.
        .setBlockedThreadCheckInterval(NEVER_MILLIS)
        .setAddressResolverOptions(freshAddresses())
        .setFileSystemOptions(
            new FileSystemOptions()
                .setFileCachingEnabled(false)
                .setClassPathResolvingEnabled(false));
  }

  /// Returns options that resolve the host name again for each connection attempt. By default,
  /// Vert.x reads the hosts file once and caches DNS responses for their time to live.
  public static AddressResolverOptions freshAddresses() {
    return new AddressResolverOptions()
        .setHostsRefreshPeriod(HOSTS_FILE_NANOS)
        .setCacheMaxTimeToLive(0);
  }
}
