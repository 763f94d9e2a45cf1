package meridian.federation.node;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.node.TrustPeriod.Standing;
import meridian.federation.replica.ConfigurationLog;
import meridian.federation.replica.FederatedReplica;
import meridian.ledger.format.Hash;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;

/// Keeps a server's [ConfigurationLog] complete and passes it on to its replicas, so that a server
/// that joins or has missed changes can catch up (rules D7, D10).
final class ConfigurationSync {
  /// The interval between synchronization steps. It also limits how often a peer is served.
  private static final long STEP_MICROS = 50_000;

  private static final long FETCH_MICROS = 1_000_000;

  /// The age of the last block at which a replica counts as stalled. Even idle leaders propose
  /// blocks more often.
  private static final long BLOCK_AGE_MILLIS_MAX = 3_000;

  private static final long SILENCE_MICROS_MAX = 3 * FETCH_MICROS;

  private final ServerIdentity identity;
  private final ConfigurationLog log;
  private final LookupSchedule lookups;
  private final TrustPeriod trust;
  private final ReplicaQuarantine quarantine = new ReplicaQuarantine();
  private Standing standing = Standing.CURRENT;

  /// By number, when each configuration that has retired a key took effect.
  private final NavigableMap<Integer, Timestamp> retirements = new TreeMap<>();

  /// By number, each configuration that has a server which its successor lacks.
  private final NavigableMap<Integer, Configuration> beforeDepartures = new TreeMap<>();

  /// The configuration that each peer waits for.
  private final Map<NodeId, Integer> wanted = new TreeMap<>();

  /// By member name, the hash of the configuration that the member has offered as the successor of
  /// `latest`. Only members in the cluster file count.
  private final Map<String, Hash> offers = new TreeMap<>();

  /// Each moved server as it was before its last move.
  private final Map<NodeId, Server> beforeMove = new TreeMap<>();

  private final Configuration seed;
  private Configuration latest;

  /// The newest known configuration. It is ahead of `latest` if a state transfer has skipped
  /// configurations whose proofs are still missing.
  private Configuration newest;

  /// Whether any configuration has contained this server's key. It stays set after the server's
  /// removal, since a shard may need its vote to switch to the next configuration.
  private boolean hasBeenAdmitted;

  /// When this organization's server of shard 0 last showed that it has no newer configuration.
  private long confirmedAtMicros;

  private long stepAtMicros;
  private long fetchAtMicros;

  ConfigurationSync(
      ServerIdentity identity, Configuration seed, ConfigurationLog log, TrustPeriod trust) {
    this.trust = trust;
    this.identity = identity;
    this.seed = seed;
    this.log = log;
    this.lookups = new LookupSchedule(seed, identity.shards());
    this.latest = identity.first();
    this.newest = latest;
    this.hasBeenAdmitted = isAdmitted();
    readLog();
  }

  Configuration latest() {
    return latest;
  }

  boolean isAdmitted() {
    return latest.hasVoter(identity.self(), identity.signer().publicKey());
  }

  /// Returns the configuration whose servers to contact. Until this server is admitted, that is the
  /// cluster file, since the servers of older configurations may be gone.
  Configuration contacts() {
    return trustsLog() ? newest : seed;
  }

  private boolean trustsLog() {
    return hasBeenAdmitted && standing == Standing.CURRENT;
  }

  Standing standing() {
    return standing;
  }

  /// Updates the [#standing]. Call it before each input from a peer.
  void review(Now now) {
    boolean expires = hasBeenAdmitted && newest.extendsRecovery();
    if (trust.standing(expires, now) == Standing.CONFIRMING
        && hasPeersOf(newest, seed)
        && hasPeersOf(seed, newest)) {
      trust.confirmFile();
    }
    standing = trust.standing(expires, now);
    quarantine.expire(now);
  }

  /// Whether `one` has the keys of the other servers in `other`. It may lack this server's whole
  /// organization, which a departing member adds to its cluster file.
  private boolean hasPeersOf(Configuration one, Configuration other) {
    return other
        .servers()
        .filter(
            peer ->
                identity.member().server(peer.id()).isEmpty() || one.server(peer.id()).isPresent())
        .allMatch(peer -> peer.id().equals(identity.self()) || one.hasVoter(peer.id(), peer.key()));
  }

  /// Whether a replica may see a peer's message (rule D13).
  boolean admits(FederatedReplica replica, NodeId from, Message message, Now now) {
    return standing == Standing.CURRENT
        && (!isQuarantined(replica, now)
            || quarantine.admits(
                replica, newestCommittee(replica), identity.self(), from, message));
  }

  private boolean isQuarantined(FederatedReplica replica, Now now) {
    var retirement = retirements.higherEntry(replica.knownConfiguration().number());
    return retirement != null
        && !replica.needsState()
        && !trust.covers(retirement.getValue(), newest.extendsRecovery(), now);
  }

  private Committee newestCommittee(FederatedReplica replica) {
    return new Committee(replica.agreement().committee().domain(), newest, replica.state().shard());
  }

  /// Asks whether a quarantined replica's shard has halted.
  private void inquire(FederatedReplica replica, Now now, Effects out) {
    if (newest.extendsRecovery() && isQuarantined(replica, now)) {
      Integer retirement = retirements.higherKey(replica.knownConfiguration().number());
      quarantine.inquire(replica, Objects.requireNonNull(retirement), now, out);
    }
  }

  /// Returns the last configuration of each member that has departed after the given one.
  Collection<Configuration> beforeDeparturesAfter(int number) {
    return beforeDepartures.tailMap(number, true).values();
  }

  Optional<ConfigurationLookup> lookup() {
    return lookups.lookup(latest.number() + 1, newest);
  }

  /// Handles a peer's request for, or offer of, a configuration.
  ///
  /// @return false if the message is forged
  boolean receive(NodeId from, ConfigurationMessage message, Now now) {
    return switch (message) {
      case ConfigurationMessage.Fetch(int number) -> {
        wanted.put(from, number);
        if (from.equals(ownDirectoryServer()) && number <= latest.number() + 1) {
          confirmedAtMicros = now.monotonicMicros();
        }
        yield true;
      }
      case ConfigurationMessage.Offer(ProvenConfiguration proven) ->
          handleOffer(proven, seed.memberOf(from), now);
    };
  }

  /// Verifies an offered configuration and appends it if it is the next one. Once a configuration
  /// has contained this server's key, a certificate signed with the latest configuration's keys is
  /// sufficient, as it is for blocks (rule A5). Until then, f + 1 members must also offer the same
  /// configuration: a server with a new disk starts verifying from the federation's original keys,
  /// which may have leaked since. The same holds after a long absence (rule D13).
  ///
  /// @param witness the member of the cluster file that has authenticated itself as the sender
  /// @return false if the proof was checked and is forged
  boolean handleOffer(ProvenConfiguration proven, Optional<Member> witness, Now now) {
    if (standing == Standing.EXPIRED || proven.configuration().number() != latest.number() + 1) {
      return true;
    }

    Hash hash = proven.configuration().hash();
    witness.ifPresent(member -> offers.put(member.name(), hash));
    if (trustsLog() || Collections.frequency(offers.values(), hash) > seed.faultsMax()) {
      if (!proven.follows(identity.domain(), latest)) {
        return false;
      }
      log.append(proven);
      readLog();
      lookups.extend(now);
    }
    return true;
  }

  void endTurn(Collection<FederatedReplica> replicas, Now now, Effects out) {
    if (now.monotonicMicros() >= stepAtMicros) {
      stepAtMicros = now.monotonicMicros() + STEP_MICROS;
      readLog();
      replicas.forEach(this::learnFrom);
      fetch(now, out);
      serve(out);
      replicas.forEach(replica -> update(replica, now, out));
      if (lookups.update(hasBeenAdmitted && mayBeOutdated(replicas, now), now)) {
        announce(out);
      }
    }
  }

  /// Sends the latest configuration to the other servers of shard 0 unasked, in case they are the
  /// outdated ones. A peer that has missed this server's change of address cannot reach this server
  /// to ask for the configuration.
  private void announce(Effects out) {
    log.get(latest.number())
        .map(ConfigurationMessage.Offer::new)
        .ifPresent(
            offer ->
                directoryServers()
                    .filter(peer -> !peer.equals(identity.self()))
                    .forEach(peer -> out.send(peer, offer)));
  }

  private Stream<NodeId> directoryServers() {
    return contacts().members().stream().map(member -> member.serverOf(ShardId.DIRECTORY).id());
  }

  /// Whether this server may have missed a configuration. One sign is a stalled replica, but only a
  /// replica of shard 0 is certain to stall: another shard keeps committing if all its servers have
  /// missed the same change. A server without shard 0 therefore also needs regular confirmation
  /// from its organization's server of shard 0 that no newer configuration exists.
  private boolean mayBeOutdated(Collection<FederatedReplica> replicas, Now now) {
    return replicas.stream().anyMatch(replica -> isStalled(replica, now))
        || (!identity.self().equals(ownDirectoryServer())
            && now.monotonicMicros() - confirmedAtMicros > SILENCE_MICROS_MAX);
  }

  private NodeId ownDirectoryServer() {
    return identity.member().serverOf(ShardId.DIRECTORY).id();
  }

  private static boolean isStalled(FederatedReplica replica, Now now) {
    long blockMillis = replica.agreement().applied().header().time().millis();
    return now.wallMicros() / 1_000 - blockMillis > BLOCK_AGE_MILLIS_MAX;
  }

  private void readLog() {
    int last = log.lastNumber();
    while (last > latest.number()) {
      Configuration previous = latest;
      ProvenConfiguration proven = log.get(latest.number() + 1).orElseThrow();
      latest = proven.configuration();
      trust.confirm(proven.proof().header().time());
      if (!hasPeersOf(latest, previous)) {
        retirements.put(latest.number(), proven.proof().header().time());
      }
      if (previous.servers().anyMatch(old -> latest.server(old.id()).isEmpty())) {
        beforeDepartures.put(previous.number(), previous);
      }
      if (!hasPeersOf(latest, previous) || !hasPeersOf(previous, latest)) {
        quarantine.clear();
      }
      previous.servers().filter(this::hasMoved).forEach(old -> beforeMove.put(old.id(), old));
      hasBeenAdmitted |= isAdmitted();
      offers.clear();
      fetchAtMicros = 0;
      learn(latest);
    }
  }

  private boolean hasMoved(Server old) {
    return latest.server(old.id()).filter(agreed -> !agreed.hasPeerAddressOf(old)).isPresent();
  }

  /// Returns the servers that have moved, with their earlier addresses. A new key ends that, since
  /// a stolen server may still run there.
  Stream<Server> formerAddresses() {
    return beforeMove.values().stream().filter(old -> newest.hasVoter(old.id(), old.key()));
  }

  void learnFrom(FederatedReplica replica) {
    learn(replica.knownConfiguration());
    trust.confirm(replica.agreement().applied().header().time());
  }

  private void learn(Configuration configuration) {
    if (configuration.number() > newest.number()) {
      newest = configuration;
    }
  }

  private void fetch(Now now, Effects out) {
    if (now.monotonicMicros() >= fetchAtMicros) {
      fetchAtMicros = now.monotonicMicros() + FETCH_MICROS;
      var fetch = new ConfigurationMessage.Fetch(latest.number() + 1);
      List<Server> dependents =
          identity.self().equals(ownDirectoryServer()) ? identity.member().servers() : List.of();
      Stream.concat(directoryServers(), dependents.stream().map(Server::id))
          .filter(peer -> !peer.equals(identity.self()))
          .forEach(peer -> out.send(peer, fetch));
    }
  }

  private void serve(Effects out) {
    wanted.forEach(
        (peer, number) -> {
          if (number <= latest.number()) {
            log.get(number)
                .ifPresent(proven -> out.send(peer, new ConfigurationMessage.Offer(proven)));
          }
        });
    wanted.values().removeIf(number -> number <= latest.number());
  }

  private void update(FederatedReplica replica, Now now, Effects out) {
    replica.learn(newest);
    inquire(replica, now, out);
    int applied = replica.agreement().committee().configuration().number();
    if (replica.needsState() && trustsLog()) {
      replica.transferState(newest);
    } else if (applied < latest.number()) {
      log.get(applied + 1).ifPresent(next -> replica.submit(next, now, out));
    }
  }
}
