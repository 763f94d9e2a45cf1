package meridian.gateway.access;

import io.vertx.core.Context;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.model.ErrorReason;

/// The cluster connections of a gateway's callers. Callers with the same credentials share one
/// [Database], and therefore one session, so a connection pool reads its own writes.
///
/// The servers check each new pair of credentials and address. If a known password were accepted
/// from any address, a correct guess would bypass the delay that follows wrong guesses.
///
/// All methods are thread-safe. Those that log in block, and throw [LoginFailure].
public final class CallerConnectionPool implements AutoCloseable {
  /// The maximum number of cluster connections, each of which has its own threads and buffers.
  static final int CONNECTIONS_MAX = 256;

  /// The maximum number of [LoopConnections], in addition.
  private static final int LOOP_CONNECTIONS_MAX = 64;

  private static final int LOGINS_MAX = 64;
  static final int LOGINS_PER_ADDRESS_MAX = 16;
  private static final int ADDRESSES_MAX = 4_096;
  private static final Duration IDLE_MAX = Duration.ofMinutes(5);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private record Attempt(CallerCredentials claim, String address) {}

  private static final class Shared {
    final CallerCredentials claim;
    final Database database;
    final LoopConnections onLoops;
    final Set<String> addresses = new HashSet<>();
    int leases;
    long usedNanos = System.nanoTime();

    Shared(CallerCredentials claim, Database database, LoopConnections onLoops) {
      this.claim = claim;
      this.database = database;
      this.onLoops = onLoops;
    }
  }

  private final ClusterConnector upstream;

  /// The connections that new callers may share.
  private final Map<CallerCredentials, Shared> current = new HashMap<>();

  /// All open connections: the shareable ones, and invalidated ones that are still leased.
  private final Set<Shared> open = new HashSet<>();

  private final Map<Attempt, CompletableFuture<Optional<LoginFailure>>> logins = new HashMap<>();
  private final Semaphore loopCapacity = new Semaphore(LOOP_CONNECTIONS_MAX);
  private final Ticker sweeper;
  private volatile boolean rejectsAnonymous;
  private boolean isClosed;

  public CallerConnectionPool(ClusterConnector upstream) {
    this.upstream = upstream;
    this.sweeper = new Ticker("meridian-gateway-callers", Duration.ofSeconds(1), this::sweep);
  }

  /// The credentials with which the gateway connects on its own behalf.
  public CallerCredentials own() {
    return upstream.own();
  }

  /// Logs in without a password if the cluster has no users, or the certificate is that of `user`.
  ///
  /// @return empty if the caller must be asked for a password
  public Optional<Lease> loginWithoutPassword(
      String user, CallerCredentials claim, String address) {
    boolean isAnonymous = claim.equals(CallerCredentials.ANONYMOUS);
    boolean isOtherUser =
        upstream.mayAuthenticateByCertificate() && !claim.user().orElse(user).equals(user);
    if (isOtherUser || (isAnonymous && rejectsAnonymous)) {
      return Optional.empty();
    }
    try {
      return Optional.of(login(claim, address));
    } catch (LoginFailure failure) {
      if (failure.reason() != ErrorReason.UNAUTHENTICATED) {
        throw failure;
      }
      if (isAnonymous) {
        rejectsAnonymous = true;
      }
      return Optional.empty();
    }
  }

  /// Logs in for a long-lived connection. Unlike [#lease], this notices at once that the
  /// credentials of a shared connection have been revoked.
  public Lease login(CallerCredentials claim, String address) {
    Optional<Lease> known = leaseIfLoggedIn(claim, address);
    if (known.isPresent()) {
      if (!isRevoked(known.get().database())) {
        return known.get();
      }
      known.get().invalidate();
      known.get().close();
    }
    return lease(claim, address);
  }

  /// Tests whether the credentials are revoked by looking up a procedure with an invalid name. Any
  /// user may send that request, and the coordinator answers it without contacting other servers.
  /// If there is no answer, the credentials count as valid. That is safe, because the servers still
  /// check each request.
  private static boolean isRevoked(Database database) {
    try {
      database.withTimeout(PROBE_TIMEOUT).procedures().find("login probe");
      return false;
    } catch (MeridianException failure) {
      return failure.errorReason() == ErrorReason.UNAUTHENTICATED;
    }
  }

  /// Returns the caller's connection, logging in only if these credentials are new at this address.
  public Lease lease(CallerCredentials claim, String address) {
    var attempt = new Attempt(claim, address);
    while (true) {
      var own = new CompletableFuture<Optional<LoginFailure>>();
      CompletableFuture<Optional<LoginFailure>> running;
      synchronized (this) {
        Optional<Lease> known = leaseIfLoggedIn(claim, address);
        if (known.isPresent()) {
          return known.get();
        }
        if (!logins.containsKey(attempt)) {
          checkLoginLimits(address);
        }
        running = logins.putIfAbsent(attempt, own);
      }
      if (running == null) {
        return connect(attempt, own);
      }
      Optional<LoginFailure> failure = running.join();
      if (failure.isPresent()) {
        throw failure.get();
      }
    }
  }

  /// Returns the caller's connection, unless that requires a login.
  public synchronized Optional<Lease> leaseIfLoggedIn(CallerCredentials claim, String address) {
    return Optional.ofNullable(current.get(claim))
        .filter(shared -> shared.addresses.contains(address))
        .map(Lease::new);
  }

  private void checkLoginLimits(String address) {
    long fromAddress =
        logins.keySet().stream().filter(other -> other.address().equals(address)).count();
    if (logins.size() >= LOGINS_MAX || fromAddress >= LOGINS_PER_ADDRESS_MAX) {
      throw new LoginFailure(
          ErrorReason.RESOURCE_EXHAUSTED,
          "too many logins in progress (at most %d, and %d per address): try again"
              .formatted(LOGINS_MAX, LOGINS_PER_ADDRESS_MAX));
    }
  }

  private Lease connect(Attempt attempt, CompletableFuture<Optional<LoginFailure>> result) {
    Optional<LoginFailure> failed = Optional.empty();
    try {
      return share(attempt, dial(attempt));
    } catch (LoginFailure failure) {
      failed = Optional.of(failure);
      throw failure;
    } finally {
      synchronized (this) {
        logins.remove(attempt, result);
      }
      result.complete(failed);
    }
  }

  private Database dial(Attempt attempt) {
    Optional<String> problem = upstream.certificateProblem(attempt.claim());
    if (problem.isPresent()) {
      throw new LoginFailure(
          ErrorReason.UNAUTHENTICATED, "the client certificate " + problem.get());
    }
    try {
      return upstream.connect(attempt.claim(), attempt.address());
    } catch (MeridianException failure) {
      boolean isRejected = failure.errorReason() == ErrorReason.UNAUTHENTICATED;
      throw new LoginFailure(
          isRejected ? ErrorReason.UNAUTHENTICATED : ErrorReason.UNAVAILABLE,
          String.valueOf(failure.getMessage()));
    } catch (IllegalArgumentException unusable) {
      throw new LoginFailure(
          ErrorReason.UNAVAILABLE,
          "the gateway cannot use its certificate: " + unusable.getMessage());
    }
  }

  private synchronized Lease share(Attempt attempt, Database verified) {
    Shared shared = current.get(attempt.claim());
    if (shared != null) {
      verified.close();
    } else if (!isClosed && evictIfFull()) {
      var onLoops =
          new LoopConnections(
              loopCapacity, loop -> upstream.connectOn(loop, attempt.claim(), attempt.address()));
      shared = new Shared(attempt.claim(), verified, onLoops);
      current.put(shared.claim, shared);
      open.add(shared);
    } else {
      verified.close();
      throw isClosed
          ? new LoginFailure(ErrorReason.UNAVAILABLE, "the gateway is shutting down")
          : new LoginFailure(
              ErrorReason.RESOURCE_EXHAUSTED,
              "a gateway serves at most %d different credentials at once: use another gateway"
                  .formatted(CONNECTIONS_MAX));
    }
    if (shared.addresses.size() >= ADDRESSES_MAX) {
      shared.addresses.clear();
    }
    shared.addresses.add(attempt.address());
    return new Lease(shared);
  }

  private boolean evictIfFull() {
    if (open.size() >= CONNECTIONS_MAX) {
      open.stream()
          .filter(shared -> shared.leases == 0)
          .min(Comparator.comparingLong(shared -> shared.usedNanos))
          .ifPresent(this::disconnect);
    }
    return open.size() < CONNECTIONS_MAX;
  }

  /// Closes idle connections and those whose certificate is no longer valid. Client TLS terminates
  /// at the gateway, so the servers cannot detect a revoked certificate.
  private void sweep() {
    for (Shared shared : connections()) {
      boolean isWithdrawn = upstream.certificateProblem(shared.claim).isPresent();
      synchronized (this) {
        if (isWithdrawn
            || (shared.leases == 0 && System.nanoTime() - shared.usedNanos > IDLE_MAX.toNanos())) {
          disconnect(shared);
        }
      }
    }
  }

  private synchronized List<Shared> connections() {
    return List.copyOf(open);
  }

  private void disconnect(Shared shared) {
    current.remove(shared.claim, shared);
    if (open.remove(shared)) {
      shared.database.close();
      shared.onLoops.close();
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    sweeper.close();
    connections().forEach(this::disconnect);
  }

  /// One caller's use of a shared connection.
  public final class Lease implements AutoCloseable {
    private final Shared shared;
    private boolean isReleased;

    private Lease(Shared shared) {
      this.shared = shared;
      shared.leases++;
    }

    public CallerCredentials credentials() {
      return shared.claim;
    }

    /// The shared connection. Close the lease, not the database.
    public Database database() {
      return shared.database;
    }

    /// The best connection for a non-blocking call on an event loop. It may differ from call to
    /// call.
    public Database databaseOn(Context loop) {
      return shared.onLoops.use(loop).orElse(shared.database);
    }

    /// Makes the next caller log in again. Call this after an `UNAUTHENTICATED` error.
    public void invalidate() {
      synchronized (CallerConnectionPool.this) {
        current.remove(shared.claim, shared);
      }
    }

    @Override
    public void close() {
      synchronized (CallerConnectionPool.this) {
        if (isReleased) {
          return;
        }
        isReleased = true;
        shared.usedNanos = System.nanoTime();
        if (--shared.leases == 0 && !shared.equals(current.get(shared.claim))) {
          disconnect(shared);
        }
      }
    }
  }
}
