package meridian.federation.fast;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.federation.agreement.AgreementMessage.ViewChange;
import meridian.federation.membership.Committee;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.state.ShardState;
import meridian.storage.records.RecordTable;
import meridian.validation.LockTable;

/// Stores a replica's tentative votes durably. No two of them conflict, so conflicting requests
/// cannot both reach a quorum (rule Y1).
final class TentativeVoteStore {
  private final RecordTable table;
  private final Map<TxnId, FastPathCandidate> byTxn = new LinkedHashMap<>();
  private final LockTable locks = new LockTable();

  /// Maps the id of each part, and of each of its programs, to the part's id.
  private final Map<TxnId, TxnId> owners = new LinkedHashMap<>();

  TentativeVoteStore(RecordTable table) {
    this.table = table;
    table
        .names()
        .forEach(
            name -> index(Decoder.decode(table.get(name).orElseThrow(), FastPathCandidate::read)));
  }

  /// Whether the applied chain has voted on an id, or never will.
  static boolean isUsed(TxnId txn, ShardState state) {
    return !txn.begin().isAfter(state.watermark())
        || state.prepared().containsKey(txn)
        || state.versions().outcome(txn).isPresent();
  }

  Collection<FastPathCandidate> all() {
    return byTxn.values();
  }

  Optional<FastPathCandidate> get(TxnId txn) {
    return Optional.ofNullable(byTxn.get(txn));
  }

  /// The candidates that share an id with a part, or do not commute with it.
  Set<TxnId> conflicts(TxnPart part) {
    Set<TxnId> found = new TreeSet<>(locks.conflicts(part).keySet());
    idsOf(part).filter(owners::containsKey).map(owners::get).forEach(found::add);
    return found;
  }

  /// Whether the candidate fits in its member's quota. All fast votes must fit in a view-change
  /// message, whose space is divided equally among the members.
  boolean hasCapacityFor(FastPathCandidate candidate, Committee committee) {
    NodeId server = candidate.request().server();
    int used =
        all().stream()
            .filter(other -> other.request().server().equals(server))
            .mapToInt(other -> other.weightBytes(committee))
            .sum();
    return used + candidate.weightBytes(committee)
        <= ViewChange.attachmentBytesMax(committee) / committee.replicas().size();
  }

  void put(FastPathCandidate candidate) {
    table.put(nameOf(candidate), Encoder.encode(candidate::write));
    index(candidate);
  }

  void remove(FastPathCandidate candidate) {
    TxnPart part = candidate.part();
    table.delete(nameOf(candidate));
    byTxn.remove(part.txn());
    locks.remove(part.txn());
    idsOf(part).forEach(owners::remove);
  }

  private void index(FastPathCandidate candidate) {
    TxnPart part = candidate.part();
    if (byTxn.put(part.txn(), candidate) == null) {
      locks.add(part);
      idsOf(part).forEach(id -> owners.put(id, part.txn()));
    }
  }

  private static Stream<TxnId> idsOf(TxnPart part) {
    return Stream.concat(Stream.of(part.txn()), part.programs().stream().map(BatchedProgram::txn));
  }

  private static Key nameOf(FastPathCandidate candidate) {
    return Key.wrap(candidate.hash().bytes());
  }
}
