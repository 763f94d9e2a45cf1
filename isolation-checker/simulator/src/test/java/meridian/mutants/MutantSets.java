package meridian.mutants;

import static java.util.Map.entry;

import java.util.Map;

/// The mutants that random seeds must catch without a written schedule.
///
/// Each has the seed that its hunt tries first. That only saves time: if a change has altered the
/// seed's run, the hunt tries other seeds, and prints the one to record here.
final class MutantSets {
  /// Mutants of different kinds of rules that a few seeds detect, cheap enough for every build.
  private static final Map<String, Integer> SAMPLE =
      Map.ofEntries(
          entry("writers of a key do not exclude each other", 6),
          entry("unknown is taken for aborted by the client", 1),
          entry("a reader does not see who is about to write", 1),
          entry("locks are released when somebody says how it ended", 1));

  /// Faults of release 0.1.0 that caused lost, partial or repeated writes, or stalls.
  private static final Map<String, Integer> RELEASED =
      Map.ofEntries(
          entry("a page passes any number of deleted keys", 1),
          entry("votes on two divisions among initial shards are added up", 78),
          entry("a program in a batch is refused under its own id", 30),
          entry("a change waits for a member that stays", 6),
          entry("the next leader sends new members no log", 278),
          entry("entries in flight keep a copy from being ready", 52),
          entry("a stalled split is never withdrawn", 60),
          entry("an old reader stops collection for ever", 121),
          entry("a transfer loses the horizon of its source", 5),
          entry("a snapshot deletes only keys that it lacks", 39),
          entry("a replica whose state is in pieces does not run for leader", 22),
          entry("an empty disk passes for an old one at its second start", 20),
          entry("servers of different clusters admit each other", 60),
          entry("a coordinator goes on after its cluster is lost", 60),
          entry("a starting node waits for the clocks of servers that are gone", 160),
          entry("a server is retired while an order names it", 320),
          entry("a late copy of a program stays in the sequencer", 107));

  /// Faults of programs, leases, watches and feeds that the seeds of release 0.3.0 missed.
  private static final Map<String, Integer> STREAMS =
      Map.ofEntries(
          entry("every program of a batch takes its timestamp as a version", 5),
          entry("the end of a lease deletes the keys of any lease", 5),
          entry("a change loses its lifetime", 5),
          entry("feeds are read at the time of the machine", 155));

  /// Faults of background work in release 0.3.0. Only seeds of the mixed workload hunt them.
  private static final Map<String, Integer> BACKGROUND =
      Map.ofEntries(
          entry("each deletion scans all dead keys", 1),
          entry("a swept tombstone waits for the horizon", 1),
          entry("a lock waits for the contended keys of its lease", 1),
          entry("one replica's horizon ends a watch", 1));

  /// Faults of SQL and of leaderless shards that the seeds of earlier releases missed.
  private static final Map<String, Integer> MODES =
      Map.ofEntries(
          entry("READ COMMITTED does not validate the ranges of constraint checks", 8),
          entry("a SQL snapshot comes from the client's clock", 8),
          entry("a SQL transaction returns unvalidated reads", 8),
          entry("a read returns the oldest unlogged commit", 1334),
          entry("a row lock leaves no mark", 148),
          entry("a statement trusts any answer of a leader", 308));

  static final Map<String, Map<String, Integer>> SETS =
      Map.of(
          "sample",
          SAMPLE,
          "released",
          RELEASED,
          "streams",
          STREAMS,
          "background",
          BACKGROUND,
          "modes",
          MODES);

  private MutantSets() {}

  static long firstSeed(String set, Mutant mutant) {
    return SETS.getOrDefault(set, Map.of()).getOrDefault(mutant.name(), 1);
  }
}
