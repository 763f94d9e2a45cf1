package meridian.paxos;

import java.util.ArrayList;
import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.LogEntry;
import meridian.model.Invariant;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.storage.LogWrite;

/// The Paxos acceptor: the durable promise and log of one replica, which ensure that a chosen entry
/// never changes ("Paxos Made Simple", 2.2, applied to whole logs instead of single slots).
///
/// A textbook acceptor votes slot by slot, and a new leader fills holes with no-ops. Here that
/// would be unsafe: a hole could hide a decision that a later vote relied on. So acceptors vote for
/// prefixes (rule P1): one that accepts a slot holds all earlier slots, and its whole log belongs
/// to one ballot, `logBallot`.
///
/// A log moves to a higher ballot in one durable step, once the new leader's initial log has
/// arrived, including its barrier (rule P5). Until then the received entries are *staged*: they are
/// neither voted for nor shown to candidates, and the old log is unchanged.
public final class Acceptor {
  private final ShardId shard;

  /// The highest ballot promised. Never decreases; nothing below it is accepted. Durable.
  private Ballot promised;

  /// The ballot that `log` belongs to. Never above `promised`. Durable.
  private Ballot logBallot;

  /// The accepted entries, each from `logBallot` or an earlier ballot. Durable.
  private final Log log;

  /// Every slot up to this one is chosen. Never decreases. Volatile, since leaders repeat it.
  private long chosenThrough;

  /// The entries of another log that will replace the end of this one. They start after a slot up
  /// to which both logs agree. Volatile.
  private final List<LogEntry> staged = new ArrayList<>();

  /// The slot before the first staged entry, and the ballot whose leader sent the entries.
  private long stagedAfter;

  private Ballot stagedBallot = Ballot.ZERO;

  /// Restores an acceptor from its durable state.
  ///
  /// @param chosenThrough the last applied slot; the log must reach at least that far
  public Acceptor(ShardId shard, Ballot promised, Ballot logBallot, Log log, long chosenThrough) {
    Invariant.check(
        !logBallot.isAbove(promised), "%s: log of %s, promised %s", shard, logBallot, promised);
    this.shard = shard;
    this.promised = promised;
    this.logBallot = logBallot;
    this.log = log;
    Invariant.check(
        chosenThrough <= log.slotLast(),
        "%s: chosen %s, last %s",
        shard,
        chosenThrough,
        log.slotLast());
    this.chosenThrough = chosenThrough;
    this.stagedAfter = chosenThrough;
  }

  public Ballot promised() {
    return promised;
  }

  public Ballot logBallot() {
    return logBallot;
  }

  public Log log() {
    return log;
  }

  public long chosenThrough() {
    return chosenThrough;
  }

  /// Initializes an empty replica with the highest promise of the other members, so that it breaks
  /// no promise that it has forgotten (rule M4). This creates the shard's record on disk.
  void join(Ballot ballot, Effects out) {
    Invariant.check(promised.equals(Ballot.ZERO), "%s: joining, promised %s", shard, promised);
    promised = ballot;
    out.write(new LogWrite.Ballots(shard, promised, logBallot));
  }

  /// Promises to accept nothing below a ballot (phase 1b). Does nothing if an equal or higher
  /// ballot is already promised.
  void promise(Ballot ballot, Effects out) {
    if (ballot.isAbove(promised)) {
      promised = ballot;
      out.write(new LogWrite.Ballots(shard, promised, logBallot));
    }
  }

  /// Marks all slots up to `slotThrough` as chosen, but none beyond the end of the log.
  void choose(long slotThrough) {
    chosenThrough = Math.max(chosenThrough, Math.min(slotThrough, log.slotLast()));
  }

  /// Appends to a log that is already of this ballot. Entries that are there already must agree.
  ///
  /// @return the entries that were new
  List<LogEntry> append(Ballot ballot, List<LogEntry> entries, Effects out) {
    Invariant.check(
        ballot.equals(logBallot), "%s: append in %s to a log of %s", shard, ballot, logBallot);
    Invariant.check(
        !ballot.isBelow(promised), "%s: append in %s, promised %s", shard, ballot, promised);
    List<LogEntry> added = new ArrayList<>();
    for (LogEntry entry : entries) {
      if (entry.slot() > log.slotLast()) {
        log.append(entry);
        out.write(new LogWrite.Append(shard, entry));
        added.add(entry);
      } else if (log.holds(entry.slot())) {
        Invariant.check(
            log.matches(entry.slot(), entry.origin()),
            "%s: slot %s is %s, and was %s",
            shard,
            entry.slot(),
            entry,
            log.get(entry.slot()));
      }
    }
    return added;
  }

  /// Returns whether another log is known to agree with the held or staged entries up to a slot, so
  /// that its later entries can follow them.
  boolean joins(long slotPrev, Ballot originPrev) {
    return slotPrev <= chosenThrough
        || log.matches(slotPrev, originPrev)
        || isStaged(slotPrev, originPrev);
  }

  /// Returns the best estimate of the first slot that a new ballot's leader should send.
  long slotWanted(Ballot ballot) {
    return stagedBallot.equals(ballot) || stagedLast() > chosenThrough
        ? stagedLast() + 1
        : chosenThrough + 1;
  }

  /// Discards the staged entries, for example when they turn out not to be part of the log that is
  /// being received.
  void unstage() {
    staged.clear();
    stagedAfter = chosenThrough;
    stagedBallot = Ballot.ZERO;
  }

  /// Stages entries of another ballot's log until that log is complete. Entries that were staged
  /// from a former leader are kept as far as both leaders' logs agree. Comparing one slot suffices:
  /// if two logs' entries in a slot were created in the same ballot, the logs are equal up to it.
  void stage(Ballot ballot, long slotPrev, Ballot originPrev, List<LogEntry> entries) {
    Invariant.check(joins(slotPrev, originPrev), "%s: staging after slot %s", shard, slotPrev);
    boolean known = stagedBallot.equals(ballot) && slotPrev >= stagedAfter;
    if (known && slotPrev + entries.size() <= stagedLast()) {
      return;
    }
    if (isStaged(slotPrev, originPrev)) {
      staged.subList((int) (slotPrev - stagedAfter), staged.size()).clear();
    } else {
      staged.clear();
      stagedAfter = slotPrev;
    }
    stagedBallot = ballot;
    staged.addAll(entries);
  }

  /// Uses this replica's own log, unchanged, as a ballot's initial log.
  void stageOwn(Ballot ballot) {
    staged.clear();
    stagedAfter = log.slotLast();
    stagedBallot = ballot;
  }

  /// Returns the entries after a slot as they will be once the staged log is adopted: this log's
  /// entries as far as both agree, then the staged ones.
  List<LogEntry> staged(long slotAfter) {
    List<LogEntry> suffix = new ArrayList<>();
    for (long slot = Math.max(slotAfter + 1, log.slotFirst()); slot <= stagedAfter; slot++) {
      suffix.add(log.get(slot));
    }
    staged.stream().filter(entry -> entry.slot() > slotAfter).forEach(suffix::add);
    return suffix;
  }

  /// Returns the last staged slot or, if none is staged, the slot after which staging begins.
  long stagedLast() {
    return stagedAfter + staged.size();
  }

  /// Whether everything of a ballot's log up to a slot is staged or held.
  boolean isWhole(Ballot ballot, long slot) {
    return stagedBallot.equals(ballot) && stagedLast() >= slot;
  }

  /// Moves the staged entries up to a chosen slot into the log. The log keeps its ballot, as after
  /// a snapshot, since every later leader's log has these entries.
  void takeChosen(long slotThrough, Effects out) {
    long through = Math.min(slotThrough, stagedLast());
    if (through > stagedAfter) {
      List<LogEntry> chosen = staged.subList(0, (int) (through - stagedAfter));
      overwrite(chosen, out);
      chosen.clear();
      stagedAfter = through;
    }
    choose(through);
  }

  /// Moves to a higher ballot's log in one durable step (rule P5): the staged entries replace
  /// whatever this log has in their place, and more may be appended in the same step (a leader's
  /// own barrier).
  ///
  /// @return every entry that is held in this ballot and not yet known to be chosen
  List<LogEntry> adopt(Ballot ballot, List<LogEntry> more, Effects out) {
    Invariant.check(ballot.isAbove(logBallot), "%s: adopting %s over %s", shard, ballot, logBallot);
    Invariant.check(
        !ballot.isBelow(promised), "%s: adopting %s, promised %s", shard, ballot, promised);
    List<LogEntry> suffix = new ArrayList<>(staged);
    suffix.addAll(more);
    replaceFrom(suffix, out);
    promised = ballot;
    logBallot = ballot;
    out.write(new LogWrite.Ballots(shard, promised, logBallot));
    unstage();
    return log.from(
        Math.max(chosenThrough + 1, log.slotFirst()), Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  private void replaceFrom(List<LogEntry> suffix, Effects out) {
    // If a snapshot has advanced this replica, the log being adopted may end before the last slot
    // known to be chosen. Never truncate chosen entries.
    long end = Math.max(chosenThrough, stagedAfter + suffix.size());
    overwrite(suffix, out);
    if (log.slotLast() > end) {
      truncate(end + 1, out);
    }
  }

  /// Writes entries to the log, which is truncated at the first entry that differs.
  private void overwrite(List<LogEntry> suffix, Effects out) {
    boolean truncated = false;
    for (LogEntry entry : suffix) {
      if (!truncated && log.matches(entry.slot(), entry.origin())) {
        continue;
      }
      if (!truncated && entry.slot() < log.slotFirst()) {
        continue;
      }
      if (!truncated && entry.slot() <= log.slotLast()) {
        truncate(entry.slot(), out);
      }
      truncated = true;
      log.append(entry);
      out.write(new LogWrite.Append(shard, entry));
    }
  }

  private void truncate(long slotFrom, Effects out) {
    Invariant.check(
        slotFrom > chosenThrough,
        "%s: truncating at %s, chosen through %s",
        shard,
        slotFrom,
        chosenThrough);
    log.truncate(slotFrom);
    out.write(new LogWrite.Truncate(shard, slotFrom));
  }

  /// Adjusts the log after a snapshot has advanced the state to a chosen slot. A shorter log
  /// continues just after that slot and keeps its ballot. That is safe, because every later
  /// leader's log has those slots. A longer log that agrees with the snapshot is unchanged (rule
  /// P5).
  void restored(long slot, Ballot origin, Effects out) {
    if (log.holds(slot) && !log.matches(slot, origin)) {
      // The entry in that slot is not the chosen one, so no later entry of this log is chosen
      // either.
      truncate(Math.max(log.slotFirst(), chosenThrough + 1), out);
    }
    if (log.slotLast() < slot) {
      out.write(new LogWrite.Cut(shard, slot));
      log.cut(slot, origin);
    }
    chosenThrough = Math.max(chosenThrough, slot);
    unstage();
  }

  /// Raises the log's ballot to that of the last leader whose first entry (barrier) is applied.
  /// After a snapshot, the log may be a prefix of that leader's log but still carry an earlier
  /// ballot, and so rank too low in an election. Normally that is harmless, since every majority
  /// includes a log with a recent enough ballot. The survivors of a rebuild may not (rule N13).
  public void catchUpWith(Ballot barrier, Effects out) {
    if (barrier.isAbove(logBallot)) {
      logBallot = barrier;
      promised = Ballot.max(promised, barrier);
      out.write(new LogWrite.Ballots(shard, promised, logBallot));
    }
  }

  /// Drops the front of the log, whose effect the state holds durably.
  void cut(LogWrite.Cut cut, Effects out) {
    long slotThrough = cut.slotThrough();
    Invariant.check(
        slotThrough <= chosenThrough,
        "%s: cutting through %s, chosen %s",
        shard,
        slotThrough,
        chosenThrough);
    if (slotThrough >= log.slotFirst() && slotThrough <= log.slotLast()) {
      log.cut(slotThrough, log.originOf(slotThrough));
      out.write(cut);
    }
  }

  private boolean isStaged(long slot, Ballot origin) {
    return slot > stagedAfter
        && slot <= stagedLast()
        && staged.get((int) (slot - stagedAfter - 1)).origin().equals(origin);
  }
}
