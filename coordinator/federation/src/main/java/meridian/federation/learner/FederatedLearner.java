package meridian.federation.learner;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import meridian.federation.archive.ChainPage;
import meridian.federation.block.Block;
import meridian.model.ShardId;

/// Pulls a federation's chains from servers that it does not trust. It asks them in turn, so that
/// one that withholds or delays blocks cannot stall it (rule T42).
public final class FederatedLearner {
  /// The open requests to one server. This bounds memory, however many shards there are.
  private static final int REQUESTS_MAX = 4;

  /// How long a request may take before the next server is asked too.
  private static final int PATIENCE_POLLS = 4;

  /// How long a server is left out after a wrong answer.
  private static final int PENALTY_POLLS = 20;

  private static final int STUCK_POLLS = 120;

  private final LearnedChains chains;
  private final FederatedLearnerHost host;
  private final List<Source> sources;
  private final List<Rotation> rotations;
  private long polls;

  public FederatedLearner(LearnedChains chains, List<String> addresses, FederatedLearnerHost host) {
    this.chains = chains;
    this.host = host;
    this.sources = addresses.stream().distinct().map(Source::new).toList();
    this.rotations = chains.shards().stream().map(Rotation::new).toList();
  }

  /// Shows the blocks that have arrived, and asks for more. Call it periodically.
  public void poll() {
    polls++;
    chains.flush();
    sources.forEach(Source::requestConfigurations);
    rotations.forEach(Rotation::poll);
  }

  /// Chooses the servers to ask for one shard.
  private final class Rotation {
    private final ShardId shard;
    private int asked;
    private long askedAt;
    private long height;
    private long advancedAt;

    Rotation(ShardId shard) {
      this.shard = shard;
      this.asked = shard.number() % sources.size();
    }

    void poll() {
      if (chains.height(shard) > height) {
        height = chains.height(shard);
        advancedAt = polls;
      } else if (polls - advancedAt >= STUCK_POLLS) {
        host.warn(
            "shard " + shard,
            "is stuck after block "
                + height
                + ": it has no quorum, or no server in --connect supplies the next block");
      }
      if (!sources.get(asked).isFetching(shard) || polls - askedAt >= PATIENCE_POLLS) {
        askNext();
      }
    }

    private void askNext() {
      for (int i = 0; i < sources.size(); i++) {
        asked = (asked + 1) % sources.size();
        Source source = sources.get(asked);
        if (source.isReady && !source.isFetching(shard)) {
          askedAt = polls;
          source.waiting.add(shard);
          source.requestBlocks();
          return;
        }
      }
    }
  }

  private final class Source {
    private final String address;
    private final SequencedSet<ShardId> waiting = new LinkedHashSet<>();
    private final Set<ShardId> requested = new TreeSet<>();

    /// Whether the server has sent its configurations, and only verifiable blocks since.
    private boolean isReady;

    private boolean awaitsConfigurations;
    private long resumeAt;

    Source(String address) {
      this.address = address;
    }

    boolean isFetching(ShardId shard) {
      return waiting.contains(shard) || requested.contains(shard);
    }

    void requestConfigurations() {
      if (isReady || awaitsConfigurations || polls < resumeAt) {
        return;
      }
      awaitsConfigurations = true;
      host.requestConfigurations(
          address,
          answer -> {
            awaitsConfigurations = false;
            suspend(PATIENCE_POLLS);
            answer
                .flatMap(bytes -> checked("configurations", () -> chains.verify(bytes)))
                .ifPresent(
                    verified -> {
                      chains.adopt(verified);
                      isReady = true;
                    });
          });
    }

    void requestBlocks() {
      while (requested.size() < REQUESTS_MAX && !waiting.isEmpty()) {
        ShardId shard = waiting.removeFirst();
        long from = chains.height(shard) + 1;
        String subject = "blocks of %s from %d".formatted(shard, from);
        requested.add(shard);
        host.requestBlocks(
            address,
            shard,
            from,
            answer -> {
              requested.remove(shard);
              answer
                  .flatMap(bytes -> checked(subject, () -> ChainPage.decode(bytes)))
                  .ifPresent(page -> receive(shard, page, subject));
              requestBlocks();
            });
      }
    }

    private void receive(ShardId shard, ChainPage page, String subject) {
      if (!chains.canVerify(page)) {
        suspend(0);
        return;
      }
      List<Block> blocks = checked(subject, () -> chains.verify(shard, page)).orElse(List.of());
      chains.apply(shard, blocks);
      if (page.hasMore() && !blocks.isEmpty()) {
        waiting.add(shard);
      }
    }

    /// Runs a check that has no side effects, so that no input can stop the learner.
    private <T> Optional<T> checked(String subject, Supplier<T> check) {
      try {
        return Optional.of(check.get());
      } catch (RuntimeException wrong) {
        host.faulty(address, "sent wrong " + subject + ": " + wrong.getMessage());
        suspend(PENALTY_POLLS);
        return Optional.empty();
      }
    }

    private void suspend(int pausePolls) {
      isReady = false;
      resumeAt = Math.max(resumeAt, polls + pausePolls);
      waiting.clear();
    }
  }
}
