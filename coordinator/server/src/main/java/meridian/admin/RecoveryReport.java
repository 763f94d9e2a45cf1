package meridian.admin;

import java.util.List;
import java.util.Optional;
import meridian.directory.RecoveryFinding;

/// The plan of a recovery, or the result of one step.
///
/// @param due whether a step remains
/// @param absent the servers that a recovery would fence
/// @param completeThroughMillis the shards to rebuild have all commits up to this time; 0 if keys
///   of any age are lost, and empty if no keys are affected
/// @param newestMillis the time that the most advanced data shard has reached
/// @param progress what the step has done
/// @param address the answering server's client address
/// @param fenced in a plan, the servers that an interrupted recovery has already fenced
public record RecoveryReport(
    boolean due,
    List<String> absent,
    Optional<Long> completeThroughMillis,
    long newestMillis,
    Optional<String> progress,
    String address,
    List<RecoveryFinding> findings,
    Optional<List<Fenced>> fenced) {
  /// A fenced server, and its client address.
  public record Fenced(String node, String address) {}

  public RecoveryReport(
      boolean due,
      List<String> absent,
      Optional<Long> completeThroughMillis,
      long newestMillis,
      Optional<String> progress,
      String address,
      List<RecoveryFinding> findings) {
    this(
        due,
        absent,
        completeThroughMillis,
        newestMillis,
        progress,
        address,
        findings,
        Optional.empty());
  }

  /// Explains why servers that answer are not given up.
  public static String refusalToFence(List<String> running) {
    return "nothing was changed: these servers are cut off, but run with their data, and may be serving clients: %s. Repair the network; see `meridian admin status`. To give up their data instead, stop them first"
        .formatted(String.join(", ", running));
  }
}
