package meridian.simulate.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.simulate.kernel.SeededRandom;
import meridian.txn.Entry;
import meridian.txn.Projection;
import meridian.txn.Projection.Plain;
import meridian.txn.Reading;
import meridian.txn.Stretch;

/// A workload that counts and lists the keys of a directory tree on all shards, before and after
/// its own writes (rules S25 to S27).
///
/// The isolation oracle checks the stored rows behind each result. Some transactions also scan the
/// same range, and must get the same result from its rows. The others read nothing else, so that
/// only the validation of the count or listing protects them.
final class ListingWorkload implements Workload {
  private static final Key DELIMITER = Key.utf8("/");
  private static final String TREE = "=tree/";
  private static final int LIMIT_MAX = 6;

  private Optional<String> complaint = Optional.empty();

  @Override
  public String name() {
    return "listings";
  }

  private static String root(SeededRandom chance) {
    return chance.pick(List.of("b", "k", "t")) + TREE;
  }

  private static Key key(String root, SeededRandom chance) {
    return Key.utf8(
        root + chance.between(0, 4) + chance.pick(List.of("", "/", "/1", "/2", "/3/1")));
  }

  @Override
  public List<Script> setup() {
    return List.of();
  }

  @Override
  public Script next(SeededRandom chance) {
    return new Listing(chance.nextLong(), chance.percent(60));
  }

  private final class Listing implements Script {
    private final long seed;
    private final boolean writes;
    private Optional<String> difference = Optional.empty();

    Listing(long seed, boolean writes) {
      this.seed = seed;
      this.writes = writes;
    }

    @Override
    public boolean isReadOnly() {
      return !writes;
    }

    @Override
    public void run(RecordingTransaction tx) {
      var chance = new SeededRandom(seed);
      String root = root(chance);
      difference = Optional.empty();
      if (writes) {
        write(tx, chance.flip() ? root : root(chance), chance);
      }
      Projection projection =
          chance.pick(
              List.of(Plain.COUNT, Plain.KEYS, new Projection.Prefixes(root.length(), DELIMITER)));
      int limit = projection == Plain.COUNT ? 0 : (int) chance.between(0, LIMIT_MAX);
      var range =
          new Reading.Range(KeyRange.prefix(Key.utf8(root)), limit, chance.flip(), projection);
      boolean compares = chance.flip();
      read(
          tx,
          range,
          new ArrayList<>(),
          stretches -> {
            if (compares) {
              tx.readUnrecorded(range.keys(), rows -> compare(tx, range, stretches, rows));
            } else {
              tx.commit();
            }
          });
    }

    private static void write(RecordingTransaction tx, String root, SeededRandom chance) {
      for (long left = chance.between(1, 4); left > 0; left--) {
        if (chance.percent(65)) {
          tx.putUnrecorded(key(root, chance), Value.number(chance.between(0, 999)));
        } else {
          tx.deleteUnrecorded(key(root, chance));
        }
      }
    }

    private static void read(
        RecordingTransaction tx,
        Reading.Range range,
        List<Stretch> found,
        Consumer<List<Stretch>> then) {
      tx.stretchUnrecorded(
          range,
          next -> {
            found.add(next);
            next.continuation(range)
                .ifPresentOrElse(rest -> read(tx, rest, found, then), () -> then.accept(found));
          });
    }

    private void compare(
        RecordingTransaction tx, Reading.Range range, List<Stretch> stretches, List<Entry> rows) {
      Stream<Key> all =
          (range.reverse() ? rows.reversed() : rows)
              .stream()
                  .map(row -> range.projection().prefixOf(row.key()).orElse(row.key()))
                  .distinct();
      boolean isCount = range.projection() == Plain.COUNT;
      Object expected =
          isCount
              ? all.count()
              : all.limit(range.limit() == 0 ? rows.size() : range.limit()).toList();
      Object actual =
          isCount
              ? stretches.stream().mapToLong(one -> one.tally().rows()).sum()
              : stretches.stream()
                  .flatMap(one -> one.rows().stream())
                  .map(Reading.Row::key)
                  .toList();
      if (!actual.equals(expected)) {
        difference = Optional.of("%s found %s instead of %s".formatted(range, actual, expected));
      }
      tx.commit();
    }

    @Override
    public void committed() {
      complaint = complaint.or(() -> difference);
    }
  }

  @Override
  public List<Script> finish() {
    return List.of();
  }

  @Override
  public Optional<String> violation() {
    return complaint;
  }
}
