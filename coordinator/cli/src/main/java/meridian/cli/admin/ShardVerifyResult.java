package meridian.cli.admin;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.admin.Comparison;
import meridian.admin.HexKeys;
import meridian.admin.RecordJson;

/// What `admin verify` has found in one shard.
final class ShardVerifyResult {
  static final List<String> TITLES = List.of("shard", "result", "keys", "detail");

  private static final String DIFFERS = "differs";
  private static final String NOT_VERIFIED = "not verified";

  private final String shard;
  private final SortedSet<String> compared = new TreeSet<>();
  private final SortedMap<String, String> unverified = new TreeMap<>();
  private final List<Comparison.Difference> differences = new ArrayList<>();
  private long keys;
  private boolean isComplete;
  private boolean isTruncated;

  ShardVerifyResult(String shard) {
    this.shard = shard;
  }

  static ShardVerifyResult unread(String name, String server, String why) {
    var verdict = new ShardVerifyResult(name);
    verdict.unverified.put(server, why);
    return verdict;
  }

  void add(Comparison part, int differencesMax) {
    keys += part.keys();
    compared.addAll(part.compared());
    part.unverified().forEach(unverified::putIfAbsent);
    if (part.compared().size() == 1) {
      unverified.putIfAbsent(part.compared().getFirst(), "no other replica to compare it with");
    }
    int room = differencesMax - differences.size();
    part.differences().stream().limit(room).forEach(differences::add);
    isTruncated |= part.differences().size() > room;
    isComplete = part.next().isEmpty();
  }

  /// Marks this shard as complete, once the scan has covered the whole key space. [#add] may never
  /// see the end of the shard, because its last keys can migrate to another shard during the scan.
  void complete() {
    isComplete = true;
  }

  long keys() {
    return keys;
  }

  boolean isTruncated() {
    return isTruncated;
  }

  boolean differs() {
    return !differences.isEmpty();
  }

  boolean matches() {
    return isComplete && !differs() && unverified.isEmpty();
  }

  private String result() {
    if (differs()) {
      return DIFFERS;
    }
    return matches() ? "matches" : NOT_VERIFIED;
  }

  List<List<String>> rows() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of(
            shard,
            result(),
            Long.toString(keys),
            compared.isEmpty() ? "" : "read " + String.join(" ", compared)));
    differences.forEach(
        one -> rows.add(detail(DIFFERS, HexKeys.parse(one.key()) + " " + one.replicas())));
    if (isTruncated) {
      rows.add(detail(DIFFERS, "more keys differ: raise --max-differences"));
    }
    unverified.forEach((node, why) -> rows.add(detail(NOT_VERIFIED, node + ": " + why)));
    return rows;
  }

  private List<String> detail(String result, String text) {
    return List.of(shard, result, "", text);
  }

  JsonObject json() {
    return new JsonObject()
        .put("shard", shard)
        .put("result", result())
        .put("keys", keys)
        .put("compared", List.copyOf(compared))
        .put("unverified", unverified)
        .put("differences", differences.stream().map(RecordJson::write).toList())
        .put("truncated", isTruncated);
  }
}
