package meridian.validation;

import java.util.List;
import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.BatchedProgram;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.model.WriteBlock;
import meridian.state.ShardState;
import meridian.storage.Version;
import meridian.wire.BadMessage;
import meridian.wire.ProgramCodec;

/// Checks whether a part can be prepared at the end of a log: its reads are still current, and its
/// additions and programs can be executed (rules S1, L3, B2). It does not check for lock conflicts.
public final class Validation {
  public static final AbortReason HIDDEN =
      AbortReason.of(
          AbortReason.Kind.INVALID,
          "the prefix %s is reserved for large transactions: use another key"
              .formatted(HiddenKeys.ALL.start()));

  private Validation() {}

  /// The result of validating a part's reads.
  ///
  /// @param above the largest timestamp of any version read, which the part's own must exceed
  /// @param complaint why the part cannot be prepared, if it cannot
  public record Result(Timestamp above, Optional<AbortReason> complaint) {}

  /// Validates in one call, however long that takes. A candidate that recovers fast-path votes
  /// needs the exact answer before it can lead (rule B2). To keep that call short, replicas cast
  /// fast-path votes only on parts whose ranges can be validated in one bounded step (rule S12).
  ///
  /// @throws meridian.storage.CorruptRecord if a version that validation reads is damaged
  public static Result of(TxnPart part, LogTail tail) {
    RangeValidation ranges = new RangeValidation(part, WorkLimits.DEFAULT);
    Optional<Result> result = Optional.empty();
    while (result.isEmpty()) {
      result = step(part, ranges, tail);
    }
    return result.get();
  }

  /// Takes one step of bounded work.
  ///
  /// @return empty while some ranges remain to be scanned
  /// @throws meridian.storage.CorruptRecord if a version that validation reads is damaged
  public static Optional<Result> step(TxnPart part, RangeValidation ranges, LogTail tail) {
    if (part.staged().isPresent()) { // Its blocks were validated, and have been locked since.
      return Optional.of(new Result(Timestamp.ZERO, Optional.empty()));
    }
    if (part.isolation().isSnapshot()) {
      return Optional.of(new Result(Timestamp.ZERO, overwritten(part, tail)));
    }
    // Check the horizon at every step: a deletion that the scan has not reached may have been
    // collected meanwhile.
    for (Observed read : part.reads()) {
      if (RebuildCountCodec.inLog(read.slot()) < tail.horizonSlot()) {
        return Optional.of(
            new Result(Timestamp.ZERO, Optional.of(tooOld(read, tail.horizonSlot()))));
      }
    }
    ranges.step(tail);
    return ranges.isDone()
        ? Optional.of(withPoints(ranges.result(), part, tail))
        : Optional.empty();
  }

  /// Applies first-committer-wins for snapshot isolation (rule S4): returns an abort reason if a
  /// key that the part writes has changed since its snapshot. A snapshot before the horizon is
  /// refused, since a conflicting deletion may have been collected.
  private static Optional<AbortReason> overwritten(TxnPart part, LogTail tail) {
    if (part.snapshot().isBefore(tail.horizon())) {
      return Optional.of(
          AbortReason.of(
              AbortReason.Kind.TOO_OLD,
              "its snapshot is as of "
                  + part.snapshot()
                  + ", and the shard remembers from "
                  + tail.horizon()
                  + " on"));
    }
    for (Write write : part.writes()) {
      if (tail.latest(write.key()).filter(v -> v.ts().isAfter(part.snapshot())).isPresent()) {
        return Optional.of(
            AbortReason.at(
                AbortReason.Kind.WRITE_CONFLICT,
                write.key(),
                "it was written after the snapshot that the transaction read"));
      }
    }
    return Optional.empty();
  }

  private static Result withPoints(Result ofRanges, TxnPart part, LogTail tail) {
    Timestamp above = ofRanges.above();
    Optional<AbortReason> conflict = ofRanges.complaint();
    for (Observed read : part.reads()) {
      if (conflict.isEmpty() && read.range().isPoint()) {
        Key key = read.range().start();
        Optional<Version> version = tail.latest(key);
        if (version.isPresent()) {
          conflict = conflict(read, key, version.get());
          above = Timestamp.max(above, version.get().ts());
        }
        if (UnloggedReadCodec.isUnlogged(read)
            && version.filter(newest -> UnloggedReadCodec.hasSeen(read, newest)).isEmpty()) {
          conflict = Optional.of(readConflict(key));
        }
      }
    }
    return new Result(above, conflict);
  }

  private static AbortReason readConflict(Key key) {
    return AbortReason.at(
        AbortReason.Kind.READ_CONFLICT, key, "it was overwritten after it was read");
  }

  private static AbortReason tooOld(Observed read, long horizonSlot) {
    return AbortReason.at(
        AbortReason.Kind.TOO_OLD,
        read.range().start(),
        "it read as of slot "
            + RebuildCountCodec.inLog(read.slot())
            + ", and the shard remembers from slot "
            + horizonSlot
            + " on");
  }

  /// Returns a read conflict if a key's version is from a later slot than the read.
  public static Optional<AbortReason> conflict(Observed read, Key key, Version version) {
    if (version.slot() > RebuildCountCodec.inLog(read.slot())) {
      return Optional.of(readConflict(key));
    }
    return Optional.empty();
  }

  /// Returns an abort reason if one of the part's additions or programs cannot be executed.
  public static Optional<AbortReason> checkWrites(TxnPart part, LogTail tail) {
    List<Write> singles = Write.ofSingleKeys(part.writes());
    if (singles instanceof WriteBlock block
        ? block.firstIn(HiddenKeys.ALL).isPresent()
        : Loops.any(singles, write -> HiddenKeys.contains(write.key()))) {
      return Optional.of(HIDDEN);
    }
    for (BatchedProgram program : part.programs()) {
      try {
        var _ = ProgramCodec.decode(program.code());
      } catch (BadMessage unreadable) {
        return Optional.of(
            AbortReason.of(
                AbortReason.Kind.INVALID,
                "program " + program.txn() + " cannot be read: " + unreadable.getMessage()));
      }
    }
    for (Write write : Write.unlessBlock(part.writes())) {
      if (write instanceof Write.Computed && !part.hasPrograms()) {
        return Optional.of(
            AbortReason.at(AbortReason.Kind.INVALID, write.key(), "there is no program for it"));
      }
      if (write instanceof Write.Add add) {
        var before = tail.latest(add.key()).flatMap(Version::value);
        if (ShardState.sum(before, add.delta()).isEmpty()) {
          return Optional.of(notASum(add.key()));
        }
      }
    }
    return Optional.empty();
  }

  public static AbortReason notASum(Key key) {
    return AbortReason.at(
        AbortReason.Kind.INVALID,
        key,
        "the value is no decimal number, or the sum does not fit 64 bits");
  }
}
