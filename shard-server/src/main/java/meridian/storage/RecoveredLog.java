package meridian.storage;

import java.util.List;
import java.util.Optional;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.LogEntry;
import meridian.entry.Tentative;

/// One shard's log, as recovered from the log store at startup.
///
/// @param cutThrough the last slot that was cut; the entries follow it without a gap
/// @param entries all entries, or those before the first damage
/// @param damaged whether an unknown number of later entries were accepted but are unreadable. Both
///   ballots remain valid. So that no chosen entry is lost (rule M2), the log backs no promise, is
///   sent to no candidate and serves no reads until a leader's log has been accepted to its end,
///   which [LogWrite.Repaired] records
/// @param tentatives the tentative votes, in transaction order
/// @param configuration the newest configuration that this replica knows; empty for the initial one
public record RecoveredLog(
    Ballot promised,
    Ballot logBallot,
    long cutThrough,
    List<LogEntry> entries,
    boolean damaged,
    List<Tentative> tentatives,
    Optional<Configuration> configuration) {
  /// The log of a shard that has never written.
  public static final RecoveredLog EMPTY = new RecoveredLog(Ballot.ZERO, Ballot.ZERO, 0, List.of());

  public RecoveredLog {
    entries = List.copyOf(entries);
    tentatives = List.copyOf(tentatives);
  }

  /// Creates the log of a group whose members have never changed.
  public RecoveredLog(
      Ballot promised,
      Ballot logBallot,
      long cutThrough,
      List<LogEntry> entries,
      boolean damaged,
      List<Tentative> tentatives) {
    this(promised, logBallot, cutThrough, entries, damaged, tentatives, Optional.empty());
  }

  /// Creates a log without tentative votes.
  public RecoveredLog(
      Ballot promised, Ballot logBallot, long cutThrough, List<LogEntry> entries, boolean damaged) {
    this(promised, logBallot, cutThrough, entries, damaged, List.of());
  }

  /// Creates an undamaged log without tentative votes.
  public RecoveredLog(Ballot promised, Ballot logBallot, long cutThrough, List<LogEntry> entries) {
    this(promised, logBallot, cutThrough, entries, false);
  }

  /// Returns the log of a removed replica, which keeps only its promise and configuration.
  public static RecoveredLog left(Ballot promised, Configuration without) {
    return new RecoveredLog(
        promised, Ballot.ZERO, 0, List.of(), false, List.of(), Optional.of(without));
  }

  /// Returns a copy with a newer configuration.
  public RecoveredLog withConfiguration(Configuration newest) {
    return new RecoveredLog(
        promised, logBallot, cutThrough, entries, damaged, tentatives, Optional.of(newest));
  }

  /// Whether a configuration is at least as new as the last one that this replica knows.
  public boolean acceptsConfiguration(Configuration asked) {
    return configuration.filter(known -> known.number() > asked.number()).isEmpty();
  }

  /// Whether the promise belongs to a later configuration than the stored one. Only a previous
  /// member that never had a log stores such a promise (rule N6).
  public boolean isPromiseAhead() {
    return promised.configuration() > configuration.map(Configuration::number).orElse(0);
  }

  /// Whether this replica has accepted a log, rather than only made promises.
  public boolean hasLog() {
    return logBallot.isAbove(Ballot.ZERO) || !entries.isEmpty() || cutThrough > 0;
  }

  /// The last slot held.
  public long slotLast() {
    return cutThrough + entries.size();
  }
}
