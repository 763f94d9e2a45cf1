package meridian.federation.validate;

import static meridian.federation.validate.WriteRights.invalid;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.entry.TxnFormats;
import meridian.federation.membership.Configuration;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.program.Footprint;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.storage.ShardMetadata;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;

/// The checks of a request that depend only on the configuration. They keep a member from using
/// another's ids, writing outside its prefixes, or omitting some of a program's shards or keys so
/// that only part of the program takes effect (rules J2, J3, J4).
final class RequestChecks {

  private static final long CODE_BYTES_MAX = 2L * 1024 * 1024;

  /// The limit on program steps in a batch. No sequencer forms a longer batch.
  private static final int STEPS_MAX = 1_000_000;

  private final List<Key> splits;
  private final ShardId shard;
  private final KeyRange owned;
  private final WriteRights rights;
  private final int partBytesMax;
  private final boolean allowsPruning;

  RequestChecks(Configuration configuration, ShardId shard) {
    this.splits = configuration.splits();
    this.shard = shard;
    this.allowsPruning = configuration.managesSpace();
    this.partBytesMax = configuration.partBytesMax();
    this.owned = configuration.range(shard);
    this.rights = new WriteRights(configuration);
  }

  Optional<AbortReason> refusal(int member, Request request) {
    return switch (request) {
      case Request.Vote vote ->
          checkIdentity(member, vote).or(() -> checkPart(member, vote.part()));
      case Request.Cancel cancel -> checkIdentity(member, cancel);
      case Request.Prune _ ->
          allowsPruning
              ? Optional.empty()
              : invalid("pruning requires `rules: 2`: approve that first");
      case Request.Note _, Request.Retain _ -> Optional.empty();
    };
  }

  private Optional<AbortReason> checkIdentity(int member, Request.OfTxn request) {
    if (MemberTxnIds.memberOf(request.txn()) != member) {
      return invalid("the transaction's id belongs to another member");
    }
    if (shard.equals(ShardId.DIRECTORY)) {
      return invalid(
          "a federation does not support changes to the directory: approve a new configuration");
    }
    if (request.participants().size() > TxnFormats.PARTICIPANTS_MAX) {
      return invalid(
          "the transaction spans more than %d shards: split it"
              .formatted(TxnFormats.PARTICIPANTS_MAX));
    }
    int previous = 0;
    for (ShardId participant : request.participants()) {
      if (participant.number() <= previous || participant.number() > splits.size() + 1) {
        return invalid("the participants must be existing shards in ascending order");
      }
      previous = participant.number();
    }
    return request.participants().contains(shard)
        ? Optional.empty()
        : invalid(shard + " is not a participant");
  }

  private Optional<AbortReason> checkPart(int member, TxnPart part) {
    if (!part.shard().equals(shard)) {
      return invalid("the part is for another shard");
    }
    // A client cannot split a batch of programs, whose code has its own limit.
    int bytesMax = part.hasPrograms() ? Configuration.PART_BYTES_DEFAULT : partBytesMax;
    if (ShardMetadata.sizeBytes(part) > bytesMax) {
      return invalid(
          "the transaction takes more than %d bytes in %s: split it".formatted(bytesMax, shard));
    }
    return complaintAboutReads(part)
        .or(() -> complaintAboutWrites(part))
        .flatMap(WriteRights::invalid)
        .or(() -> part.hasPrograms() ? checkPrograms(member, part) : checkRights(member, part));
  }

  private Optional<String> complaintAboutReads(TxnPart part) {
    for (Observed read : part.reads()) {
      if (read.slot() < 0 || !(read.range().isEmpty() || owned.covers(read.range()))) {
        return Optional.of("a read does not belong to " + shard);
      }
      Optional<String> complaint = Limits.complaintAbout(read.range());
      if (complaint.isPresent()) {
        return complaint;
      }
    }
    return Optional.empty();
  }

  private Optional<String> complaintAboutWrites(TxnPart part) {
    Key previous = Key.EMPTY;
    long bytes = 0;
    for (Write write : part.writes()) {
      if (write instanceof Write.DeleteRange) {
        return Optional.of(
            "a federation does not support range deletions: scan the range and delete its keys");
      }
      if (write.setsLifetime()) {
        return Optional.of(
            "a federation does not support expiry or leases: delete the key explicitly");
      }
      Optional<String> complaint = Limits.complaintAbout(write);
      if (complaint.isPresent()) {
        return complaint;
      }
      if (previous.compareTo(write.key()) >= 0 || !owned.contains(write.key())) {
        return Optional.of("the writes must be distinct keys of " + shard + " in ascending order");
      }
      previous = write.key();
      bytes += write.sizeBytes();
    }
    return Limits.complaintAboutSize((long) part.reads().size() + part.writes().size(), bytes);
  }

  private Optional<AbortReason> checkRights(int member, TxnPart part) {
    for (Write write : part.writes()) {
      Optional<AbortReason> refusal = rights.refusal(member, write);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  private Optional<AbortReason> checkPrograms(int member, TxnPart part) {
    List<BatchedProgram> programs = part.programs();
    if (programs.size() > TxnFormats.PROGRAMS_MAX
        || programs.stream().mapToLong(program -> program.code().size()).sum() > CODE_BYTES_MAX) {
      return invalid("the batch of programs is too large");
    }
    SortedSet<TxnId> ids = new TreeSet<>(programs.size() > 1 ? List.of(part.txn()) : List.of());
    SortedSet<Key> reads = new TreeSet<>();
    SortedSet<Key> writes = new TreeSet<>();
    int steps = 0;
    for (BatchedProgram program : programs) {
      if (MemberTxnIds.memberOf(program.txn()) != member || !ids.add(program.txn())) {
        return invalid("a program's id is repeated or belongs to another member");
      }
      try {
        ProgramCall call = ProgramCodec.decode(program.code());
        Optional<AbortReason> refusal =
            checkProgram(program, call, programs.size()).or(() -> rights.refusal(member, call));
        if (refusal.isPresent()) {
          return refusal;
        }
        steps += call.program().stepsMax();
        reads.addAll(call.footprint().reads());
        writes.addAll(call.footprint().writes());
      } catch (BadMessage unreadable) {
        return invalid("a program cannot be read: " + unreadable.getMessage());
      }
    }
    if (steps > STEPS_MAX) {
      return invalid(
          "the batch of programs may take more than %d steps: split it".formatted(STEPS_MAX));
    }
    return isWhole(part, new Footprint(reads, writes))
        ? Optional.empty()
        : invalid("the part does not match the keys of its programs");
  }

  private Optional<AbortReason> checkProgram(
      BatchedProgram program, ProgramCall call, int batchSize) {
    if (program.code().size() > Limits.PROGRAM_BYTES_MAX) {
      return invalid(
          "the program has more than %d bytes: split it".formatted(Limits.PROGRAM_BYTES_MAX));
    }
    // Batched programs must use this language version, because only it enforces a limit on the
    // total size of a batch's writes.
    if (batchSize > 1 && call.program().version() != Program.VERSION_IN_BATCHES) {
      return invalid("a program of this version cannot run in a batch");
    }
    return program.participants().equals(owners(call.footprint()))
        ? Optional.empty()
        : invalid("a program's participants do not match its keys");
  }

  private boolean isWhole(TxnPart part, Footprint all) {
    return part.isolation() == Isolation.STRICT_SERIALIZABLE
        && all.keys().size() <= Limits.PROGRAM_KEYS_MAX
        && part.participants().equals(owners(all))
        && part.reads()
            .equals(
                all.reads().stream()
                    .filter(owned::contains)
                    .map(key -> new Observed(KeyRange.point(key), Observed.AT_VOTE))
                    .toList())
        && part.writes()
            .equals(
                all.writes().stream()
                    .filter(owned::contains)
                    .<Write>map(Write.Computed::new)
                    .toList());
  }

  private List<ShardId> owners(Footprint footprint) {
    return footprint.keys().stream().map(this::owner).distinct().toList();
  }

  private ShardId owner(Key key) {
    int found = Collections.binarySearch(splits, key);
    return new ShardId(found >= 0 ? found + 2 : -found);
  }
}
