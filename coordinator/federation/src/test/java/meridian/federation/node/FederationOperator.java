package meridian.federation.node;

import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.testbed.FederatedDisk;
import meridian.ledger.format.Signer;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.ClientMessage;

/// Follows the manual's procedures in a federation with simulated peer ports. Member `i` runs the
/// servers `i`, `100 + i` and so on. Each change returns once all running members are healthy.
final class FederationOperator {
  /// Several consecutive leaders may be down, with view timeouts of up to 32 s.
  private static final int WAIT_SECONDS_MAX = 150;

  private final int serversEach;
  private final Configuration first;
  private final SimulatedFederation federation;
  private Configuration approved;
  private Configuration current;
  private int highestMember;
  private int writes;

  FederationOperator(int members) {
    this(members, 1, false);
  }

  FederationOperator(int members, int serversEach, boolean isDispersed) {
    this.serversEach = serversEach;
    first =
        new Configuration(
            "test",
            0,
            1,
            IntStream.rangeClosed(1, members).mapToObj(this::member).toList(),
            List.of(),
            List.of(),
            List.of(Key.utf8("m")),
            isDispersed);
    federation = SimulatedFederation.withPeerPorts(first);
    approved = first;
    current = first;
    highestMember = members;
    federation.put(1, "0", "a", "z");
  }

  private List<Integer> serversOf(int member) {
    return IntStream.range(0, serversEach).mapToObj(i -> 100 * i + member).toList();
  }

  private Member member(int number) {
    return TestFederation.member(number)
        .withServers(serversOf(number).stream().map(FederationOperator::server).toList());
  }

  private static Server server(int id) {
    return new Server(new NodeId(id), signer(id).publicKey(), "local", "localhost", 0, 0);
  }

  private List<Integer> runningServers() {
    return members().stream()
        .flatMap(member -> serversOf(member).stream())
        .filter(server -> federation.machine(server).isUp())
        .toList();
  }

  SimulatedFederation federation() {
    return federation;
  }

  Configuration configuration() {
    return current;
  }

  List<Integer> members() {
    return current.members().stream().map(Member::number).toList();
  }

  List<Integer> running() {
    return members().stream().filter(member -> federation.machine(member).isUp()).toList();
  }

  void stop(int member) {
    serversOf(member).forEach(server -> federation.machine(server).crash());
  }

  void start(int member) {
    serversOf(member).forEach(server -> federation.machine(server).boot());
  }

  void updateClusterFile(int member) {
    serversOf(member).forEach(server -> federation.setSeed(new NodeId(server), current));
  }

  void damageState(int server) {
    var disk = (FederatedDisk) federation.machine(server).disk().stores();
    first.shards().forEach(shard -> disk.state().loseState(shard));
  }

  void replaceDisk(int server) {
    Signer key = signer(1_000L + current.number());
    federation.setSeed(new NodeId(server), current);
    federation.replaceDisk(server, key);
    enact(
        List.of(
            Rekey.sign(
                TestFederation.domain(first),
                new NodeId(server),
                key,
                federation.now(),
                memberSigner(server % 100))));
    awaitHealth();
  }

  /// Gives a member another address.
  void move(int server) {
    approve(
        current.members().stream().map(one -> one.number() == server ? moved(one) : one).toList());
    stop(server);
    updateClusterFile(server);
    start(server);
    awaitHealth();
  }

  Member moved(Member member) {
    String host = "host" + current.number();
    return new Member(
        member.number(),
        member.name(),
        member.key(),
        member.authority(),
        member.writable(),
        member.servers().stream()
            .map(old -> new Server(old.id(), old.key(), old.region(), host, 0, 0))
            .toList());
  }

  /// Admits a new member and returns its number. Its server is not running yet.
  int admit() {
    return admitBeside(current.members());
  }

  /// Starts replacing a member, and returns as soon as shard 0 has switched to the new
  /// configuration.
  void beginReplacing(int member) {
    start(admitBeside(without(member)));
  }

  void replace(int member) {
    beginReplacing(member);
    awaitHealth();
    stop(member);
  }

  void remove(int member) {
    approve(without(member));
    awaitHealth();
    stop(member);
  }

  List<Member> without(int member) {
    return current.members().stream().filter(one -> one.number() != member).toList();
  }

  private int admitBeside(List<Member> others) {
    int number = ++highestMember;
    Member newcomer = member(number);
    approve(Stream.concat(others.stream(), Stream.of(newcomer)).toList());
    for (int server : serversOf(number)) {
      federation.add(
          new ServerIdentity(
              first, SignatureScheme.SIMULATED, newcomer, new NodeId(server), signer(server)),
          current);
    }
    stop(number);
    return number;
  }

  void approve(List<Member> members) {
    Configuration proposal = approved.successor(members);
    enact(
        running().stream()
            .<ConfigurationChange>map(
                member ->
                    Approval.sign(
                        TestFederation.domain(first),
                        proposal,
                        member,
                        federation.now(),
                        memberSigner(member)))
            .toList());
    approved = current;
  }

  private void enact(List<ConfigurationChange> changes) {
    await(
        "a change",
        () -> {
          running().forEach(server -> federation.submit(server, changes));
          return successor().isPresent();
        });
    current = successor().orElseThrow();
  }

  private Optional<Configuration> successor() {
    return running().stream()
        .map(server -> federation.node(server).configuration())
        .filter(known -> known.number() > current.number())
        .findFirst();
  }

  void awaitHealth() {
    Timestamp since = federation.now();
    await(
        "health",
        () ->
            runningServers().stream()
                .map(federation::node)
                .allMatch(
                    node ->
                        node.configuration().equals(current)
                            && federation.trouble(node).isEmpty()
                            && node.replicas().stream()
                                .allMatch(replica -> hasCaughtUp(replica, since))));
  }

  private static boolean hasCaughtUp(FederatedReplica replica, Timestamp since) {
    return replica.agreement().applied().header().time().isAfter(since)
        && replica.archive().backlog() == 0;
  }

  /// Asserts that the server reads the last write of both shards, and can commit another.
  void assertServes(int server) {
    awaitHealth();
    for (String key : List.of("a", "z")) {
      assertEquals(List.of(String.valueOf(writes)), federation.get(server, key));
    }
    Value value = Value.utf8(String.valueOf(++writes));
    List<Write> puts =
        List.of(new Write.Put(Key.utf8("a"), value), new Write.Put(Key.utf8("z"), value));
    // Retries, because a transaction that a stalled shard has delayed makes its member's next ones
    // abort (rule Z6).
    await(
        "a commit",
        () ->
            federation.commit(server, puts) instanceof ClientMessage.Ended ended
                && ended.outcome() instanceof Outcome.Committed);
    runningServers().forEach(one -> assertEquals(List.of(), federation.node(one).evidence()));
  }

  private void await(String what, BooleanSupplier isReached) {
    for (int millis = 0; !isReached.getAsBoolean(); millis += 100) {
      assertTrue(millis < 1_000 * WAIT_SECONDS_MAX, () -> "still waiting for " + what + describe());
      federation.run(100);
    }
  }

  private String describe() {
    var text = new StringBuilder();
    for (int server : runningServers()) {
      FederatedNode node = federation.node(server);
      text.append("%n%d has configuration %d:".formatted(server, node.configuration().number()));
      for (FederatedReplica replica : node.replicas()) {
        text.append(
            " view %s, height %d, backlog %d, available %b;"
                .formatted(
                    replica.agreement().view(),
                    replica.appliedHeight(),
                    replica.archive().backlog(),
                    replica.isAvailable()));
      }
    }
    return text.toString();
  }
}
