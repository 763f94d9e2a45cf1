package meridian.directory;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Migrations;

/// How a cluster's keys came to be cut into shards as they are. A cut is the first key of a shard.
///
/// @param automatic those that the cluster made by itself; it takes no others away by itself
/// @param merging one that is being taken away, which may take two migrations
public record Cuts(Migrations migrations, SortedSet<Key> automatic, Optional<Key> merging) {
  /// As the cluster file says.
  public static final Cuts FIRST = new Cuts(Migrations.NONE, new TreeSet<>(), Optional.empty());

  public Cuts {
    // The map derives the fence, so that a plan equals itself whichever log has supplied it.
    migrations = migrations.withFence(0);
    automatic = Collections.unmodifiableSortedSet(new TreeSet<>(automatic));
  }

  /// Whether a split or merge is under way.
  public boolean isChanging() {
    return migrations.plan().isPresent() || merging.isPresent();
  }

  /// The numbers of the recent migrations that were withdrawn, counted from 1.
  public List<Integer> withdrawals() {
    List<Migrations.Made> recent = migrations.recent();
    return IntStream.range(0, recent.size())
        .filter(i -> recent.get(i).isWithdrawal())
        .mapToObj(i -> migrations.count() - recent.size() + i + 1)
        .toList();
  }

  Cuts with(Key cut, boolean isAutomatic) {
    SortedSet<Key> all = new TreeSet<>(automatic);
    if (isAutomatic) {
      all.add(cut);
    } else {
      all.remove(cut);
    }
    return new Cuts(migrations, all, merging);
  }

  Cuts merging(Optional<Key> cut) {
    return new Cuts(migrations, automatic, cut);
  }
}
