package meridian.directory;

import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.base.Sha256;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Migrations;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// Stores the shards of a large map in many rows, its *pages*. One more row, the *head*, lists the
/// hash of each page. A reader fetches only the pages whose hashes differ from those that it has
/// cached. A change counter could not replace the hashes: an aborted change or a rebuilt directory
/// can give two maps the same count (rule N30). Thread-safe.
public final class MapPages {
  /// The key of the head. A map without pages has all its shards in this row.
  public static final Key HEAD = Key.tuple("cuts");

  /// Pages do not pay off for this many shards.
  private static final int UNPAGED_SHARDS_MAX = 400;

  /// Leaves room for a few splits with the longest keys.
  private static final int UNPAGED_BYTES_MAX = Limits.PORTABLE_VALUE_BYTES_MAX - 16 * 1024;

  private static final String HASHES = "pages";

  private record Hashed(long hash, MapPage page) {}

  private static final Hashed EMPTY = new Hashed(hash(Value.EMPTY), MapPage.EMPTY);

  /// The last content seen of each page, which need not belong to one map.
  private volatile List<Hashed> cache = Collections.nCopies(MapPage.COUNT, EMPTY);

  /// Whether to convert a map to pages.
  public static boolean areDue(ClusterMap map) {
    return map.shards().size() > UNPAGED_SHARDS_MAX
        || MapJson.cuts(map).encode().length() > UNPAGED_BYTES_MAX;
  }

  static boolean isPaged(Value head) {
    return new JsonObject(head.toUtf8()).containsKey(HASHES);
  }

  /// Returns `map` with the stored shards and boundaries.
  ///
  /// @param fetch reads rows, and omits the absent ones
  /// @throws IllegalStateException if a page does not match the head. A transaction that has read
  ///   them at different times then runs again (rule S3)
  public ClusterMap read(ClusterMap map, Value head, Function<List<Key>, Map<Key, Value>> fetch) {
    var json = new JsonObject(head.toUtf8());
    LongBuffer hashes = hashes(json);
    List<Hashed> pages = new ArrayList<>(cache);
    List<Integer> changed = differing(pages, hashes);
    Map<Key, Value> rows =
        changed.isEmpty() ? Map.of() : fetch.apply(changed.stream().map(MapPages::key).toList());
    for (int number : changed) {
      Value row = rows.getOrDefault(key(number), Value.EMPTY);
      pages.set(number, new Hashed(hash(row), decode(row.unsafeBytes(), MapPage::read)));
    }
    cache = pages; // Even after a mismatch, so that the next attempt has little to fetch.
    if (!differing(pages, hashes).isEmpty()) {
      throw new IllegalStateException("the pages of the shard map do not match their hashes");
    }
    return assemble(map, json, pages);
  }

  private static ClusterMap assemble(ClusterMap map, JsonObject head, List<Hashed> pages) {
    SortedMap<ShardId, ClusterMap.Shard> shards = new TreeMap<>();
    SortedSet<Key> automatic = new TreeSet<>();
    SortedMap<Integer, Migrations.Made> recent = new TreeMap<>();
    for (Hashed each : pages) {
      each.page().shards().forEach(shard -> shards.put(shard.shard().id(), shard));
      automatic.addAll(each.page().automatic());
      each.page().migrations().forEach(one -> recent.put(one.number(), one.made()));
    }
    var migrations =
        new Migrations(
            head.getInteger("migrations"),
            List.copyOf(recent.values()),
            Optional.ofNullable(head.getBinary("plan")).map(plan -> decode(plan, ModelCodec::plan)),
            head.getInteger("withdrawnTarget"));
    var cuts = new ShardBoundaries(migrations, automatic, MapJson.key(head, "merging"));
    return new ClusterMap(map.changes(), map.nodes(), shards, map.wishes(), cuts);
  }

  /// Returns the rows to write in order to store a map's shards and boundaries.
  ///
  /// @param head the stored head; empty if there are no pages yet
  public SortedMap<Key, Value> changedRows(Optional<Value> head, ClusterMap map) {
    Optional<LongBuffer> stored = head.map(row -> hashes(new JsonObject(row.toUtf8())));
    List<Hashed> pages = new ArrayList<>(cache);
    List<MapPage> wanted = MapPage.of(map);
    SortedMap<Key, Value> rows = new TreeMap<>();
    ByteBuffer hashes = ByteBuffer.allocate(Long.BYTES * MapPage.COUNT);
    for (int number = 0; number < MapPage.COUNT; number++) {
      MapPage page = wanted.get(number);
      if (!page.equals(pages.get(number).page())) {
        pages.set(number, new Hashed(hash(page.encode()), page));
      }
      long hash = pages.get(number).hash();
      if (hash != (stored.isPresent() ? stored.get().get(number) : EMPTY.hash())) {
        rows.put(key(number), page.encode());
      }
      hashes.putLong(hash);
    }
    cache = pages;
    Value next = head(map.cuts(), hashes.array());
    if (!head.equals(Optional.of(next))) {
      rows.put(HEAD, next);
    }
    return rows;
  }

  private static Value head(ShardBoundaries cuts, byte[] hashes) {
    Migrations migrations = cuts.migrations();
    JsonObject json =
        new JsonObject()
            .put(HASHES, hashes)
            .put("migrations", migrations.count())
            .put("withdrawnTarget", migrations.withdrawnTarget());
    if (migrations.plan().isPresent()) {
      var plan = new WireWriter();
      ModelCodec.plan(plan, migrations.plan().get());
      json.put("plan", plan.toByteArray());
    }
    return Value.utf8(MapJson.put(json, "merging", cuts.merging()).encode());
  }

  private static List<Integer> differing(List<Hashed> pages, LongBuffer hashes) {
    return IntStream.range(0, MapPage.COUNT)
        .filter(i -> pages.get(i).hash() != hashes.get(i))
        .boxed()
        .toList();
  }

  private static LongBuffer hashes(JsonObject head) {
    return ByteBuffer.wrap(head.getBinary(HASHES)).asLongBuffer();
  }

  private static long hash(Value row) {
    return ByteBuffer.wrap(Sha256.start().digest(row.unsafeBytes())).getLong();
  }

  private static Key key(int page) {
    return Key.tuple("map-page", (long) page);
  }

  private static <T> T decode(byte[] bytes, WireReader.Body<T> body) {
    try {
      return WireReader.readStored(bytes, body);
    } catch (BadMessage unreadable) {
      throw new IllegalArgumentException("the shards of the map cannot be read", unreadable);
    }
  }
}
