package meridian.federation.model;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import meridian.federation.model.ModelProposal.Certificate;

/// The requests and other shards' certificates that await a block, by id.
final class ModelBacklog {
  final Map<Integer, ModelRequest> requests = new HashMap<>();
  private final Map<Integer, Map<Integer, Certificate>> proofs = new HashMap<>();
  long ids;

  /// Returns whether the id had no request yet.
  boolean add(ModelRequest request) {
    ids |= 1L << request.id();
    return requests.putIfAbsent(request.id(), request) == null;
  }

  /// Returns whether the id had no proof from that shard yet.
  boolean add(int id, Certificate proof) {
    ids |= 1L << id;
    return proofs
            .computeIfAbsent(id, _ -> new TreeMap<>())
            .putIfAbsent(proof.block().shard.number, proof)
        == null;
  }

  /// Returns an id's proofs by shard.
  Map<Integer, Certificate> proofs(int id) {
    return proofs.getOrDefault(id, Map.of());
  }
}
