package meridian.server.auth;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import meridian.client.Login;
import meridian.directory.ChangeRefusedException;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Write;
import meridian.rights.RequestAuthorizer;
import meridian.rights.RightsChecker;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.runtime.Authenticator;
import meridian.tls.ForwardedCaller;
import meridian.tls.Identity;
import meridian.tls.IssueTime;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Authenticates this node's clients by password, token or certificate, and authorizes their
/// requests.
public final class LoginService implements Authenticator, RequestAuthorizer {
  private static final String STALE =
      "this node's list of users is stale: try again, or use another node. If s0 has lost"
          + " its majority, see \"No administrator can log in\" in docs/operate/recovery.md";

  private static final String UNCHECKED = "this node has not checked the login yet: try again";
  private static final String NO_USERS =
      "this cluster has no users, so it accepts no password. If it should have some, check the"
          + " address, or restore its backup. Otherwise connect without a login, or run `meridian"
          + " init-users`";

  private static final String BASIC = "Basic ";
  private static final String MAC = "HmacSHA256";

  /// The maximum number of queued logins per user and address. An application may open many streams
  /// at once.
  private static final int WAITING_MAX = 1_000;

  /// The limit on concurrent password hashes, each of which takes 19 MiB.
  private static final int CONCURRENT_HASHES_MAX = 2;

  /// The base delay of a password check. It doubles with each failure of the same user and address.
  private static final long PAUSE_MILLIS = 100;

  private static final int DOUBLINGS_MAX = 6;

  /// A name and a password.
  private record Credentials(String name, String password) {}

  /// The state that slows down password guesses. The nodes of a server share it, so that more nodes
  /// do not allow more guesses.
  public static final class Backoff {
    private final KeyedTaskQueue turns;
    private final Cache<String, Integer> failures =
        Caffeine.newBuilder().maximumSize(10_000).expireAfterWrite(Duration.ofMinutes(10)).build();

    public Backoff(Vertx vertx) {
      this.turns = new KeyedTaskQueue(vertx, WAITING_MAX);
    }
  }

  private final Vertx vertx;
  private final UserStore store;
  private final RestartAuthCheck restart;
  private final AuditLog audit;
  private final LongSupplier nodeMillis;
  private final Optional<Duration> staleAfter;
  private final WorkerExecutor hashing;
  private final TicketIssuer tickets;

  /// Serializes password checks per user and address, so that guessing in parallel is no faster.
  private final KeyedTaskQueue turns;

  private final Map<NodeId, StreamLogin> loggedIn = new ConcurrentHashMap<>();

  /// The number of recent failed logins, by user and address.
  private final Cache<String, Integer> failures;

  /// Recently verified credentials, so that a client that reconnects is not delayed. Entries are
  /// HMACs under a random in-memory key, so they do not reveal the passwords.
  private final Cache<String, Boolean> proven =
      Caffeine.newBuilder().maximumSize(10_000).expireAfterAccess(Duration.ofMinutes(10)).build();

  private final byte[] key = new byte[32];

  /// @param staleAfter how long the node may use its user list without a refresh; empty for no
  ///   limit
  public LoginService(Vertx vertx, UserStore store, AuditLog audit, Optional<Duration> staleAfter) {
    this(
        vertx,
        store,
        audit,
        staleAfter,
        new Backoff(vertx),
        new RestartAuthCheck(vertx, store, false),
        System::currentTimeMillis);
  }

  /// Uses the given `backoff`, which all nodes on the same port must share.
  public LoginService(
      Vertx vertx,
      UserStore store,
      AuditLog audit,
      Optional<Duration> staleAfter,
      Backoff backoff,
      RestartAuthCheck restart,
      LongSupplier nodeMillis) {
    this.nodeMillis = nodeMillis;
    this.restart = restart;
    this.vertx = vertx;
    this.store = store;
    this.tickets = new TicketIssuer(store::database);
    this.audit = audit;
    this.staleAfter = staleAfter;
    this.turns = backoff.turns;
    this.failures = backoff.failures;
    this.hashing = vertx.createSharedWorkerExecutor("meridian-passwords", CONCURRENT_HASHES_MAX);
    new SecureRandom().nextBytes(key);
  }

  @Override
  public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
    if (!store.areThereUsers()
        || client.equals(NodeId.DIRECTORY_CLIENT)
        || client.equals(NodeId.REAPER_CLIENT)) {
      return Optional.empty();
    }
    if (isStale()) {
      return Optional.of(new Complaint(ErrorReason.UNAVAILABLE, STALE));
    }
    StreamLogin stream = loggedIn.get(client);
    if (stream != null && stream.needsNewCertificate()) {
      return Optional.of(
          new Complaint(ErrorReason.UNAVAILABLE, stream.caller.expiry(nodeMillis).orElse("")));
    }
    if (stream != null && stream.predatesUsers()) {
      return Optional.of(new Complaint(ErrorReason.UNAVAILABLE, UNCHECKED));
    }
    return stream == null
        ? RightsChecker.refusal(User.UNAUTHENTICATED, request)
        : stream.complaint(request);
  }

  @Override
  public List<KeyRange> granted(NodeId client, List<Write> writes) {
    return RightsChecker.granted(
        store.areThereUsers() ? userOf(client) : User.UNAUTHENTICATED, writes);
  }

  @Override
  public boolean mayReadAll(NodeId client) {
    StreamLogin stream = loggedIn.get(client);
    var all =
        new ClientMessage.Read(
            0, List.of(new Reading.Range(KeyRange.ALL, 0, false)), Reading.Mode.NEAREST, 0);
    return !store.areThereUsers()
        || (stream != null
            && RightsChecker.refusal(
                    stream.caller.currentUser(store.users().orElse(Users.NONE)), all)
                .isEmpty());
  }

  @Override
  public String userName(NodeId client) {
    StreamLogin stream = loggedIn.get(client);
    return stream == null || !store.areThereUsers() ? "" : stream.caller.user().name();
  }

  /// Returns a callback that audits an event under the client's user, even after the client
  /// disconnects.
  Consumer<JsonObject> auditOf(NodeId client, String event) {
    Optional<StreamLogin> stream = Optional.ofNullable(loggedIn.get(client));
    return more ->
        stream.ifPresent(of -> audit.logEvent(event, of.caller.user().name(), of.address, more));
  }

  /// Whether the user list has gone unrefreshed for so long that this node refuses all clients.
  public boolean isStale() {
    return staleAfter.isPresent()
        && store.areThereUsers()
        && store.timeSinceRefresh().filter(age -> age.compareTo(staleAfter.get()) <= 0).isEmpty();
  }

  @Override
  public Future<Login> authenticate(
      Optional<String> authorization, Optional<X509Certificate> certificate, String address) {
    return caller(authorization, certificate, address)
        .map(
            caller ->
                new StreamLogin(
                    caller,
                    address,
                    authorization,
                    certificate,
                    certificate.flatMap(Identity::of)));
  }

  /// Trusts the forwarded caller's address and identity only from a client with a gateway
  /// certificate. Any other client could forge the address to evade the delay after wrong
  /// passwords. A gateway that forwards its own identity logs in as [User#GATEWAY].
  @Override
  public Future<Login> authenticate(
      Optional<String> authorization,
      Optional<X509Certificate> certificate,
      String address,
      ForwardedCaller forwarded) {
    boolean isOwn =
        authorization.isEmpty() && forwarded.identity().equals(certificate.flatMap(Identity::of));
    return (isOwn && isGateway(certificate)
            ? Optional.of(Future.succeededFuture(Caller.of(User.GATEWAY)))
            : callerOfGateway(authorization, certificate, forwarded))
        .map(
            login ->
                login.<Login>map(
                    caller ->
                        new StreamLogin(
                            caller,
                            forwarded.address(),
                            authorization,
                            certificate,
                            forwarded.identity())))
        .orElseGet(() -> authenticate(authorization, certificate, address));
  }

  private static boolean isGateway(Optional<X509Certificate> certificate) {
    return certificate.flatMap(Identity::of).orElse(null) instanceof Identity.OfGateway;
  }

  /// Authenticates the caller that a gateway forwards; empty if the certificate is not a gateway's.
  public Optional<Future<Caller>> callerOfGateway(
      Optional<String> authorization,
      Optional<X509Certificate> certificate,
      ForwardedCaller forwarded) {
    if (!(certificate.flatMap(Identity::of).orElse(null) instanceof Identity.OfGateway gateway)) {
      return Optional.empty();
    }
    Optional<Identity> shown =
        forwarded.identity().filter(identity -> identity.cluster().equals(gateway.cluster()));
    return Optional.of(
        restart
            .awaitAtStart()
            .<Caller>compose(
                _ -> {
                  if (shown.isEmpty() && !store.areThereUsers()) {
                    // Without users, client certificates are the cluster's only protection, which a
                    // gateway must not bypass.
                    return rejectLogin(
                        "this cluster has no users: present a client certificate, or create users");
                  }
                  return caller(
                      authorization,
                      certificate,
                      shown.filter(_ -> gateway.vouches()),
                      forwarded.issuedMillis(),
                      forwarded.address());
                }));
  }

  private static boolean namesUser(Optional<String> authorization, Optional<Identity> identity) {
    return authorization.isPresent()
        || identity.filter(Identity.OfUser.class::isInstance).isPresent();
  }

  /// Authenticates a caller. A name with a password or token takes precedence over a certificate.
  ///
  /// @param certificate already verified as belonging to this cluster
  /// @return a future that fails with a user-facing message if authentication fails
  public Future<Caller> caller(
      Optional<String> authorization, Optional<X509Certificate> certificate, String address) {
    return restart
        .awaitAtStart()
        .compose(
            _ ->
                caller(
                    authorization,
                    certificate,
                    certificate.flatMap(Identity::of),
                    certificate.map(IssueTime::millisOf).orElse(0L),
                    address));
  }

  /// @param identity the certificate's identity, or the caller's identity as forwarded by a gateway
  /// @param issuedMillis when the certificate with that identity was issued; 0 if unknown
  private Future<Caller> caller(
      Optional<String> authorization,
      Optional<X509Certificate> certificate,
      Optional<Identity> identity,
      long issuedMillis,
      String address) {
    Optional<Credentials> given = authorization.flatMap(LoginService::credentials);
    if (!store.areThereUsers()) {
      return given.isEmpty()
          ? Future.succeededFuture(Caller.of(User.UNRESTRICTED))
          : refuseUnlessUsersAppear(given.get().name(), address)
              .compose(_ -> caller(authorization, certificate, identity, issuedMillis, address));
    }
    boolean isReset = given.flatMap(said -> pendingReset(said.name())).isPresent();
    if (!isReset && (store.users().isEmpty() || isStale())) {
      return Future.failedFuture(STALE);
    }

    if (given.isPresent()) {
      Credentials said = given.get();
      return byTicket(said, address).compose(holder -> bySecret(said, address, holder));
    }
    if (identity.isPresent() && identity.get() instanceof Identity.OfUser holder) {
      return audited(
          byCertificate(holder.name(), certificate.orElseThrow(), issuedMillis),
          holder.name(),
          address,
          "certificate");
    }
    return audited(
        rejectLogin("this cluster has users: give a name and a password"), "", address, "nothing");
  }

  /// The turns keep forged tickets from flooding the directory with reads.
  private Future<Optional<Caller>> byTicket(Credentials given, String address) {
    Optional<User> user = find(given.name());
    if (user.isEmpty() || !given.password().startsWith(Ticket.PREFIX)) {
      return Future.succeededFuture(Optional.empty());
    }
    return turns
        .submit(
            "tickets " + address,
            () -> vertx.executeBlocking(() -> tickets.open(user.get(), given.password()), false))
        .map(found -> found.map(opened -> opened.holder().within(opened.ticket())));
  }

  private Future<Caller> bySecret(Credentials given, String address, Optional<Caller> byTicket) {
    Optional<Caller> holder =
        byTicket.or(
            () -> find(given.name()).flatMap(user -> Caller.withToken(user, given.password())));
    Future<Caller> login =
        holder
            .map(Future::succeededFuture)
            .orElseGet(() -> byPassword(given, address).map(Caller::of));
    return audited(
        login.compose(this::unlessExpired),
        given.name(),
        address,
        holder.flatMap(Caller::token).map(token -> "token " + token.id()).orElse("password"));
  }

  /// Returns a client's user with its current rights.
  public User userOf(NodeId client) {
    StreamLogin stream = loggedIn.get(client);
    if (!store.areThereUsers()) {
      return User.UNRESTRICTED;
    }
    return stream == null
        ? User.UNAUTHENTICATED
        : stream.caller.currentUser(store.users().orElse(Users.NONE));
  }

  /// Whether a client has presented the certificate of a gateway or of a node, or there is no TLS.
  public boolean mayBeGateway(NodeId client) {
    StreamLogin stream = loggedIn.get(client);
    return stream != null && stream.mayBeGateway;
  }

  /// Issues tickets for a client's login (rule K29). Blocks.
  public ClientMessage.Reply tickets(long id, NodeId client) throws ChangeRefusedException {
    StreamLogin stream = loggedIn.get(client);
    if (stream == null || stream.given.isEmpty()) {
      throw new ChangeRefusedException("a ticket needs a password or a token");
    }
    return tickets.issue(
        id, stream.caller, stream.given.get().password(), stream.mayBeGateway, nowMillis());
  }

  /// Returns the user of a ticket that is valid apart from its own expiry. Blocks.
  ///
  /// @param login a name and a ticket, separated by a colon
  public User formerHolder(String login) {
    return split(login)
        .flatMap(given -> find(given.name()).flatMap(user -> tickets.open(user, given.password())))
        .map(TicketIssuer.Opened::holder)
        .filter(holder -> holder.expiry(nodeMillis).isEmpty())
        .map(Caller::user)
        .orElse(User.UNAUTHENTICATED);
  }

  /// Refuses a password at a cluster without users, since its client expects another cluster or has
  /// lost its data. Succeeds instead if this node has merely not heard of the first user yet.
  private Future<Void> refuseUnlessUsersAppear(String name, String address) {
    return restart
        .confirmsNoUsers()
        .compose(
            hasNone ->
                store.areThereUsers()
                    ? Future.succeededFuture()
                    : hasNone
                        ? audited(rejectLogin(NO_USERS), name, address, "password").mapEmpty()
                        : Future.failedFuture(UNCHECKED));
  }

  private Future<Caller> audited(Future<Caller> login, String name, String address, String means) {
    JsonObject more = JsonObject.of("by", means);
    return login
        .onSuccess(caller -> audit.logEvent("login", name, address, more))
        .onFailure(
            why ->
                audit.logEvent("login-refused", name, address, more.put("why", why.getMessage())));
  }

  /// Returns the time by which tokens expire.
  public long nowMillis() {
    return nodeMillis.getAsLong();
  }

  private static <T> Future<T> rejectLogin(String why) {
    return Future.failedFuture(new LoginRejectedException(why));
  }

  private Future<Caller> unlessExpired(Caller caller) {
    return caller
        .expiry(nodeMillis)
        .map(LoginService::<Caller>rejectLogin)
        .orElse(Future.succeededFuture(caller));
  }

  private Future<Caller> byCertificate(String name, X509Certificate shown, long issuedMillis) {
    long removedMillis = store.users().orElse(Users.NONE).removedMillis().getOrDefault(name, 0L);
    if (issuedMillis < removedMillis) {
      return rejectLogin(
          "an earlier user %s was removed at %s, and this certificate is not known to be newer: use `meridian cert renew`"
              .formatted(name, Instant.ofEpochMilli(removedMillis)));
    }
    long endMillis = shown.getNotAfter().toInstant().toEpochMilli();
    return find(name)
        .map(user -> unlessExpired(new Caller(user, Optional.empty(), endMillis)))
        .orElseGet(
            () -> rejectLogin("there is no user " + name + ": an administrator can add one"));
  }

  private Future<User> byPassword(Credentials given, String address) {
    String who = given.name() + " " + address;
    return proven(given, address)
        .map(Future::succeededFuture)
        .orElseGet(() -> turns.submit(who, () -> check(given, address, who)));
  }

  private Optional<User> find(String name) {
    return pendingReset(name).or(() -> store.users().flatMap(users -> users.find(name)));
  }

  private Optional<User> pendingReset(String name) {
    return store.pendingReset().filter(user -> user.name().equals(name));
  }

  /// Returns the user if this password was recently verified from the same address. Without the
  /// address check, a correct guess from anywhere would bypass the delay that follows wrong ones.
  private Optional<User> proven(Credentials given, String address) {
    return find(given.name())
        .filter(user -> proven.getIfPresent(proof(given, user.password()) + address) != null);
  }

  private Future<User> check(Credentials given, String address, String who) {
    Optional<User> known = proven(given, address);
    if (known.isPresent()) {
      // An earlier queued login has verified the password: a client may open many
      // streams at once.
      return Future.succeededFuture(known.get());
    }
    Optional<User> user = find(given.name());
    String kept = user.map(User::password).orElse(Passwords.DUMMY_HASH);
    return pause(failures.asMap().getOrDefault(who, 0))
        .compose(late -> verifyPassword(given.password(), kept, address))
        .compose(
            isRight -> {
              if (isRight && user.isPresent()) {
                failures.invalidate(who);
                proven.put(proof(given, kept) + address, true);
                return Future.succeededFuture(user.get());
              }
              failures.asMap().merge(who, 1, Integer::sum);
              return rejectLogin("the name or the password is wrong");
            });
  }

  /// Runs one hash at a time per address, so that guesses at many user names cannot occupy every
  /// hashing thread.
  private Future<Boolean> verifyPassword(String password, String kept, String address) {
    return turns.submit(
        address, () -> hashing.executeBlocking(() -> Passwords.verify(password, kept), false));
  }

  private Future<Boolean> pause(int failed) {
    if (failed == 0) {
      return Future.succeededFuture(false);
    }
    Promise<Boolean> over = Promise.promise();
    vertx.setTimer(PAUSE_MILLIS << Math.min(failed, DOUBLINGS_MAX), timer -> over.complete(true));
    return over.future();
  }

  private static Optional<Credentials> credentials(String authorization) {
    if (!authorization.startsWith(BASIC)) {
      return Optional.empty();
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(authorization.substring(BASIC.length()).strip());
      return split(new String(bytes, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  private static Optional<Credentials> split(String login) {
    int colon = login.indexOf(':');
    return colon < 0
        ? Optional.empty()
        : Optional.of(new Credentials(login.substring(0, colon), login.substring(colon + 1)));
  }

  private String proof(Credentials given, String kept) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(key, MAC));
      mac.update(kept.getBytes(StandardCharsets.UTF_8));
      mac.update((byte) 0);
      return HexFormat.of()
          .formatHex(mac.doFinal(given.password().getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException | InvalidKeyException everyJdkHasIt) {
      throw new IllegalStateException(everyJdkHasIt);
    }
  }

  /// The login of one client stream.
  private final class StreamLogin implements Login {
    private final Caller caller;
    private final String address;
    private final boolean isUnchecked;
    private final Optional<Credentials> given;

    /// Without TLS, nothing distinguishes a gateway from another client.
    private final boolean mayBeGateway;

    /// @param identity that of the certificate, or the one that a gateway has forwarded
    StreamLogin(
        Caller caller,
        String address,
        Optional<String> authorization,
        Optional<X509Certificate> certificate,
        Optional<Identity> identity) {
      this.given = authorization.flatMap(LoginService::credentials);
      this.mayBeGateway =
          certificate.isEmpty()
              || certificate
                  .flatMap(Identity::of)
                  .filter(
                      own -> own instanceof Identity.OfGateway || own instanceof Identity.OfNode)
                  .isPresent();
      this.isUnchecked =
          namesUser(authorization, identity) && caller.user().equals(User.UNRESTRICTED);
      this.caller = caller;
      this.address = address;
    }

    Optional<Complaint> complaint(ClientMessage.Request request) {
      User now = caller.currentUser(store.users().orElse(Users.NONE));
      Optional<Complaint> complaint =
          caller
              .expiry(nodeMillis)
              .map(why -> new Complaint(ErrorReason.UNAUTHENTICATED, why))
              .or(() -> RightsChecker.refusal(now, request, mayBeGateway));
      complaint.ifPresent(
          why ->
              audit.logEvent(
                  "refused", caller.user().name(), address, JsonObject.of("why", why.message())));
      if (complaint.isEmpty() && request instanceof ClientMessage.OfDirectory administrative) {
        audit(administrative);
      }
      return complaint;
    }

    private void audit(ClientMessage.OfDirectory request) {
      switch (request) {
        case ClientMessage.OfMetadata m -> audit("metadata", m.toString());
        case ClientMessage.FeedRequest m -> {
          if (m.isChange() && m.action() != ClientMessage.FeedRequest.Action.CONFIRM) {
            audit("feed", m.toString());
          }
        }
        case ClientMessage.CreateProcedure m ->
            audit("procedure", "create " + m.procedure().name());
        case ClientMessage.RemoveProcedure m ->
            audit(
                "procedure",
                "remove " + m.name() + (m.version() == 0 ? "" : " version " + m.version()));
        case ClientMessage.FindProcedure _, ClientMessage.ListProcedures _ -> {}
        case ClientMessage.AskTickets _, ClientMessage.EtcdRequest _ -> {}
        case ClientMessage.ChangeAccess _ -> {} // audited by GrantRequestHandler
      }
    }

    private void audit(String event, String request) {
      audit.logEvent(event, caller.user().name(), address, JsonObject.of("request", request));
    }

    @Override
    public boolean needsNewCertificate() {
      return !caller.isDelegated() && caller.expiry(nodeMillis).isPresent();
    }

    @Override
    public boolean predatesUsers() {
      return isUnchecked && store.areThereUsers();
    }

    @Override
    public void begins(NodeId client) {
      loggedIn.put(client, this);
    }

    @Override
    public void ends(NodeId client) {
      loggedIn.remove(client, this);
    }
  }
}
