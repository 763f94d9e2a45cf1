package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Test;

class MapPagesTest {
  private final ClusterMap first = Maps.ofServers(4);
  private final Map<Key, Value> rows = new TreeMap<>();
  private final MapPages writer = new MapPages();
  private final MapPages reader = new MapPages();
  private final List<Key> fetched = new ArrayList<>();

  private Map<Key, Value> changes(ClusterMap map) {
    return writer.changedRows(Optional.ofNullable(rows.get(MapPages.HEAD)), map);
  }

  private ClusterMap read(MapPages pages) {
    fetched.clear();
    return pages.read(
        first,
        rows.get(MapPages.HEAD),
        keys -> {
          fetched.addAll(keys);
          return rows;
        });
  }

  private static ClusterMap moved(ClusterMap map) {
    return map.with(Maps.S1, Maps.configuration(1, 1, 2, 4));
  }

  @Test
  void tenThousandShardsHaveSmallRowsAndAMoveChangesOnePage() {
    ClusterMap map = Maps.ofShards(4, 10_000, SplitPlanner.SPLIT_KEY_BYTES_MAX);
    rows.putAll(changes(map));
    assertTrue(rows.values().stream().allMatch(row -> row.size() < 20_000));
    assertEquals(map, read(reader));
    assertEquals(2, changes(moved(map)).size());
    rows.putAll(changes(moved(map)));
    assertEquals(moved(map), read(reader));
    assertEquals(1, fetched.size());
  }

  @Test
  void aChangeThatIsAbortedOrLostDoesNotStayInTheCache() {
    rows.putAll(changes(first));
    Map<Key, Value> before = new TreeMap<>(rows);
    Map<Key, Value> change = changes(moved(first));
    assertEquals(first, read(writer));
    rows.putAll(change);
    assertEquals(moved(first), read(reader));
    rows.putAll(before);
    assertEquals(first, read(reader));
  }

  @Test
  void pagesOfAnotherMapAreRefused() {
    rows.putAll(changes(first));
    rows.put(MapPages.HEAD, changes(moved(first)).get(MapPages.HEAD));
    assertThrows(IllegalStateException.class, () -> read(reader));
  }

  @Test
  void theRowsKeepTheirFormUntilTheFeatureIsEnabledAndNeverReturnToIt()
      throws ChangeRefusedException {
    try (Database directory =
        Meridian.connect(InMemoryTransport.ofTwoRegions(), Options.defaults())) {
      var unaware =
          new CachedDirectoryValue<>(
              MapRows.CHANGES, new MapRows(() -> first, () -> false), () -> directory, () -> 0);
      var aware =
          new CachedDirectoryValue<>(
              MapRows.CHANGES, new MapRows(() -> first, () -> true), () -> directory, () -> 0);
      ClusterMap planned =
          unaware.change(
              map ->
                  moved(
                      new SplitPlanner(map, new ReplicaPlanner(map, _ -> true))
                          .merge(Maps.S1, Maps.S2)));
      assertFalse(MapPages.isPaged(directory.get(MapPages.HEAD).orElseThrow()));
      aware.change(map -> map.with(Automation.DEFAULT));
      assertEquals(planned.with(Automation.DEFAULT).wishes(), unaware.refresh().wishes());
      assertEquals(planned.cuts(), unaware.refresh().cuts());
      assertEquals(Optional.empty(), directory.get(Key.tuple("shard", 1L)));
      UnaryOperator<ClusterMap> merge =
          map -> map.with(map.shardMap().ceded(Timestamp.ofMillis(7))).dissolved(Maps.S1);
      unaware.change(merge::apply);
      assertTrue(MapPages.isPaged(directory.get(MapPages.HEAD).orElseThrow()));
      assertEquals(merge.apply(planned).shards(), aware.refresh().shards());
      assertEquals(merge.apply(planned).cuts(), aware.refresh().cuts());
    }
  }

  @Test
  void pagesNeedManyShards() {
    assertFalse(MapPages.areDue(Maps.ofShards(3, 399, 24)));
    assertTrue(MapPages.areDue(Maps.ofShards(3, 400, 24)));
  }
}
