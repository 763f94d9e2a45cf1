package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.membership.Member;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.Outcome;
import meridian.model.PeerKeys;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockStamp;
import meridian.node.Input;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SeededRandom;
import meridian.storage.Version;
import meridian.txn.ClientMessage;

/// The applications of one federation, which send messages to its peer, and the oracle for what the
/// peer's inbox must then hold.
///
/// A transaction also writes a *witness* key. Those keys tell which transactions have committed,
/// even if a client has not learned it, and without any of the code under test.
final class MessageSenders implements Observer {
  private static final NodeId CLIENT = new NodeId(1L << 40);
  private static final long TIMEOUT_MICROS = 3_000_000;

  /// A witness in the first shard makes a transaction span two.
  private static final List<String> WITNESSES = List.of("a/sent/", "z/sent/");

  /// It gives up unless `go` is 1, and then leaves a reserved place unused.
  private static final Program SEND =
      Program.parse(
          "require go = 1 else \"stopped\"; add \"a/count\" 1; put witness body; put message body");

  private static final class Attempt {
    final Key name;
    final Value body;
    final long beganMicros;
    long committedMicros = Long.MAX_VALUE;
    boolean isAborted;

    Attempt(Key name, Value body, long beganMicros) {
      this.name = name;
      this.body = body;
      this.beganMicros = beganMicros;
    }
  }

  private final FederatedCluster cluster;
  private final String peer;
  private final SeededRandom chance;
  private final List<Attempt> attempts = new ArrayList<>();

  MessageSenders(FederatedCluster cluster, String peer) {
    this.cluster = cluster;
    this.peer = peer;
    this.chance = cluster.world().chance("senders");
    cluster.world().observe(this);
  }

  /// Begins a transaction of an honest member, or now and then a lock of a Byzantine one.
  void step() {
    if (!cluster.plan().faulty().isEmpty() && chance.percent(3)) {
      lockInbox(cluster.site(cluster.plan().faulty().iterator().next()));
      return;
    }
    List<Member> members =
        cluster.plan().first().members().stream()
            .filter(one -> cluster.plan().isHonest(one.number()))
            .toList();
    Member member = chance.pick(members);
    FederatedMachine site = cluster.site(member.servers().getFirst().id());
    if (!site.machine().isUp()) {
      return;
    }
    int id = attempts.size();
    var attempt =
        new Attempt(
            Key.utf8(member.name() + "/" + id),
            Value.utf8(id + "x".repeat(chance.percent(5) ? 2_000 : 0)),
            cluster.world().nowMicros());
    attempts.add(attempt);
    site.call(
        (node, now, out) -> {
          var txn = new TxnId(Timestamp.ofMicros(now.wallMicros()), 1, id, 0);
          node.step(
              new Input.Deliver(CLIENT, ClockStamp.NONE, request(id, txn, attempt)), now, out);
        });
  }

  private ClientMessage.Request request(long id, TxnId txn, Attempt attempt) {
    Key witness = Key.utf8(chance.pick(WITNESSES) + attempt.name.toUtf8());
    Key message = PeerKeys.outgoing(peer, attempt.name);
    if (chance.percent(70)) {
      List<Write> writes =
          List.of(new Write.Put(witness, attempt.body), new Write.Put(message, attempt.body));
      return new ClientMessage.Commit(id, txn, List.of(), writes, Timestamp.ZERO, TIMEOUT_MICROS);
    }
    Map<String, Value> arguments = new TreeMap<>();
    arguments.put("go", Value.number(chance.percent(80) ? 1 : 0));
    arguments.put("witness", Value.wrap(witness.unsafeBytes()));
    arguments.put("message", Value.wrap(message.unsafeBytes()));
    arguments.put("body", attempt.body);
    return new ClientMessage.Execute(
        id, txn, ProgramCall.of(SEND, arguments), Timestamp.ZERO, TIMEOUT_MICROS);
  }

  /// Reads all messages in a transaction of two shards, and withholds it from the other shard.
  private void lockInbox(FederatedMachine liar) {
    List<ShardId> shards = cluster.plan().first().shards();
    List<ShardId> participants = List.of(shards.get(1), shards.getLast());
    long sequence = chance.between(0, Integer.MAX_VALUE);
    liar.call(
        (node, now, _) -> {
          Timestamp time = Timestamp.ofMicros(now.wallMicros());
          TxnId txn =
              MemberTxnIds.tag(new TxnId(time, 2, sequence, 0), liar.identity().member().number());
          List<Observed> reads = List.of(new Observed(PeerKeys.of(peer), Observed.AT_VOTE));
          TxnPart part =
              TxnPart.of(
                  txn, shards.getLast(), time, time, liar.id(), participants, reads, List.of());
          var _ =
              node.replica(shards.getLast())
                  .flatMap(one -> one.submit(new Request.Vote(part), now));
        });
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (to.equals(CLIENT) && message instanceof ClientMessage.Ended ended) {
      Attempt attempt = attempts.get((int) ended.id());
      attempt.isAborted |= ended.outcome() instanceof Outcome.Aborted;
      if (ended.outcome() instanceof Outcome.Committed) {
        attempt.committedMicros = Math.min(attempt.committedMicros, cluster.world().nowMicros());
      }
    }
  }

  long aborts() {
    return attempts.stream().filter(attempt -> attempt.isAborted).count();
  }

  /// Returns the names of the messages whose transactions have written.
  ///
  /// @param rows returns the sending federation's rows in a range
  static Set<Key> witnessed(Function<KeyRange, SortedMap<Key, Version>> rows) {
    Set<Key> names = new TreeSet<>();
    for (String prefix : WITNESSES) {
      rows.apply(KeyRange.prefix(Key.utf8(prefix)))
          .keySet()
          .forEach(key -> names.add(Key.utf8(key.toUtf8().substring(prefix.length()))));
    }
    return names;
  }

  /// Checks that an inbox has each committed message once, and in order.
  void check(Set<Key> witnessed, SortedMap<Key, Version> inbox) {
    String own = cluster.plan().first().cluster();
    Map<Key, Attempt> byName = new TreeMap<>();
    attempts.forEach(attempt -> byName.put(attempt.name, attempt));
    Set<Key> delivered = new TreeSet<>();
    long latestBegin = 0;
    Timestamp written = Timestamp.ZERO;
    for (var row : inbox.entrySet()) {
      Key name = PeerKeys.incomingName(own, row.getKey());
      Attempt attempt = byName.get(name);
      if (attempt == null || !row.getValue().value().equals(Optional.of(attempt.body))) {
        throw new IllegalStateException("sending: nobody has sent " + row);
      }
      Invariant.check(!attempt.isAborted, "sending: %s was reported as aborted", name);
      Invariant.check(delivered.add(name), "sending: %s has arrived twice", name);
      Invariant.check(
          PeerKeys.incomingNumber(own, row.getKey()) == delivered.size(),
          "sending: a gap precedes %s",
          name);
      Invariant.check(
          attempt.committedMicros >= latestBegin && !row.getValue().ts().isBefore(written),
          "sending: a later message has overtaken %s",
          name);
      latestBegin = Math.max(latestBegin, attempt.beganMicros);
      written = row.getValue().ts();
    }
    Invariant.check(
        delivered.equals(witnessed),
        "sending: %s have committed, but %s have arrived",
        witnessed,
        delivered);
  }
}
