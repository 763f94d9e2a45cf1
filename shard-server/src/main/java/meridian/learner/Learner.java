package meridian.learner;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.chain.Hash;
import meridian.chain.Head;
import meridian.chain.InvalidChain;
import meridian.chain.SignerSet;
import meridian.dispersal.ReedSolomon;
import meridian.dispersal.Segment;
import meridian.dispersal.ShareCollector;
import meridian.learner.Sources.Source;
import meridian.model.ShardId;

/// Follows all chains. It only pulls, so servers keep no state for it and never wait for it.
public final class Learner {
  /// Bounds memory, however many shards there are.
  private static final int DOWNLOADS_MAX = 8;

  private final LearnerState state;
  private final LearnerHost host;
  private final Sources sources;
  private final VerifiedHeads heads;
  private final SequencedSet<ShardId> waiting = new LinkedHashSet<>();
  private final SortedSet<ShardId> downloading = new TreeSet<>();
  private final SortedMap<ShardId, String> forks = new TreeMap<>();

  /// @param seeds the addresses of some servers
  /// @param accepted unendorsed signer sets that the operator has confirmed
  public Learner(LearnerState state, List<String> seeds, Set<Hash> accepted, LearnerHost host) {
    this.state = state;
    this.host = host;
    this.sources = new Sources(seeds, host);
    this.heads = new VerifiedHeads(state, accepted);
  }

  /// Asks for new heads, and downloads towards the known ones. Call it periodically.
  public void poll() {
    forks.forEach(
        (shard, why) ->
            host.warn(
                "shard " + shard,
                "has forked from this copy ("
                    + why
                    + "). Keep the data directory as evidence, and start a new learner"));
    heads.repin();
    sources.poll(this::onHead);
    waiting.addAll(heads.newest().keySet());
    startDownloads();
  }

  private void onHead(Source source, Head head) {
    try {
      heads.offer(head);
    } catch (InvalidChain untrusted) {
      host.warn(source.name(), "sent an untrusted head: " + untrusted.getMessage());
    }
  }

  private void startDownloads() {
    while (downloading.size() < DOWNLOADS_MAX && !waiting.isEmpty()) {
      ShardId shard = waiting.removeFirst();
      Head newest = Objects.requireNonNull(heads.newest().get(shard));
      ShardProgress progress = state.shards().getOrDefault(shard, ShardProgress.start(newest));
      // Every head that was relied on must prove to be part of the chain (rule T22).
      Head target = progress.hasReachedHead() ? newest : progress.head();
      long from = progress.position().height();
      if (from <= target.header().height() && !forks.containsKey(shard) && downloading.add(shard)) {
        new Download(target, from).fromSigners(newest.signers());
      }
    }
  }

  /// Fetches and applies one segment.
  private final class Download {
    private final Head target;
    private final ShardId shard;
    private final long from;
    private int unanswered;

    Download(Head target, long from) {
      this.target = target;
      this.shard = target.header().shard();
      this.from = from;
    }

    void fromSigners(SignerSet signers) {
      List<Source> replicas =
          sources.holdersOf(shard).stream()
              .filter(source -> source.id().flatMap(signers::key).isPresent())
              .toList();
      if (replicas.size() < signers.quorum()) {
        fromAnybody();
      } else {
        ask(replicas, signers.quorum(), this::fromAnybody);
      }
    }

    /// Asks for whole copies. After a move or a merge, few of the signers may have old blocks.
    private void fromAnybody() {
      List<Source> holders = sources.holdersOf(shard);
      if (holders.isEmpty()) {
        downloading.remove(shard);
      } else {
        ask(holders, 1, this::fail);
      }
    }

    private void ask(List<Source> servers, int required, Runnable onFailure) {
      var collector =
          new ShareCollector(
              from,
              target.header(),
              new ReedSolomon(required, servers.size()),
              index ->
                  host.faulty(
                      servers.get(index).name(),
                      "sent a wrong share of shard " + shard + ", block " + from));
      unanswered = servers.size();
      for (int i = 0; i < servers.size(); i++) {
        int index = i;
        servers
            .get(index)
            .requestShare(
                collector.request(index),
                answer -> {
                  answer.flatMap(share -> collector.add(index, share)).ifPresent(this::apply);
                  if (--unanswered == 0 && !collector.isComplete()) {
                    onFailure.run();
                  }
                  startDownloads();
                });
      }
    }

    private void apply(Segment segment) {
      try {
        state.apply(target, segment.blocks());
        waiting.add(shard);
      } catch (InvalidChain fork) {
        forks.put(shard, String.valueOf(fork.getMessage()));
      }
      downloading.remove(shard);
    }

    private void fail() {
      host.warn(
          "shard " + shard,
          "is stuck at block "
              + from
              + ": its servers are down, have pruned it, or have another chain than the trusted head");
      downloading.remove(shard);
    }
  }
}
