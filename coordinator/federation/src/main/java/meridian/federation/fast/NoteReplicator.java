package meridian.federation.fast;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.federation.fast.FastMessage.NoteStored;
import meridian.federation.fast.FastMessage.StoreNote;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.validate.ChainIndex;
import meridian.federation.validate.QuotaRules;
import meridian.federation.validate.QuotaUsage;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Replicates notes, which are file hashes to be recorded in the chain. A note is accepted once a
/// quorum has stored it. Even if f holders are faulty and f more lose their disks, one resubmits it
/// until the chain contains it (rule Y5).
public final class NoteReplicator {
  private static final int STORED_PER_REPLICA_MAX = 64;
  private static final int OFFERS_MAX = 1_024;

  /// An upper bound for the entry of a note.
  private static final long NOTE_BYTES = 1_024;

  /// The notes that this server may have to sign for all members together use at most this fraction
  /// of a quota.
  private static final int RELAYED_SHARE = 4;

  private final QuotaUsage relayed = new QuotaUsage();

  private final Validator validator;
  private final FastPathHost host;
  private final RecordTable table;

  /// The stored notes, with the replicas that sent them.
  private final Map<Hash, NodeId> stored = new LinkedHashMap<>();

  /// This server's latest notes, with the replicas that have stored them.
  private final SequencedMap<Hash, Set<NodeId>> offers = new LinkedHashMap<>();

  public NoteReplicator(Validator validator, BufferedRecords records, FastPathHost host) {
    this.validator = validator;
    this.host = host;
    this.table = records.table(validator.state().shard(), 'n');
    for (Key name : table.names()) {
      stored.put(
          Decoder.decode(name.unsafeBytes(), Hash::read),
          new NodeId(Decoder.decode(table.get(name).orElseThrow(), Decoder::i64)));
    }
  }

  /// Asks all replicas to store a note of this server.
  public void offer(Hash note) {
    offers.putIfAbsent(note, new TreeSet<>());
    if (offers.size() > OFFERS_MAX) {
      offers.pollFirstEntry();
    }
    host.broadcast(validator.admission().committee(), new StoreNote(note));
  }

  public void onStore(NodeId from, Hash note) {
    if (!isLogged(note) && !stored.containsKey(note)) {
      if (Collections.frequency(stored.values(), from) >= STORED_PER_REPLICA_MAX
          || !tryCharge(from)) {
        return;
      }
      stored.put(note, from);
      table.put(Key.wrap(note.bytes()), new Encoder().i64(from.number()).toBytes());
    }
    host.send(from, new NoteStored(note));
  }

  /// Limits the notes of a sender, which would otherwise spend this member's quota in place of its
  /// own (rule J10). Further ones are accepted once the chain has them.
  private boolean tryCharge(NodeId sender) {
    QuotaRules rules = validator.applied().quotas();
    Configuration configuration = rules.configuration();
    int member = configuration.memberOf(sender).orElseThrow().number();
    long quota =
        Stream.of(sender, host.self())
            .flatMap(
                server ->
                    configuration.memberOf(server).flatMap(configuration.quotas()::of).stream())
            .reduce(Long.MAX_VALUE, Math::min);
    if (rules.isExhausted(sender)
        || relayed.bytesOf(member, rules.time()) + NOTE_BYTES
            > quota / RELAYED_SHARE / configuration.members().size()) {
      return false;
    }
    relayed.charge(member, NOTE_BYTES, rules.time());
    return true;
  }

  public void onStored(NodeId from, Hash note) {
    Optional.ofNullable(offers.get(note)).ifPresent(holders -> holders.add(from));
  }

  public void forget(NodeId holder) {
    offers.values().forEach(holders -> holders.remove(holder));
  }

  /// Whether a note (a file's hash) is in the chain, or is stored on enough replicas that it will
  /// be.
  public boolean isAccepted(Hash note) {
    Committee committee = validator.admission().committee();
    long holders =
        offers.getOrDefault(note, Collections.emptySortedSet()).stream()
            .filter(committee::contains)
            .count();
    return holders >= committee.quorum() || isLogged(note);
  }

  /// Returns the stored file hashes that the chain does not contain yet.
  public List<Hash> unlogged() {
    return List.copyOf(stored.keySet());
  }

  /// Deletes the stored notes that the chain now contains. Call it after each applied block.
  public void applied() {
    for (Hash note : unlogged()) {
      if (isLogged(note)) {
        stored.remove(note);
        table.delete(Key.wrap(note.bytes()));
      }
    }
  }

  private boolean isLogged(Hash note) {
    return validator.index().get(ChainIndex.note(note)).isPresent();
  }
}
