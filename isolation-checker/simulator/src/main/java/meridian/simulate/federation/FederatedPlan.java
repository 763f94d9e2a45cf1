package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Procedure;
import meridian.federation.membership.Quotas;
import meridian.federation.membership.Server;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.SigningDomain;
import meridian.federation.node.ServerIdentity;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Signer;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Value;
import meridian.simulate.federation.byzantine.AttackKind;
import meridian.simulate.federation.byzantine.SharedKeys;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork;

/// The members of a simulated federation, and which of them are Byzantine. Member `i` runs server
/// `i`, and the numbers of its other machines also end in `i`.
///
/// @param faulty the servers of the Byzantine members
/// @param delays the network delays between the members' first servers
/// @param bytesPerSecond the bandwidth of each link between members, from the first fault until the
///   run ends
record FederatedPlan(
    long seed,
    boolean isSwarm,
    Configuration first,
    Set<NodeId> faulty,
    Set<AttackKind> attacks,
    SimNetwork.Delays delays,
    OptionalLong bytesPerSecond) {
  static final int MACHINE_STRIDE = 100;
  private static final long LOCAL_MICROS = 100;
  private static final List<Long> BANDWIDTHS = List.of(64_000L, 250_000L, 1_000_000L);

  /// The prefixes of the workloads' keys.
  private static final List<Key> HONEST_PREFIXES =
      IntStream.rangeClosed('a', 'z')
          .boxed()
          .flatMap(
              letter ->
                  Stream.of("/", "~", "=", "!")
                      .map(rest -> Key.utf8(Character.toString(letter) + rest)))
          .toList();

  static FederatedPlan draw(long seed, int size, boolean isSwarm) {
    SeededRandom chance = new SeededRandom(seed).split("federation of " + size);
    Set<NodeId> faulty = new TreeSet<>();
    int faults = (size - 1) / 3 - (chance.percent(20) ? 1 : 0);
    while (faulty.size() < faults) {
      // Prefer members 2 and 3, the initial leaders of the data shards.
      faulty.add(new NodeId(chance.flip() ? chance.between(2, 3) : chance.between(1, size)));
    }
    Set<AttackKind> attacks = EnumSet.noneOf(AttackKind.class);
    for (long left = chance.between(1, 4); left > 0; left--) {
      attacks.add(chance.pick(List.of(AttackKind.values())));
    }
    boolean hasFastPath = chance.percent(65);
    List<Member> members = new ArrayList<>();
    for (int number = 1; number <= size; number++) {
      boolean isFaulty = faulty.contains(new NodeId(number));
      members.add(member(number, !isFaulty && chance.percent(8) ? 2 : 1, hasFastPath, isFaulty));
    }
    // Some runs start with earlier rules, and upgrade with their first approved change.
    int rules =
        Math.floorMod(seed, 7) < 2
            ? Configuration.RULES_FIRST + Math.floorMod(seed, 7)
            : Configuration.RULES_LATEST;
    long far = chance.pick(List.of(1_000L, 5_000L, 20_000L, 40_000L, 100_000L));
    return new FederatedPlan(
        seed,
        isSwarm,
        configuration(members, chance.percent(80) ? List.of("m") : List.of("i", "r"))
            .withRules(rules)
            .withQuotas(
                rules > Configuration.RULES_FIRST && seed % 3 == 0
                    ? quotas(members, faulty)
                    : Quotas.NONE),
        faulty,
        attacks,
        (from, to) ->
            new SeededRandom(seed ^ (1L << from.number()) ^ (1L << to.number()))
                .between(far / 4, far),
        chance.percent(30) ? OptionalLong.of(chance.pick(BANDWIDTHS)) : OptionalLong.empty());
  }

  /// Returns quotas that only the Byzantine members can use up.
  private static Quotas quotas(List<Member> members, Set<NodeId> faulty) {
    SortedMap<String, Long> bytes = new TreeMap<>();
    members.forEach(
        member ->
            bytes.put(
                member.name(), faulty.contains(new NodeId(member.number())) ? 8L << 10 : 1L << 30));
    return new Quotas(bytes);
  }

  /// Returns a plan with only honest members, in which member `i + 1` leads shard `i`. Shard 1 has
  /// the keys that begin with `a`, and so on.
  static FederatedPlan withoutFaults(
      long seed, int size, boolean hasFastPath, SimNetwork.Delays delays) {
    List<Member> members =
        IntStream.rangeClosed(1, size)
            .mapToObj(number -> member(number, 1, hasFastPath, false))
            .toList();
    List<String> splits =
        IntStream.range(1, size).mapToObj(i -> Character.toString('a' + i)).toList();
    return new FederatedPlan(
        seed,
        false,
        configuration(members, splits),
        new TreeSet<>(),
        EnumSet.noneOf(AttackKind.class),
        delays,
        OptionalLong.empty());
  }

  private static Configuration configuration(List<Member> members, List<String> splits) {
    return new Configuration(
        "simulated",
        0,
        Configuration.RULES_LATEST,
        members,
        List.of(),
        List.of(new Procedure("pay", Value.utf8(SharedKeys.PAY), SharedKeys.ACCOUNTS)),
        splits.stream().map(Key::utf8).toList(),
        false);
  }

  /// @param hasOwnRegion whether the member gets its own region; servers use the fast path only if
  ///   the leader is in another region
  static Member member(int number, int servers, boolean hasOwnRegion, boolean isFaulty) {
    return new Member(
        number,
        "org" + number,
        memberSigner(number).publicKey(),
        Value.EMPTY,
        isFaulty ? SharedKeys.UNPROTECTED : HONEST_PREFIXES,
        LongStream.range(0, servers)
            .mapToObj(i -> new NodeId(number + i * MACHINE_STRIDE))
            .map(
                id ->
                    new Server(
                        id,
                        signer(id, 0).publicKey(),
                        hasOwnRegion ? "region" + number : "region",
                        "localhost",
                        0,
                        0))
            .toList());
  }

  /// Returns a server's signing key, which changes with each new disk.
  ///
  /// @param disk the number of disks that the server has lost
  static Signer signer(NodeId server, int disk) {
    return SignatureScheme.SIMULATED.signer(new Hash(0, 0, disk, server.number()).bytes());
  }

  static Signer memberSigner(int member) {
    return SignatureScheme.SIMULATED.signer(new Hash(member, 0, 0, 0).bytes());
  }

  static int memberOf(NodeId machine) {
    return (int) (machine.number() % MACHINE_STRIDE);
  }

  long oneWayMicros(NodeId from, NodeId to) {
    return memberOf(from) == memberOf(to)
        ? LOCAL_MICROS
        : delays.oneWayMicros(new NodeId(memberOf(from)), new NodeId(memberOf(to)));
  }

  boolean isHonest(int member) {
    return !faulty.contains(new NodeId(member));
  }

  /// Whether the federation also tolerates an honest server that has lost its data.
  boolean toleratesLoss() {
    return faulty.size() < first.faultsMax();
  }

  ServerIdentity identity(Member member, NodeId server, Signer signer) {
    return new ServerIdentity(first, SignatureScheme.SIMULATED, member, server, signer);
  }

  SigningDomain domain() {
    return new SigningDomain(first.hash(), SignatureScheme.SIMULATED);
  }

  String command() {
    return "meridian simulate --federation "
        + first.members().size()
        + " --seed "
        + seed
        + (isSwarm ? " --swarm" : "");
  }
}
