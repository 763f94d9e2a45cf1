package meridian.directory;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import meridian.model.Key;
import meridian.model.Migrations;
import meridian.model.Value;
import meridian.wire.BadMessage;
import meridian.wire.ModelCodec;
import meridian.wire.WireReader;
import meridian.wire.WireWriter;

/// The part of the shard map that one row of the directory holds; see [MapPages].
///
/// @param automatic boundaries that automatic splits have created
record MapPage(List<ClusterMap.Shard> shards, List<Key> automatic, List<Migration> migrations) {
  static final int COUNT = 512;
  static final MapPage EMPTY = new MapPage(List.of(), List.of(), List.of());

  /// A recent migration, with its number since the cluster was created.
  record Migration(int number, Migrations.Made made) {}

  /// Distributes a map over all pages. An item never changes its page, so a change of the map
  /// affects only a few.
  static List<MapPage> of(ClusterMap map) {
    List<MapPage> pages =
        Stream.generate(() -> new MapPage(new ArrayList<>(), new ArrayList<>(), new ArrayList<>()))
            .limit(COUNT)
            .toList();
    map.shards().forEach((id, shard) -> pages.get(id.number() % COUNT).shards.add(shard));
    for (Key boundary : map.cuts().automatic()) {
      var hash = new CRC32C();
      hash.update(boundary.unsafeBytes());
      pages.get((int) (hash.getValue() % COUNT)).automatic.add(boundary);
    }
    Migrations migrations = map.cuts().migrations();
    int number = migrations.count() - migrations.recent().size();
    for (Migrations.Made made : migrations.recent()) {
      number++;
      pages.get(number % COUNT).migrations.add(new Migration(number, made));
    }
    return pages;
  }

  /// Encodes the page as a `MapPage` of `model.proto`.
  Value encode() {
    var out = new WireWriter();
    out.list(
        1,
        shards,
        (item, shard) -> {
          item.message(1, shard.shard(), ModelCodec::mapShard);
          item.number(2, shard.configuration());
        });
    out.list(2, automatic, (item, key) -> item.bytes(1, key.unsafeBytes()));
    out.list(
        3,
        migrations,
        (item, migration) -> {
          item.number(1, migration.number());
          item.message(2, migration.made(), ModelCodec::migration);
        });
    return Value.wrap(out.toByteArray());
  }

  static MapPage read(WireReader in) throws BadMessage {
    return new MapPage(
        in.list(
            1,
            item ->
                new ClusterMap.Shard(item.message(1, ModelCodec::mapShard), item.smallNatural(2))),
        in.list(2, item -> ModelCodec.key(item, 1)),
        in.list(
            3,
            item -> new Migration(item.smallNatural(1), item.message(2, ModelCodec::migration))));
  }
}
