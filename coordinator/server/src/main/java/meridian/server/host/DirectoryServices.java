package meridian.server.host;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.config.RightsConfig;
import meridian.control.FeedAdmin;
import meridian.control.PolicyAdmin;
import meridian.directory.ChangeRefusedException;
import meridian.model.AbortReason;
import meridian.model.ChangeFeed;
import meridian.model.Complaint;
import meridian.model.ErrorReason;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.rights.Grant;
import meridian.rights.RightsChecker;
import meridian.rights.User;
import meridian.rights.Users;
import meridian.runtime.GatekeeperView;
import meridian.runtime.grpc.NodeServer;
import meridian.server.auth.AuditLog;
import meridian.server.auth.GrantRequestHandler;
import meridian.server.auth.LoginService;
import meridian.server.auth.PasswordReset;
import meridian.server.auth.RestartAuthCheck;
import meridian.server.auth.RevocationCleanup;
import meridian.server.auth.RevocationSync;
import meridian.server.auth.UserChanges;
import meridian.server.auth.UserStore;
import meridian.server.etcd.EtcdRequestHandler;
import meridian.server.metadata.MetadataHandler;
import meridian.server.metadata.MetadataStore;
import meridian.server.monitor.TaskHealth;
import meridian.server.procedure.ProcedureHandler;
import meridian.storage.Feature;
import meridian.tls.Certificates;
import meridian.txn.ClientMessage;
import meridian.txn.InvalidRequest;

/// A node's services that are backed by the directory: users, logins, procedures, metadata and
/// change feeds. They and the node depend on each other, so they are created first and receive the
/// node in [#begin].
public final class DirectoryServices implements AutoCloseable {
  private final CompletableFuture<NodeServer> node = new CompletableFuture<>();
  private final UserStore store;
  private final AuditLog audit;
  private final LoginService logins;
  private final RestartAuthCheck restart;
  private final PeriodicTaskRunner chores;
  private final TaskHealth tasks = new TaskHealth();
  private final CompletableFuture<MonitoredNode> overseer = new CompletableFuture<>();
  private final CompletableFuture<ControlPlaneService> map = new CompletableFuture<>();
  private final ProcedureHandler procedures;
  private final MetadataHandler metadata;
  private final CompletableFuture<PolicyAdmin> policies = new CompletableFuture<>();
  private final CompletableFuture<FeedAdmin> feeds = new CompletableFuture<>();
  private final RequestExecutor feedRequests =
      new RequestExecutor("feeds", ChangeFeed.COUNT_MAX, this::send);
  private final RequestExecutor procedureRequests =
      new RequestExecutor("procedures", 100, this::send);
  private final RequestExecutor accessRequests = new RequestExecutor("rights", 16, this::send);
  private final RequestExecutor etcdRequests =
      new RequestExecutor("etcd's leases", 1_024, this::send);
  private final RequestExecutor ticketRequests = new RequestExecutor("tickets", 256, this::send);

  /// Runs metadata backup and restore requests. Its concurrency is low, because each request holds
  /// a page in memory.
  private final RequestExecutor metadataRequests = new RequestExecutor("metadata", 4, this::send);

  DirectoryServices(
      Vertx vertx,
      GatekeeperView features,
      RightsConfig config,
      Optional<Certificates> certificates,
      LoginService.Backoff backoff,
      Optional<PasswordReset> reset) {
    this.store =
        new UserStore(() -> node.join().directory(), () -> features.isInUse(Feature.USERS));
    this.audit = new AuditLog(config.audit(), tasks);
    this.restart =
        new RestartAuthCheck(vertx, store, features.isConfirmed() && !features.greeting().isNew());
    this.logins =
        new LoginService(
            vertx,
            store,
            audit,
            config.staleAfter(),
            backoff,
            restart,
            () -> node.join().clock().now().wallMicros() / 1_000);
    this.chores =
        new PeriodicTaskRunner(
            Stream.concat(
                    Stream.concat(
                        reset
                            .map(
                                pending ->
                                    pending.begin(
                                        store, audit, event -> map.join().recordEvent(event)))
                            .stream(),
                        certificates
                            .map(own -> RevocationSync.task(own, store::database))
                            .stream()),
                    Stream.of(
                        store.chore(),
                        new RevocationCleanup(
                                store,
                                () -> node.join().reaper(),
                                () -> map.join().map().shardMap(),
                                this::leadsDirectory)
                            .chore()))
                .toList(),
            tasks);
    this.procedures = new ProcedureHandler(store::database);
    this.metadata =
        new MetadataHandler(
            new MetadataStore(store, node::join, policy -> policies.join().checkCommitMode(policy)),
            policies::join);
  }

  private boolean leadsDirectory() {
    return overseer
        .join()
        .view()
        .replica(ShardId.DIRECTORY)
        .filter(NodeView.Replica::serves)
        .isPresent();
  }

  private void send(NodeId client, ClientMessage.Reply reply) {
    overseer.join().enqueueSend(client, reply);
  }

  /// Starts the services. Called once the node is listening.
  void begin(
      NodeServer server,
      ControlPlaneService keeper,
      MonitoredNode passesOn,
      FeedAdmin feedAdmin,
      PolicyAdmin policyAdmin) {
    map.complete(keeper);
    policies.complete(policyAdmin);
    feeds.complete(feedAdmin);
    node.complete(server);
    overseer.complete(passesOn);
    restart.start();
    chores.start();
  }

  TaskHealth tasks() {
    return tasks;
  }

  public RestartAuthCheck restartCheck() {
    return restart;
  }

  public UserStore store() {
    return store;
  }

  public AuditLog audit() {
    return audit;
  }

  public LoginService logins() {
    return logins;
  }

  /// @return the reply if it is available immediately; otherwise it is sent later
  Optional<ClientMessage.Reply> answer(ClientMessage.OfDirectory request, NodeId client) {
    return switch (request) {
      case ClientMessage.OfProcedures m ->
          procedures.cached(m).or(() -> procedureRequests.submit(m, client, procedures::answer));
      case ClientMessage.ChangeAccess m ->
          accessRequests.submit(m, client, new GrantRequestHandler(store, logins, client)::answer);
      case ClientMessage.FeedRequest m -> {
        String user = logins.userName(client);
        // Without a name, the client has disconnected since its rights were checked. The users are
        // read again, since a stale list would make a new owner seem removed.
        yield user.isEmpty() && store.areThereUsers() && !client.equals(NodeId.REAPER_CLIENT)
            ? Optional.empty()
            : feedRequests.submit(
                m,
                client,
                asked ->
                    feeds.join().answer(asked, user, user.isEmpty() ? Users.NONE : store.read()));
      }
      case ClientMessage.OfMetadata m -> metadataRequests.submit(m, client, metadata::answer);
      case ClientMessage.AskTickets m ->
          ticketRequests.submit(m, client, asked -> logins.tickets(asked.id(), client));
      case ClientMessage.EtcdRequest m -> {
        User user = logins.userOf(client);
        boolean isGateway = logins.mayBeGateway(client);
        yield etcdRequests.submit(m, client, asked -> answer(asked, user, isGateway));
      }
    };
  }

  private ClientMessage.Reply answer(
      ClientMessage.EtcdRequest request, User user, boolean isGateway)
      throws ChangeRefusedException {
    // Clients send their passwords to the members.
    if (request.action() == ClientMessage.EtcdRequest.Action.ANNOUNCE && !isGateway) {
      throw new ChangeRefusedException(
          ErrorReason.PERMISSION_DENIED,
          "only a gateway may join etcd's members: use a certificate from `meridian cert gateway`");
    }
    if (request.hasTicket()) {
      User holder = logins.formerHolder(request.data().toUtf8());
      ClientMessage.EtcdRequest own = request.withData(new byte[0]);
      Optional<Complaint> refusal = RightsChecker.refusal(holder, own);
      if (refusal.isPresent()) {
        // Any other reason would count against the connection, which is not the holder's.
        throw new ChangeRefusedException(ErrorReason.NOT_FOUND, refusal.get().message());
      }
    }
    try {
      return new EtcdRequestHandler(node.join().reaper().newSession(), user).answer(request);
    } catch (InvalidRequest refused) {
      throw new ChangeRefusedException(refused.reason(), String.valueOf(refused.getMessage()));
    } catch (MeridianException failure) {
      String why = String.valueOf(failure.getMessage());
      if (failure.errorReason() == ErrorReason.PERMISSION_DENIED) {
        throw new ChangeRefusedException(ErrorReason.PERMISSION_DENIED, why);
      }
      if (AbortReason.reportsFullDisk(why)) {
        // The client would repeat the request after any transient reason, and lose this one.
        throw new ChangeRefusedException(ErrorReason.INVALID_ARGUMENT, why);
      }
      throw failure;
    }
  }

  /// Commits a change to the users, waiting for the result, and requires authentication from then
  /// on.
  ///
  /// @param feature the feature that all servers must support for this change
  /// @throws IOException if a server does not support it
  public Users change(Feature feature, UserStore.Change change)
      throws IOException, Users.BadChange {
    require(node.join().enableRefusal(feature));
    Users after = store.change(change);
    require(node.join().begin(Feature.USERS));
    require(node.join().begin(feature));
    return after;
  }

  /// Returns why authentication cannot be enabled now. A server that is cut off would not learn of
  /// it, and would keep admitting requests without a login.
  public Optional<String> firstUserRefusal() {
    return node.join()
        .askWithAll(
            gatekeeper ->
                gatekeeper.absent().stream()
                    .findFirst()
                    .map(
                        ("%s is not connected, and would not require a login: start it and try"
                                + " again, or replace it if it is lost")
                            ::formatted))
        .toCompletionStage()
        .toCompletableFuture()
        .join();
  }

  /// Adds a user unless the name exists, and waits for the commit.
  ///
  /// @throws IOException if the change is refused
  void add(String name, String password, boolean isAdmin, Collection<Grant> grants)
      throws IOException {

    UserStore.Change add = UserChanges.add(name, password, isAdmin, grants);
    try {
      change(Feature.USERS, users -> users.find(name).isPresent() ? users : add.apply(users));
    } catch (Users.BadChange wrong) {
      throw new IOException(wrong.getMessage(), wrong);
    }
  }

  private static void require(Future<Optional<String>> complaint) throws IOException {
    Optional<String> why = complaint.toCompletionStage().toCompletableFuture().join();
    if (why.isPresent()) {
      throw new IOException(why.get());
    }
  }

  @Override
  public void close() {
    restart.close();
    chores.close();
    procedures.close();
    audit.close();
  }
}
