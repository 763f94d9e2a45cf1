package meridian.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Internal: the part of a transaction on which one participant shard votes. The part carries a
/// hash of its content, and a shard refuses different content under the same transaction ID.
/// Otherwise, if two transactions used the same ID, a vote on one would count for the other (rule
/// L7).
///
/// @param txn the transaction's ID
/// @param shard the participant that votes
/// @param ts the timestamp that the coordinator proposes; the participant may prepare at a later
///   one
/// @param deadline the time after which the part no longer waits for a lock
/// @param coordinator the node that counts the votes
/// @param participants all shards of the transaction in order, so that any node can finish it
/// @param isolation the transaction's isolation level
/// @param snapshot the read timestamp of a snapshot transaction; otherwise zero
/// @param reads the reads from this shard that must still be valid; empty if the level does not
///   validate reads
/// @param writes the writes to this shard: range deletions first, then one write per key in key
///   order
/// @param programs the programs that produce the computed writes; every participant receives all of
///   them
/// @param hash covers the ID, participants, level, reads, writes and programs. It excludes the
///   timestamp, deadline and coordinator, because a client may resend the transaction through
///   another coordinator. The shard's first vote then holds, so that a retry cannot change the
///   outcome (rule L1)
/// @param authors the user who sent the transaction, or that of each program; none unless the
///   ledger records them. The hash excludes them, because a resend may pass a coordinator that
///   records none
/// @param lane the timestamps that the vote may take, if they are restricted (rule K20)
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
    long hash,
    List<String> authors,
    Optional<Lane> lane) {

  public TxnPart {
    participants = List.copyOf(participants);
    reads = List.copyOf(reads);
    writes = Write.copyOf(writes);
    programs = List.copyOf(programs);
    authors = List.copyOf(authors);
  }

  /// Creates a part of a strictly serializable transaction, and computes its hash.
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

  /// Creates a part, and computes its hash.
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
            0,
            List.of(),
            Optional.empty());
    return part.with(reads, writes, List.of(), part.expectedHash());
  }

  /// Returns a copy with the given programs and a recomputed hash.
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
        hash,
        authors,
        lane);
  }

  /// Returns a copy whose vote must be in a lane.
  public TxnPart in(Lane own) {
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
        hash,
        authors,
        Optional.of(own));
  }

  /// Returns a copy with the given authors. An empty name stands for an unknown user.
  public TxnPart withAuthors(List<String> users) {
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
        hash,
        users,
        lane);
  }

  /// Returns a copy without reads, writes and programs, for a receiver that already has them. The
  /// unchanged hash identifies that content. The authors remain, because the receiver's copy may
  /// name others, and replicas would then build different blocks (rule T28).
  public TxnPart bare() {
    return with(List.of(), List.of(), List.of(), hash);
  }

  /// Returns a copy with the reads, writes and programs of `other`, whose coordinator and timestamp
  /// may differ.
  ///
  /// @param other a part with the same hash
  public TxnPart withContentOf(TxnPart other) {
    Invariant.check(
        other.txn.equals(txn) && other.hash == hash, "%s is not the content of %s", other, this);
    return with(other.reads, other.writes, other.programs, hash);
  }

  /// Whether this shard alone decides the transaction, which allows a one-phase commit (rule L8).
  public boolean isOnlyParticipant() {
    return participants.size() == 1;
  }

  /// Whether the transaction is a plain put of etcd's API, on which only a leader may vote (rule
  /// K40).
  public boolean isPlainPut() {
    return lane.isPresent()
        && isOnlyParticipant()
        && writes.size() == 1
        && writes.getFirst() instanceof Write.Put put
        && put.key().startsWith(EtcdSpace.KEYS)
        && EtcdValue.isUnversioned(put.value());
  }

  /// Returns a plain put with the value that it stores. The hash remains that of the request, so
  /// that its coordinator and its retries recognize the vote (rule L7).
  public TxnPart completedWith(EtcdValue value) {
    return with(
        reads, List.of(new Write.Put(writes.getFirst().key(), value.encode())), programs, hash);
  }

  /// Whether the transaction consists of programs.
  public boolean hasPrograms() {
    return !programs.isEmpty();
  }

  /// Returns the key ranges that this part reads and writes.
  public Stream<KeyRange> keys() {
    return Stream.concat(reads.stream().map(Observed::range), writes.stream().map(Write::keys));
  }

  /// Returns whether a range covers all of [#keys].
  public boolean isWithin(KeyRange range) {
    return !Loops.any(reads, read -> !range.covers(read.range()))
        && !(writes instanceof WriteBlock block && !range.covers(block.span()))
        && !Loops.any(
            Write.unlessBlock(writes),
            write ->
                (write instanceof Write.DeleteRange || write instanceof Write.Staged)
                    ? !range.covers(write.keys())
                    : !range.contains(write.key()));
  }

  /// Returns the stage that this part commits, if any.
  public Optional<Write.Staged> staged() {
    return Write.staged(writes);
  }

  /// Returns the ranges that this part deletes.
  public List<KeyRange> deletedRanges() {
    return Write.deletedRanges(writes);
  }

  /// Whether a client assigned the transaction ID, and so may send the transaction to several
  /// coordinators. For program batches and strict reads, a single coordinator assigns the ID.
  public boolean isOfClient() {
    return hasPrograms()
        ? programs.getFirst().txn().equals(txn)
        : reads.stream().noneMatch(Observed::isAtVote);
  }

  /// Returns the approximate size in bytes.
  public long sizeBytes() {
    long bytes = 0;
    for (int i = 0; i < reads.size(); i++) {
      KeyRange range = reads.get(i).range();
      int start = range.start().size();
      int end = range.isPoint() ? start : range.end().map(Key::size).orElse(0);
      bytes += (long) start + Math.max(start, end) + Long.BYTES;
    }
    return bytes + Write.totalBytes(writes) + Loops.sum(programs, program -> program.code().size());
  }

  /// Computes the hash from the content.
  public long expectedHash() {
    Digest digest = new Digest().add(txn).add(shard.number()).add(participants.size());
    participants.forEach(participant -> digest.add(participant.number()));
    digest.add(isolation.label()).add(snapshot.packed());
    digest.add(reads.size());
    reads.forEach(read -> digest.add(read.range()).add(read.slot()));
    digest.add(writes.size());
    digest.addAll(writes);
    for (BatchedProgram program : programs) {
      digest
          .add(program.txn())
          .add(program.participants().size())
          .add(program.code().unsafeBytes());
    }
    return digest.value();
  }
}
