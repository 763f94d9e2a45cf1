package meridian.federation.node;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.SequencerMessage;
import meridian.coordinate.Coordinator;
import meridian.coordinate.CoordinatorHost;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.Router;
import meridian.federation.block.Evidence;
import meridian.federation.courier.Courier;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.membership.SigningDomain;
import meridian.federation.proxy.HeightMessage;
import meridian.federation.proxy.RequestProxy;
import meridian.federation.proxy.WatchProxy;
import meridian.federation.replica.ConfigurationLog;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.MemoryBudget;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.replica.RoundPacer;
import meridian.federation.replica.SigningRounds;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.ClockRule;
import meridian.node.Effects;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.storage.StateReader;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordStore;
import meridian.txn.ClientMessage;

/// A server of a federation. It trusts the clients and servers of its own organization. Any other
/// server may be Byzantine, and can send it only envelopes (rule J6).
public final class FederatedNode implements Node {

  /// After a malformed or forged envelope, the sender's envelopes are dropped undecoded for this
  /// long.
  private static final long MUTE_MICROS = 1_000_000;

  private final ServerIdentity identity;
  private final BufferedRecords records;
  private final DurableClock clock;
  private final RandomGenerator random;
  private final ConfigurationSync sync;
  private final SigningRounds rounds;
  private final Coordinator coordinator;
  private final Courier courier;
  private final SortedMap<ShardId, FederatedReplica> replicas = new TreeMap<>();
  private final SortedMap<ShardId, RequestProxy> proxies = new TreeMap<>();
  private final WatchProxy watches = new WatchProxy();
  private final Map<NodeId, Long> mutedUntilMicros = new TreeMap<>();

  /// The member numbers that this server's organization had in earlier configurations.
  private final Set<Integer> numbers = new TreeSet<>();

  /// The configuration whose keys have authenticated peers so far. Comparing it with the current
  /// one reveals replaced keys.
  private Configuration authenticated;

  private ClientPolicy policy;
  private int memberNumber;
  private int retiredKeys;
  private long rejected;

  /// @param random a generator whose seed differs at each start of the server, and that other
  ///   members cannot predict
  public FederatedNode(
      ServerIdentity identity,
      RecordStore store,
      StateReader state,
      CoordinatorLimits limits,
      RandomGenerator random) {
    this(identity, identity.first(), Timestamp.ZERO, store, state, limits, random);
  }

  /// @param seed the cluster file's configuration. It supplies the peers until the server has
  ///   verified a configuration with its own key, and afterwards only the sources of a
  ///   [ConfigurationLookup]
  /// @param seedChecked when the operator has confirmed that `seed` has the current keys, or zero
  public FederatedNode(
      ServerIdentity identity,
      Configuration seed,
      Timestamp seedChecked,
      RecordStore store,
      StateReader state,
      CoordinatorLimits limits,
      RandomGenerator random) {
    this.identity = identity;
    this.records = new BufferedRecords(store);
    this.clock = new DurableClock(records);
    this.random = random;
    this.rounds = new SigningRounds(identity.self(), identity.signer(), replicas.values(), random);
    this.sync =
        new ConfigurationSync(
            identity, seed, configurations(), new TrustPeriod(records, seedChecked));
    this.policy = new ClientPolicy(identity.first(), identity.member().number());
    this.authenticated = sync.contacts();
    var budget = new MemoryBudget();
    SigningDomain domain = identity.domain().withCache();
    for (ShardId shard : identity.shards()) {
      var replica =
          new FederatedReplica(
              domain,
              identity.first(),
              shard,
              identity.self(),
              identity.signer(),
              records,
              state,
              budget,
              (entry, out) -> {
                rounds.pacer().applied(entry);
                proxy(shard).ifPresent(proxy -> proxy.applied(entry, out));
              });
      replicas.put(shard, replica);
    }
    replicas.values().forEach(sync::learnFrom);
    this.courier = new Courier(domain, identity.self(), replicas.values(), configurations());
    useMemberNumber(identity.member().number());
    this.coordinator =
        new Coordinator(
            identity.self(),
            identity.region(),
            clock.hlc(),
            new Router(
                RequestProxy.layout(identity.first(), identity.member()),
                Collections.singletonMap(identity.self(), 0L)),
            limits,
            ClockRule.UNCHANGED,
            new CoordinatorHost(
                _ -> false,
                node -> node,
                domain.federation()::first,
                new OrganizationIdAuthorizer(
                    identity.member(),
                    this::epochOffset,
                    (client, request) ->
                        policy
                            .refusal(client, request)
                            .or(() -> MemberQuota.refusal(this, request))),
                (request, _) -> Optional.of(policy.answer(request)),
                /* isFederated= */ true));
    followConfiguration();
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    switch (input) {
      case Input.Deliver deliver -> deliver(deliver, now, out);
      case Input.Flushed flushed -> replica(flushed.shard()).ifPresent(FederatedReplica::flushed);
      case Input.Measured(NodeId peer, long micros)
          when peer.isServer() && identity.member().server(peer).isEmpty() ->
          measured(peer, micros);
      case Input.Tick _ -> {
        coordinator.step(input, now, out);
        watches.tick(now, out);
      }
      case Input.Measured _ -> coordinator.step(input, now, out);
      case Input.Mapped _, Input.Receiving _, Input.Down _, Input.RoomLeft _ -> {}
    }
  }

  /// Reports a round trip to a server of another member.
  public void measured(NodeId peer, long micros) {
    replicas.values().forEach(replica -> replica.measured(peer, micros));
    rounds.pacer().measured(peer, micros);
  }

  public RoundPacer pacer() {
    return rounds.pacer();
  }

  private void deliver(Input.Deliver deliver, Now now, Effects out) {
    NodeId from = deliver.from();
    if (!from.isServer()) {
      if (deliver.message() instanceof ClientMessage.Request) {
        coordinator.step(deliver, now, out);
      }
    } else if (deliver.message() instanceof Envelope envelope) {
      forgetRetiredKeys(now);
      open(envelope, from, now).ifPresent(message -> fromReplica(message, from, now, out));
    } else if (identity.member().server(from).isPresent()) {
      fromOwnOrganization(deliver, now, out);
    } else {
      rejected++;
    }
  }

  private Optional<Message> open(Envelope envelope, NodeId from, Now now) {
    if (now.monotonicMicros() < mutedUntilMicros.getOrDefault(from, 0L)) {
      rejected++;
      return Optional.empty();
    }
    Optional<Message> message = EnvelopeCodec.tryOpen(envelope);
    if (message.isEmpty()) {
      mute(from, now);
    }
    return message;
  }

  private void mute(NodeId sender, Now now) {
    mutedUntilMicros.put(sender, now.monotonicMicros() + MUTE_MICROS);
    rejected++;
  }

  private void fromReplica(Message message, NodeId from, Now now, Effects out) {
    if (message instanceof HeightMessage height) {
      replicaFor(height.shard(), from, message, now)
          .flatMap(_ -> proxy(height.shard()))
          .ifPresent(proxy -> proxy.on(height, from, out));
    } else if (message instanceof ReplicaMessage other) {
      replicaFor(other.shard(), from, message, now)
          .ifPresent(
              replica -> {
                replica.on(from, other, now, out);
                followKeys(replica, now);
              });
    } else if (message instanceof ConfigurationMessage configuration
        && !sync.receive(from, configuration, now)) {
      mute(from, now);
    }
  }

  private Optional<FederatedReplica> replicaFor(
      ShardId shard, NodeId from, Message message, Now now) {
    return replica(shard).filter(replica -> sync.admits(replica, from, message, now));
  }

  private void fromOwnOrganization(Input.Deliver deliver, Now now, Effects out) {
    var _ = clock.hlc().merge(deliver.sent().clock(), now.wallMicros());
    switch (deliver.message()) {
      case ParticipantMessage.KeepPast keep ->
          replicas.values().forEach(replica -> replica.keep(keep.at(), now));
      case ParticipantMessage.ChangesRequest request ->
          replica(request.shard())
              .ifPresent(replica -> watches.on(request, replica, deliver.from(), now, out));
      case ParticipantMessage request ->
          proxy(request.shard()).ifPresent(proxy -> proxy.on(request, deliver.from(), now, out));
      case CoordinatorMessage _, SequencerMessage _ -> coordinator.step(deliver, now, out);
      default -> fromReplica(deliver.message(), deliver.from(), now, out);
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    coordinator.finish(now, out);
    sync.endTurn(replicas.values(), now, out);
    forgetRetiredKeys(now);
    boolean awaitsRound =
        rounds.endTurn(
            replica -> {
              replica.endTurn(now, out);
              followKeys(replica, now);
            },
            now,
            out);
    proxies.values().forEach(proxy -> proxy.endTurn(now, out));
    watches.endTurn(now, out);
    if (standing() == TrustPeriod.Standing.CURRENT) {
      courier.endTurn(now, out);
    }
    followConfiguration();
    clock.endTurn(coordinator.inFlight() > 0, now);
    // Writes that nothing waits for share the sync of the next round.
    if (!awaitsRound || !out.sends().isEmpty() || !out.flushes().isEmpty()) {
      records.drain().forEach(out::write);
    }
    EnvelopeCodec.wrapAll(out.sendsAhead(), identity.self());
    EnvelopeCodec.wrapAll(out.sends(), identity.self());
  }

  /// Retires replaced keys immediately: after applying a key change, a replica must count no
  /// further reply under the old key.
  private void followKeys(FederatedReplica replica, Now now) {
    sync.learnFrom(replica);
    forgetRetiredKeys(now);
  }

  /// Drops the replies that peers sent under keys that have since been replaced. Otherwise a reply
  /// under a stolen key and those of f faulty peers could add up to f + 1 (rule D6). Also ignores
  /// the affected servers briefly, since more replies can arrive under the old keys until the peer
  /// port has closed their connections.
  private void forgetRetiredKeys(Now now) {
    sync.review(now);
    Configuration previous = authenticated;
    Configuration current = sync.contacts();
    authenticated = current; // Always assign: comparing identical objects is cheap.
    if (current.equals(previous)) {
      return;
    }
    for (Member member : previous.members()) {
      for (Server old : member.servers()) {
        if (current.memberOf(old.id()).isPresent() && !current.hasVoter(old.id(), old.key())) {
          retiredKeys++;
          mutedUntilMicros.put(old.id(), now.monotonicMicros() + MUTE_MICROS);
          replicas.values().forEach(replica -> replica.forget(old.id()));
          proxies.values().forEach(proxy -> proxy.forget(old.id()));
        }
      }
    }
  }

  private void followConfiguration() {
    Configuration latest = sync.latest();
    if (latest.number() > configuration().number()) {
      latest
          .memberOf(identity.self())
          .map(Member::number)
          .filter(number -> number != memberNumber)
          .ifPresent(this::useMemberNumber);
      updateFormerNumbers(configuration(), latest);
      policy = new ClientPolicy(latest, memberNumber);
    }
  }

  private void updateFormerNumbers(Configuration known, Configuration latest) {
    Stream.concat(
            Stream.of(known),
            IntStream.range(known.number() + 1, latest.number())
                .mapToObj(number -> configurations().get(number).orElseThrow().configuration()))
        .flatMap(earlier -> earlier.memberOf(identity.member().servers().getFirst().id()).stream())
        .forEach(member -> numbers.add(member.number()));
    List<Integer> former = numbers.stream().filter(number -> number != memberNumber).toList();
    proxies.values().forEach(proxy -> proxy.setFormerNumbers(former));
  }

  /// Returns the member number, or one that no member has while this server is not admitted. A new
  /// disk starts from the first configuration, where a readmitted member has its former number
  /// (rule U7).
  private int epochOffset() {
    return configuration().hasVoter(identity.self(), identity.signer().publicKey())
        ? memberNumber
        : -identity.member().organization();
  }

  private void useMemberNumber(int member) {
    memberNumber = member;
    replicas.forEach(
        (shard, replica) ->
            proxies.put(shard, new RequestProxy(replica, member, identity.self(), random)));
  }

  /// Queues an untrusted approval or key change, if this server holds shard 0. The caller repeats
  /// it until it has taken effect.
  public void submit(ConfigurationChange change, Now now, Effects out) {
    replica(ShardId.DIRECTORY).ifPresent(replica -> replica.submit(change, now, out));
  }

  public ConfigurationLog configurations() {
    return new ConfigurationLog(records);
  }

  /// Whether the newest configuration has this server's key.
  public boolean isAdmitted() {
    return sync.isAdmitted();
  }

  TrustPeriod.Standing standing() {
    return sync.standing();
  }

  /// Returns how many peer keys have been replaced since this server started. When the count grows,
  /// the caller must close the connections that were authenticated with the old keys.
  public int retiredKeys() {
    return retiredKeys;
  }

  /// Returns the configurations whose servers this server must reach; later ones take precedence.
  /// They include any older configuration that a local replica still uses, because its shard may
  /// need a departing member's vote to commit the switch to the next configuration.
  public List<Configuration> peerConfigurations() {
    if (standing() != TrustPeriod.Standing.CURRENT) {
      return List.of(sync.contacts());
    }
    SortedMap<Integer, Configuration> inUse = new TreeMap<>();
    for (FederatedReplica replica : replicas.values()) {
      replica.configurationInUse().ifPresent(applied -> inUse.put(applied.number(), applied));
      for (Configuration former : sync.beforeDeparturesAfter(replica.oldestConfigurationNeeded())) {
        inUse.put(former.number(), former);
      }
    }
    inUse.putIfAbsent(sync.contacts().number(), sync.contacts());
    return List.copyOf(inUse.values());
  }

  /// Returns the addresses to try if a peer is not at its agreed one (rule D12).
  public List<Server> otherAddresses() {
    return Stream.concat(
            sync.formerAddresses(),
            replica(ShardId.DIRECTORY).stream().flatMap(one -> one.proposedMoves().stream()))
        .toList();
  }

  /// Returns the current lookup while this server may have missed configurations. The caller sends
  /// each distinct lookup once, and delivers at most one reply per source.
  public Optional<ConfigurationLookup> lookup() {
    return sync.lookup();
  }

  /// Handles a reply whose sender has not proven its key.
  public void onLookupReply(Envelope reply, Now now) {
    sync.review(now);
    boolean isValid =
        EnvelopeCodec.tryOpen(reply)
            .filter(
                message ->
                    message instanceof ConfigurationMessage.Offer offer
                        && sync.handleOffer(offer.proven(), Optional.empty(), now))
            .isPresent();
    if (!isValid) {
      rejected++;
    }
  }

  @Override
  public Timestamp clock(Now now) {
    return clock.hlc().tick(now.wallMicros());
  }

  public ServerIdentity identity() {
    return identity;
  }

  /// The newest configuration that this server has verified.
  public Configuration configuration() {
    return policy.configuration();
  }

  /// Returns what exchanges shipments with peer federations. The caller supplies the transport.
  public Courier courier() {
    return courier;
  }

  public Coordinator coordinator() {
    return coordinator;
  }

  public Collection<FederatedReplica> replicas() {
    return replicas.values();
  }

  public Optional<FederatedReplica> replica(ShardId shard) {
    return Optional.ofNullable(replicas.get(shard));
  }

  private Optional<RequestProxy> proxy(ShardId shard) {
    return Optional.ofNullable(proxies.get(shard));
  }

  public List<Evidence> evidence() {
    return replicas.values().stream().flatMap(replica -> replica.evidence().stream()).toList();
  }

  /// How many messages of peers were malformed, forbidden or muted.
  public long rejectedMessages() {
    return rejected + courier.rejected();
  }
}
