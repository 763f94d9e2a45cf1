package meridian.ledger.audit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.ledger.format.Header;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Detects that a shard's chain and its head were both removed from an export. Such a removal
/// leaves a key range that none of the remaining chains owns.
final class KeyOwnershipCheck {
  private record Claim(Header block, KeyRange range) {
    boolean isCoveredBy(Heads kept) {
      return kept.of(block.shard())
          .filter(head -> head.header().height() >= block.height())
          .isPresent();
    }
  }

  private final SortedMap<ShardId, List<Claim>> claims = new TreeMap<>();
  private final Set<ShardId> pruned = new TreeSet<>();

  void add(Header block, KeyRange range) {
    claims.computeIfAbsent(block.shard(), _ -> new ArrayList<>()).add(new Claim(block, range));
  }

  void markPruned(ShardId shard) {
    pruned.add(shard);
  }

  boolean isPruned() {
    return !pruned.isEmpty();
  }

  boolean isUnchangedSince(Heads kept) {
    return !kept.byShard().isEmpty()
        && claims.values().stream().allMatch(ofShard -> ofShard.getLast().isCoveredBy(kept));
  }

  /// Returns the closed timestamp that the trusted heads guarantee for all keys. Empty unless those
  /// heads are known to cover all keys: heads saved during a split may lack the new shard.
  Optional<Timestamp> closedBy(Heads kept) {
    if (isPruned()) {
      return Optional.empty();
    }
    var earlier = new KeyOwnershipCheck();
    claims.values().stream()
        .flatMap(List::stream)
        .filter(claim -> claim.isCoveredBy(kept))
        .forEach(claim -> earlier.add(claim.block(), claim.range()));
    try {
      earlier.check();
    } catch (InvalidChain incomplete) {
      return Optional.empty();
    }
    return earlier.claims.values().stream()
        .map(List::getLast)
        .filter(claim -> !claim.range().isEmpty())
        .map(claim -> kept.of(claim.block().shard()).orElseThrow().header().closed())
        .min(Comparator.naturalOrder());
  }

  /// Whether a shard is missing from the trusted heads, is older than one of their shards, and has
  /// no keys left.
  boolean mayHaveMergedBefore(ShardId shard, Heads kept) {
    List<Claim> ofShard = claims.getOrDefault(shard, List.of());
    return kept.of(shard).isEmpty()
        && !kept.byShard().tailMap(shard).isEmpty()
        && !ofShard.isEmpty()
        && ofShard.getLast().range().isEmpty();
  }

  /// Whether the export shows that a shard has no commits beyond its chain (rule T27).
  boolean hasEnded(ShardId shard) {
    List<Claim> own = claims.getOrDefault(shard, List.of());
    if (own.isEmpty() || !own.getLast().range().isEmpty()) {
      return false;
    }
    boolean hasHandedOver = own.size() > 1 || pruned.contains(shard);
    // A chain that never had keys belongs to a canceled or unfinished split, or was cut before it
    // got them. If it was cut, a higher shard has received them since (rule H1). A trusted head
    // does not settle this, because it may have been saved from the shortened export.
    return hasHandedOver || claimsAbove(shard).allMatch(claim -> claim.range().isEmpty());
  }

  /// Whether a shard may have no keys left. It hands off its first key last (rule H1).
  boolean mayBeRetired(ShardId shard) {
    List<Claim> own = claims.getOrDefault(shard, List.of());
    KeyRange last = own.isEmpty() ? KeyRange.NONE : own.getLast().range();
    return last.isEmpty()
        || claimsAbove(shard).anyMatch(claim -> claim.range().contains(last.start()));
  }

  private Stream<Claim> claimsAbove(ShardId shard) {
    return claims.tailMap(shard).values().stream()
        .flatMap(List::stream)
        .filter(claim -> !claim.block().shard().equals(shard));
  }

  void check() {
    if (claims.keySet().containsAll(pruned)) {
      checkCoverage();
    }
    if (!isPruned()) {
      checkSources();
    }
  }

  private void checkCoverage() {
    List<Claim> last = sorted(claims.values().stream().map(List::getLast));
    if (last.isEmpty()) {
      throw new InvalidChain("no chain owns any keys");
    }
    Optional<Key> unowned = firstGap(KeyRange.ALL, last);
    if (unowned.isPresent()) {
      Claim neighbor =
          last.stream()
              .filter(claim -> claim.range().end().equals(unowned))
              .findFirst()
              .orElse(last.getFirst());
      throw missing(neighbor, "owns", unowned.get());
    }
  }

  private void checkSources() {
    List<Claim> all = sorted(claims.values().stream().flatMap(List::stream));
    for (List<Claim> ofShard : claims.values()) {
      for (int i = 1; i < ofShard.size(); i++) {
        checkSource(ofShard.get(i - 1), ofShard.get(i), all);
      }
    }
  }

  private static void checkSource(Claim previous, Claim next, List<Claim> all) {
    ShardId shard = next.block().shard();
    List<Claim> sources =
        all.stream()
            .filter(claim -> claim.equals(previous) || !claim.block().shard().equals(shard))
            .toList();
    Optional<Key> unexplained = firstGap(next.range(), sources);
    if (unexplained.isPresent()) {
      throw missing(next, "handed over", unexplained.get());
    }
  }

  private static List<Claim> sorted(Stream<Claim> claims) {
    return claims.sorted(Comparator.comparing(claim -> claim.range().start())).toList();
  }

  private static Optional<Key> firstGap(KeyRange range, List<Claim> sorted) {
    Optional<Key> next = Optional.of(range.start());
    for (Claim claim : sorted) {
      if (next.filter(claim.range()::contains).isPresent()) {
        next = claim.range().end();
      }
    }
    return next.filter(range::contains);
  }

  private static InvalidChain missing(Claim witness, String relation, Key key) {
    return new InvalidChain(
        witness.block().shard(),
        witness.block().height(),
        "the shard that "
            + relation
            + " the keys from '"
            + key
            + "' is missing; if a split or merge was in progress, export again");
  }
}
