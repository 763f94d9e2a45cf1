package meridian.federation.model;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.model.ModelBlock.Effect;
import meridian.federation.model.ModelState.Version;

/// Checks strict serializability. The graph's nodes are the initial state, the transactions by
/// their serial numbers, and then the strict reads. Unknown times are 0.
final class ModelHistory {
  private final ModelWorld world;
  private final boolean[][] precedes;
  private final long[] began;
  private final long[] ended;
  private final int[] timestamps;
  private final Set<Integer> entered = new HashSet<>();
  private final Set<Integer> acyclic = new HashSet<>();

  ModelHistory(ModelWorld world) {
    this.world = world;
    int node = 1 + world.txns.size();
    int size = node + world.reads.size();
    precedes = new boolean[size][size];
    began = new long[size];
    ended = new long[size];
    timestamps = new int[size];
    for (ModelRead read : world.reads) {
      began[node] = read.began;
      ended[node] = read.ended;
      addRead(node++, read.key, read.writer);
    }
    for (int key = 0; key < world.shape.keys(); key++) {
      List<Integer> writers = writers(key);
      for (int i = 1; i < writers.size(); i++) {
        precedes[writers.get(i - 1)][writers.get(i)] = true;
      }
    }
  }

  void add(Effect effect) {
    ModelTxn txn = effect.part().txn;
    began[txn.serial] = txn.began;
    ended[txn.serial] = txn.ended;
    timestamps[txn.serial] = effect.ts();
    for (int key : BitMasks.of(effect.part().reads)) {
      addRead(txn.serial, key, (int) ((effect.inputs() >> (Byte.SIZE * key)) & 0xff));
    }
  }

  private void addRead(int reader, int key, int writer) {
    List<Integer> writers = writers(key);
    int next = writers.lastIndexOf(writer) + 1;
    ModelOracle.check(next > 0, "a read returns an uncommitted version");
    precedes[writer][reader] = true;
    if (next < writers.size() && writers.get(next) != reader) {
      precedes[reader][writers.get(next)] = true;
    }
  }

  private List<Integer> writers(int key) {
    Version latest = world.shardOf(key).committed.state.latest[key];
    return Stream.iterate(
            Optional.of(latest), Optional::isPresent, version -> version.flatMap(Version::previous))
        .map(version -> version.orElseThrow().writer())
        .toList()
        .reversed();
  }

  void check() {
    IntStream.range(0, precedes.length).forEach(this::visit);
  }

  private void visit(int node) {
    if (acyclic.contains(node)) {
      return;
    }
    ModelOracle.check(entered.add(node), "the history is not strictly serializable");
    for (int next = 0; next < precedes.length; next++) {
      if (precedes[node][next] || (ended[node] != 0 && ended[node] < began[next])) {
        visit(next);
      }
      ModelOracle.check(
          !precedes[node][next] || timestamps[next] == 0 || timestamps[node] < timestamps[next],
          "timestamps are out of order");
    }
    acyclic.add(node);
  }
}
