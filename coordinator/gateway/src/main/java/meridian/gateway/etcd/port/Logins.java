package meridian.gateway.etcd.port;

import dev.meridian.etcd.AuthStatusRequest;
import dev.meridian.etcd.AuthStatusResponse;
import dev.meridian.etcd.AuthenticateRequest;
import dev.meridian.etcd.AuthenticateResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.MeridianException;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.CallerConnectionPool.Lease;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.LoginFailure;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.Methods;
import meridian.model.AccessChange;
import meridian.model.ErrorReason;
import meridian.model.EtcdSpace;
import meridian.model.RefusalDetail;
import meridian.txn.ClientMessage.EtcdReply;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.ClientMessage.Tickets;

/// Logs callers in to the cluster, and serves etcd's `Auth` service. Thread-safe.
public final class Logins {
  private static final int LENDERS_MAX = 16;
  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration OWN_TIMEOUT = Duration.ofSeconds(5);

  /// etcd counts the changes of users through its API, from 1. This port allows no such change.
  private static final long AUTH_REVISION = 1;

  private final CallerConnectionPool pool;
  private final KnownTickets tickets = new KnownTickets(() -> System.nanoTime() / 1_000_000);

  /// The callers whose connections may be borrowed, by user, the latest last.
  private final SequencedMap<Optional<String>, Caller> lenders = new LinkedHashMap<>();

  public Logins(CallerConnectionPool pool) {
    this.pool = pool;
    remember(new Caller(CallerCredentials.ANONYMOUS, LOOPBACK));
  }

  void register(Methods methods) {
    methods.unary(
        "Auth/Authenticate", AuthenticateRequest.getDefaultInstance(), this::authenticate);
    methods.unary(
        "Auth/AuthStatus", AuthStatusRequest.getDefaultInstance(), (_, call) -> status(call));
  }

  private AuthStatusResponse status(Call call) {
    var status =
        AuthStatusResponse.newBuilder()
            .setEnabled(hasUsers(callerOf(call)))
            .setAuthRevision(AUTH_REVISION);
    try {
      status.setHeader(Headers.at(call.database().revisions().recent()));
    } catch (RuntimeException unreadable) {
      // Clients ask before they log in, when they may not read the revision.
    }
    return status.build();
  }

  Optional<Lease> leaseIfLoggedIn(Caller presented) {
    return tickets
        .substitute(presented)
        .flatMap(
            caller -> {
              Optional<Lease> lease = pool.leaseIfLoggedIn(caller.credentials(), caller.address());
              lease.ifPresent(_ -> remember(caller));
              return lease;
            });
  }

  /// Blocks if the caller is new.
  Lease lease(Caller presented) {
    presented.checkToken();
    Caller caller =
        tickets
            .substitute(presented)
            .orElseGet(() -> tickets.add(presented, askTickets(presented)));
    Lease lease = pool.lease(caller.credentials(), caller.address());
    remember(caller);
    return lease;
  }

  private Tickets askTickets(Caller caller) {
    try (Lease lease = pool.login(caller.credentials(), caller.address())) {
      Tickets answer = lease.database().tickets();
      if (caller.hasTicket()) {
        lease.invalidate(); // The connection is of no further use.
      }
      return answer;
    }
  }

  private AuthenticateResponse authenticate(AuthenticateRequest request, Call call) {
    String name = request.getName();
    Caller caller = callerOf(call).withPassword(name, request.getPassword());
    if (name.isEmpty() || name.contains(":") || !isAccepted(caller)) {
      throw (hasUsers(caller) ? EtcdError.AUTH_FAILED : EtcdError.AUTH_NOT_ENABLED).exception();
    }
    Tickets issued = askTickets(caller);
    var _ = tickets.add(caller.withPassword(name, issued.brief()), issued);
    return AuthenticateResponse.newBuilder().setToken(Caller.token(name, issued.brief())).build();
  }

  private boolean isAccepted(Caller caller) {
    try {
      pool.login(caller.credentials(), caller.address()).close();
      return true;
    } catch (LoginFailure failure) {
      if (isRejection(failure)) {
        return false;
      }
      throw failure;
    }
  }

  private boolean hasUsers(Caller caller) {
    Caller bare = caller.withoutPassword();
    if (!isAccepted(bare)) {
      return true;
    }
    // A user's certificate is accepted in either case, but only a cluster with users has rights.
    try (Lease lease = pool.lease(bare.credentials(), bare.address())) {
      String user = bare.credentials().user().orElse("");
      var _ = lease.database().changeAccess(user, List.of(AccessChange.none(EtcdSpace.KEYS)));
      return true;
    } catch (MeridianException failure) {
      if (failure.detail() == RefusalDetail.Plain.NO_USERS) {
        return false;
      }
      throw failure;
    }
  }

  private static Caller callerOf(Call call) {
    return ((PortCall) call).caller();
  }

  private static boolean isRejection(LoginFailure failure) {
    return failure.reason() == ErrorReason.UNAUTHENTICATED;
  }

  /// Renews leases for a caller whose ticket may have expired. etcd's keep-alives need no token, so
  /// some clients never log in again for them.
  EtcdReply renewForFormerHolder(Caller caller, EtcdRequest renewal) {
    Login login = caller.credentials().login().orElseThrow();
    byte[] ticket = (login.user() + ":" + login.password()).getBytes(StandardCharsets.UTF_8);
    try {
      return withOwnConnection(database -> database.send(renewal.withData(ticket)))
          .orElseThrow(EtcdError.INVALID_AUTH_TOKEN::exception);
    } catch (MeridianException failure) {
      throw failure.errorReason() == ErrorReason.NOT_FOUND
          ? EtcdError.INVALID_AUTH_TOKEN.exception()
          : failure;
    }
  }

  /// Runs work on the gateway's own behalf. A cluster with users recognizes a gateway only by its
  /// certificate, so one that has none borrows the connection of a recent caller.
  ///
  /// @return empty if no connection has the rights
  public <T> Optional<T> withOwnConnection(Function<Database, T> work) {
    for (Caller lender : lenders()) {
      try (Lease lease = pool.lease(lender.credentials(), lender.address())) {
        return Optional.of(run(work, lease));
      } catch (LoginFailure failure) {
        if (!isRejection(failure)) {
          throw failure;
        }
        forget(lender);
      } catch (MeridianException failure) {
        if (failure.errorReason() == ErrorReason.UNAUTHENTICATED) {
          forget(lender);
        } else if (failure.errorReason() != ErrorReason.PERMISSION_DENIED) {
          throw failure;
        }
      }
    }
    return Optional.empty();
  }

  private static <T> T run(Function<Database, T> work, Lease lease) {
    try {
      return work.apply(lease.database().newSession().withTimeout(OWN_TIMEOUT));
    } catch (MeridianException failure) {
      if (failure.errorReason() == ErrorReason.UNAUTHENTICATED) {
        lease.invalidate();
      }
      throw failure;
    }
  }

  private synchronized List<Caller> lenders() {
    var own = new Caller(pool.own(), LOOPBACK);
    if (own.credentials().equals(CallerCredentials.ANONYMOUS)) {
      return List.copyOf(lenders.sequencedValues().reversed());
    }
    return List.of(own);
  }

  private synchronized void remember(Caller caller) {
    lenders.putLast(caller.credentials().user(), caller);
    if (lenders.size() > LENDERS_MAX) {
      lenders.pollFirstEntry();
    }
  }

  private synchronized void forget(Caller caller) {
    lenders.remove(caller.credentials().user(), caller);
  }
}
