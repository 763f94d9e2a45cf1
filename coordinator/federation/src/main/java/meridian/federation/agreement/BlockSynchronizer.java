package meridian.federation.agreement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.federation.agreement.AgreementMessage.BlockReply;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.FetchBlock;
import meridian.federation.agreement.AgreementMessage.FetchChain;
import meridian.federation.block.Block;
import meridian.federation.block.BlockContents;
import meridian.federation.block.CommittedBlock;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.ledger.format.Hash;
import meridian.model.NodeId;
import meridian.node.Now;

/// Fetches and serves blocks. A block is accepted from any replica, if a commit proof or a known
/// hash authenticates it (rule A5).
final class BlockSynchronizer {
  /// How long a lagging replica waits before fetching blocks. One that is only slightly behind
  /// usually receives the votes within this time.
  private static final long GRACE_MICROS = 100_000;

  private static final long NEXT_PEER_MICROS = 200_000;
  private static final long SAME_PEER_MICROS = 1_000_000;

  /// Each peer may fetch 32 MB and 1,000 replies per second, and use one second's allowance at
  /// once.
  private static final long BYTES_PER_MICRO = 32;

  private static final long REPLY_MICROS = 1_000;
  private static final long BURST_MICROS = 1_000_000;

  private static final class Peer {
    long height;

    /// A height that the peer reported earlier. This replica fetches blocks if it has not reached
    /// that height by `askAtMicros`.
    long expectedHeight;

    long askAtMicros;
    long servedUntilMicros;

    /// The peer's latest fetch request. `copies` paces repeated replies to it.
    Optional<AgreementMessage> lastFetch = Optional.empty();

    ResendPacer copies = new ResendPacer();
  }

  private final ReplicaState state;
  private final PeerMessenger peers;
  private final AgreementHost host;
  private final Map<NodeId, Peer> progress = new TreeMap<>();

  /// The replicas that have joined since the applied block. They may be the only ones that answer.
  private List<NodeId> newcomers = List.of();

  /// No peer's `expectedHeight` is above this.
  private long expectedHeightMax;

  private int lastAsked;
  private long askAtMicros;
  private Hash wanted = Hash.ZERO;
  private long wantedAtMicros;

  BlockSynchronizer(ReplicaState state, PeerMessenger peers, AgreementHost host) {
    this.state = state;
    this.peers = peers;
    this.host = host;
  }

  void learn(Configuration newest) {
    Committee committee = state.committee();
    newcomers =
        newest.members().stream()
            .map(member -> member.serverOf(committee.shard()).id())
            .filter(replica -> !committee.contains(replica))
            .toList();
  }

  /// Handles a message from a replica of a newer configuration, which may only report its height
  /// and supply committed blocks.
  void fromNewcomer(NodeId from, AgreementMessage message, Now now) {
    if (!newcomers.contains(from)) {
      return;
    }
    if (message instanceof AgreementMessage.Status status) {
      onStatus(from, status.height(), now);
    } else if (message instanceof ChainReply(List<CommittedBlock> chain)) {
      onChain(from, chain, now);
    }
  }

  long peerHeight() {
    Committee committee = state.committee();
    long[] heights = new long[committee.replicas().size()];
    Arrays.setAll(heights, i -> peer(committee.replicas().get(i)).height);
    Arrays.sort(heights);
    return heights[heights.length - committee.weakQuorum()];
  }

  void onStatus(NodeId from, long height, Now now) {
    Peer peer = peer(from);
    peer.height = height;
    if (peer.expectedHeight <= state.height() || height < peer.expectedHeight) {
      peer.expectedHeight = height;
      expectedHeightMax = Math.max(expectedHeightMax, height);
      peer.askAtMicros = Math.max(peer.askAtMicros, now.monotonicMicros() + GRACE_MICROS);
    }
  }

  /// Requests missing blocks from the peers in turn, so that a slow or silent one cannot hold the
  /// replica back.
  void tick(Now now) {
    if (expectedHeightMax <= state.height()) {
      return;
    }
    List<NodeId> replicas = new ArrayList<>(state.committee().replicas());
    replicas.addAll(newcomers);
    for (int tried = 0; tried < replicas.size() && now.monotonicMicros() >= askAtMicros; tried++) {
      lastAsked = (lastAsked + 1) % replicas.size();
      Peer peer = peer(replicas.get(lastAsked));
      if (peer.expectedHeight > state.height() && now.monotonicMicros() >= peer.askAtMicros) {
        askAtMicros = now.monotonicMicros() + NEXT_PEER_MICROS;
        peer.askAtMicros = now.monotonicMicros() + SAME_PEER_MICROS;
        peers.send(replicas.get(lastAsked), new FetchChain(state.height() + 1));
      }
    }
  }

  void onChain(NodeId from, List<CommittedBlock> chain, Now now) {
    for (CommittedBlock next : chain) {
      if (state.blocks().isApplicationFull()) {
        return; // The state must be flushed first. The remaining blocks are fetched again.
      }
      if (next.block().height() != state.height() + 1) {
        continue;
      }
      if (!state.blocks().applied().isParentOf(next.block())
          || !next.proof().isValid(state.committee())) {
        peers.penalize(from, now);
        return;
      }
      state.commit(next);
      askAtMicros = now.monotonicMicros();
      peer(from).askAtMicros = askAtMicros;
    }
  }

  /// Asks for a certified block, or for an ancestor of one.
  void fetch(Hash hash, Now now) {
    if (!hash.equals(wanted) || now.monotonicMicros() - wantedAtMicros >= Voter.RESEND_MICROS) {
      wanted = hash;
      wantedAtMicros = now.monotonicMicros();
      peers.broadcast(new FetchBlock(hash));
    }
  }

  void onBlock(Block block) {
    if (block.header().hash().equals(wanted)) {
      state.blocks().store(block);
    }
  }

  void serveChain(NodeId to, long first, Now now) {
    if (first > state.height() || !hasAllowance(to, now)) {
      return;
    }
    List<CommittedBlock> chain = new ArrayList<>();
    long bytes = 0;
    while (chain.size() < ChainReply.BLOCKS_MAX && bytes < BlockContents.BYTES_TARGET) {
      Optional<CommittedBlock> next = host.committed(first + chain.size());
      bytes += next.map(committed -> committed.block().sizeBytes()).orElse(0L);
      if (next.isEmpty() || (!chain.isEmpty() && bytes > BlockContents.BYTES_MAX)) {
        break;
      }
      chain.add(next.get());
    }
    reply(to, new FetchChain(first), new ChainReply(chain), bytes, now);
  }

  void serveBlock(NodeId to, Hash hash, Now now) {
    if (hasAllowance(to, now)) {
      state
          .blocks()
          .find(hash)
          .ifPresent(
              block ->
                  reply(to, new FetchBlock(hash), new BlockReply(block), block.sizeBytes(), now));
    }
  }

  private boolean hasAllowance(NodeId replica, Now now) {
    return peer(replica).servedUntilMicros < now.monotonicMicros() + BURST_MICROS;
  }

  private void reply(
      NodeId to, AgreementMessage fetch, AgreementMessage reply, long bytes, Now now) {
    Peer peer = peer(to);
    peer.servedUntilMicros =
        Math.max(peer.servedUntilMicros, now.monotonicMicros())
            + REPLY_MICROS
            + bytes / BYTES_PER_MICRO;
    if (!peer.lastFetch.equals(Optional.of(fetch))) {
      peer.lastFetch = Optional.of(fetch);
      peer.copies = new ResendPacer();
    }
    if (peer.copies.tryAcquire(bytes, now)) {
      peers.send(to, reply);
    }
  }

  private Peer peer(NodeId replica) {
    return progress.computeIfAbsent(replica, _ -> new Peer());
  }
}
