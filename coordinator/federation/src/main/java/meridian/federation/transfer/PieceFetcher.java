package meridian.federation.transfer;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.federation.membership.Committee;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.Now;

/// Fetches each piece from one peer, and accepts it once f + 1 peers have reported its hash, so
/// that faulty peers cannot supply false state (rule D3).
final class PieceFetcher {
  private static final long RETRY_MICROS = 1_000_000;
  private static final long STALL_MICROS = 20_000_000;

  /// The extra wait once peers have confirmed a hash: the piece exists, and its body may be
  /// crossing a slow link.
  private static final long TRANSIT_MICROS = 300_000_000;

  private final ShardId shard;
  private final List<NodeId> peers;
  private final int weakQuorum;
  private final Optional<HandoverCheck> handover;
  private final StateTransfer.Environment environment;
  private final Map<NodeId, Hash> hashes = new TreeMap<>();
  private final Map<NodeId, Value> bodies = new TreeMap<>();
  private final Set<NodeId> refusers = new TreeSet<>();
  private Optional<Query> current = Optional.empty();
  private long startMicros;
  private long sinceMicros;
  private long retryAtMicros;
  private int source;

  /// Whether the current query's piece has been returned. A repair repeats the query if the piece
  /// did not fix the damage.
  private boolean isDelivered;

  PieceFetcher(Committee committee, NodeId self, StateTransfer.Environment environment) {
    this(committee, Optional.empty(), self, environment);
  }

  /// @param handover present if `committee` precedes the last change of members
  PieceFetcher(
      Committee committee,
      Optional<HandoverCheck> handover,
      NodeId self,
      StateTransfer.Environment environment) {
    this.handover = handover;
    this.shard = committee.shard();
    this.peers = committee.replicas().stream().filter(replica -> !replica.equals(self)).toList();
    this.weakQuorum = committee.weakQuorum();
    this.environment = environment;
  }

  /// Returns the piece once, when it is confirmed. Until then, queries the peers, and requests the
  /// body from a different one at each retry.
  Optional<StatePiece> poll(Query query, Now now) {
    if (current.isEmpty()) {
      startMicros = now.monotonicMicros();
    }
    if (!current.equals(Optional.of(query))) {
      current = Optional.of(query);
      sinceMicros = now.monotonicMicros();
      isDelivered = false;
      hashes.clear();
      refusers.clear();
      dropBodies();
      ask(query, now);
    }
    for (var body : bodies.entrySet()) {
      Hash hash = Objects.requireNonNull(hashes.get(body.getKey()));
      if (Collections.frequency(hashes.values(), hash) >= weakQuorum
          && handover.map(check -> confirms(check, query, hash, now)).orElse(true)) {
        StatePiece piece = Decoder.decode(body.getValue().unsafeBytes(), StatePiece::read);
        dropBodies();
        isDelivered = true;
        return Optional.of(piece);
      }
    }
    if (now.monotonicMicros() >= retryAtMicros) {
      source = (source + 1) % peers.size();
      ask(query, now);
    }
    return Optional.empty();
  }

  /// Returns whether the check has succeeded since f + 1 peers named this hash.
  private boolean confirms(HandoverCheck check, Query piece, Hash hash, Now now) {
    Hash subject = Hash.of(Encoder.encode(piece::write), hash.bytes());
    check.inquire(subject, now, (peer, question) -> environment.ask(peer, question, false));
    return check.isConfirmed();
  }

  private void dropBodies() {
    bodies.clear();
    environment.receivedPieces().release(shard);
  }

  private void ask(Query query, Now now) {
    retryAtMicros = now.monotonicMicros() + RETRY_MICROS;
    peers.forEach(peer -> environment.ask(peer, query, peer.equals(peers.get(source))));
  }

  void receive(NodeId from, PieceReply reply) {
    handover.ifPresent(check -> check.receive(from, reply));
    if (peers.contains(from) && current.equals(Optional.of(reply.query()))) {
      if (reply.isRefusal()) {
        refusers.add(from);
        return;
      }
      refusers.remove(from);
      // Drop the body if the peer's hash changes. An honest peer changes its answer to a repair
      // when it garbage-collects the record, but a faulty one must not pair its earlier body with
      // the hash that others report.
      Hash named = reply.hash();
      if (!named.equals(hashes.put(from, named))) {
        bodies.remove(from);
      }
      reply
          .body()
          .filter(body -> Hash.of(body.unsafeBytes()).equals(named))
          .filter(body -> environment.receivedPieces().tryHold(shard, from, body.size()))
          .ifPresent(body -> bodies.put(from, body));
    }
  }

  void forget(NodeId peer) {
    handover.ifPresent(check -> check.forget(peer));
    hashes.remove(peer);
    bodies.remove(peer);
    refusers.remove(peer);
  }

  /// Returns `STALLED` if the current query has timed out. If f + 1 peers have refused it, an
  /// honest one lacks the checkpoint. The timeout is then short, and only limits how often the
  /// transfer restarts (rule D9).
  StateTransfer.Progress progress(Now now) {
    boolean isRefused =
        refusers.size() >= weakQuorum || handover.filter(HandoverCheck::isRefused).isPresent();
    // The timeout grows with the transfer's age: for one piece, peers may have to skip all rows
    // written since it began.
    long patienceMicros =
        STALL_MICROS + (sinceMicros - startMicros) + (isInTransit() ? TRANSIT_MICROS : 0);
    return now.monotonicMicros() - sinceMicros > (isRefused ? RETRY_MICROS : patienceMicros)
        ? StateTransfer.Progress.STALLED
        : StateTransfer.Progress.RUNNING;
  }

  private boolean isInTransit() {
    List<Hash> offered =
        hashes.keySet().stream().filter(peer -> !refusers.contains(peer)).map(hashes::get).toList();
    return !isDelivered
        && offered.stream().anyMatch(hash -> Collections.frequency(offered, hash) >= weakQuorum);
  }
}
