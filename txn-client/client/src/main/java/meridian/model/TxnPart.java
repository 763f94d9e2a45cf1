package meridian.model;

import java.util.List;
import java.util.stream.Stream;

/// Internal: the part of a transaction on which one participant shard votes (rule L7). Immutable
/// for a transaction id, and hashed: whoever resends it repeats it to the letter.
///
/// @param txn whose part
/// @param shard the participant asked
/// @param ts the timestamp that the coordinator proposes; the participant may prepare at a later
///   one
/// @param deadline after this the participant no longer lets it wait for a lock
/// @param coordinator who counts the votes
/// @param participants all shards of the transaction in order, so that anyone can finish it
/// @param isolation what the transaction is promised
/// @param snapshot as of when a snapshot transaction has read; zero for every other
/// @param reads what was read from this shard and must still be so; nothing where the level does
///   not validate reads
/// @param writes what is written to this shard, in key order, a key once, after any deleted ranges
/// @param programs what computes the writes that are to be computed: all of the transaction's, on
///   each participant
/// @param hash of what the transaction is: its id, participants, level, reads, writes and programs.
///   Timestamp, deadline and coordinator are not in it: a client whose coordinator died may send
///   the same transaction through another one, and whatever the shard recorded first stands (rule
///   L1)
public record TxnPart(
    TxnId txn,
    ShardId shard,
    Timestamp ts,
    Timestamp deadline,
    NodeId coordinator,
    List<ShardId> participants,
    Isolation isolation,
    Timestamp snapshot,
    List<Observed> reads,
    List<Write> writes,
    List<BatchedProgram> programs,
    long hash) {
  public TxnPart {
    participants = List.copyOf(participants);
    reads = List.copyOf(reads);
    writes = List.copyOf(writes);
    programs = List.copyOf(programs);
  }

  /// The part with its hash computed, of a strictly serializable transaction.
  public static TxnPart of(
      TxnId txn,
      ShardId shard,
      Timestamp ts,
      Timestamp deadline,
      NodeId coordinator,
      List<ShardId> participants,
      List<Observed> reads,
      List<Write> writes) {
    return of(
        txn,
        shard,
        ts,
        deadline,
        coordinator,
        participants,
        Isolation.STRICT_SERIALIZABLE,
        Timestamp.ZERO,
        reads,
        writes);
  }

  /// The part with its hash computed.
  public static TxnPart of(
      TxnId txn,
      ShardId shard,
      Timestamp ts,
      Timestamp deadline,
      NodeId coordinator,
      List<ShardId> participants,
      Isolation isolation,
      Timestamp snapshot,
      List<Observed> reads,
      List<Write> writes) {
    TxnPart part =
        new TxnPart(
            txn,
            shard,
            ts,
            deadline,
            coordinator,
            participants,
            isolation,
            snapshot,
            reads,
            writes,
            List.of(),
            0);
    return part.with(reads, writes, List.of(), part.expectedHash());
  }

  /// The same part of a transaction that consists of programs.
  public TxnPart running(List<BatchedProgram> all) {
    TxnPart part = with(reads, writes, all, 0);
    return part.with(reads, writes, all, part.expectedHash());
  }

  private TxnPart with(
      List<Observed> reads, List<Write> writes, List<BatchedProgram> programs, long hash) {
    return new TxnPart(
        txn,
        shard,
        ts,
        deadline,
        coordinator,
        participants,
        isolation,
        snapshot,
        reads,
        writes,
        programs,
        hash);
  }

  /// The part without what it reads, writes and runs, for somebody who was sent that before; by the
  /// hash, which stays, they know it.
  public TxnPart bare() {
    return with(List.of(), List.of(), List.of(), hash);
  }

  /// This part with what another one reads, writes and runs, to whoever proposed that and when.
  ///
  /// @param other of the same hash
  public TxnPart withContentOf(TxnPart other) {
    Invariant.check(
        other.txn.equals(txn) && other.hash == hash, "%s is not the content of %s", other, this);
    return with(other.reads, other.writes, other.programs, hash);
  }

  /// Whether this shard alone decides the transaction (rule L8).
  public boolean isOnlyParticipant() {
    return participants.size() == 1;
  }

  /// Whether it consists of programs.
  public boolean hasPrograms() {
    return !programs.isEmpty();
  }

  /// What it reads and writes.
  public Stream<KeyRange> keys() {
    return Stream.concat(reads.stream().map(Observed::range), writes.stream().map(Write::keys));
  }

  /// Returns whether a range covers all of [#keys].
  public boolean isWithin(KeyRange range) {
    return !Loops.any(reads, read -> !range.covers(read.range()))
        && !Loops.any(
            writes,
            write ->
                write instanceof Write.DeleteRange
                    ? !range.covers(write.keys())
                    : !range.contains(write.key()));
  }

  /// The ranges that it deletes.
  public List<KeyRange> deletedRanges() {
    return Write.deletedRanges(writes);
  }

  /// Whether a client gave the id, and may send it to several coordinators. Batches and strict
  /// reads get theirs from one coordinator.
  public boolean isOfClient() {
    return hasPrograms()
        ? programs.getFirst().txn().equals(txn)
        : reads.stream().noneMatch(Observed::isAtVote);
  }

  /// About how many bytes the part takes.
  public long sizeBytes() {
    long bytes = 0;
    for (int i = 0; i < reads.size(); i++) {
      KeyRange range = reads.get(i).range();
      int start = range.start().size();
      int end = range.isPoint() ? start : range.end().map(Key::size).orElse(0);
      bytes += (long) start + Math.max(start, end) + Long.BYTES;
    }
    return bytes
        + Loops.sum(writes, Write::sizeBytes)
        + Loops.sum(programs, program -> program.code().size());
  }

  /// The hash that the content ought to have.
  public long expectedHash() {
    Digest digest = new Digest().add(txn).add(shard.number()).add(participants.size());
    participants.forEach(participant -> digest.add(participant.number()));
    digest.add(isolation.label()).add(snapshot.packed());
    digest.add(reads.size());
    reads.forEach(read -> digest.add(read.range()).add(read.slot()));
    digest.add(writes.size());
    writes.forEach(digest::add);
    for (BatchedProgram program : programs) {
      digest
          .add(program.txn())
          .add(program.participants().size())
          .add(program.code().unsafeBytes());
    }
    return digest.value();
  }
}
