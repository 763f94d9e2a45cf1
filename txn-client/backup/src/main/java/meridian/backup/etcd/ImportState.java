package meridian.backup.etcd;

import meridian.backup.BackupException;
import meridian.exit.ExitCode;
import meridian.model.Value;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/// The progress of an import, which the cluster stores as JSON.
///
/// @param cluster the ID of the etcd cluster
/// @param owner a random ID of the only run that may write, or empty for none
/// @param commits counts the owner's commits, so that none takes effect twice
/// @param cutover whether a cutover is in progress, which followers must not interrupt
/// @param revision the revision that is being copied, or the last one that was applied
/// @param split the last revision that was too large for one transaction, or 0
record ImportState(
    String cluster,
    String owner,
    long commits,
    boolean cutover,
    Phase phase,
    long revision,
    long split) {
  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  enum Phase {
    COPYING,
    FOLLOWING,
    /// Leased keys are getting their deadlines, so some may have expired.
    CONVERTING_LEASES,
    FINISHED
  }

  static ImportState begin(String cluster, long revision) {
    return new ImportState(cluster, "", 0, false, Phase.COPYING, revision, 0);
  }

  ImportState withOwner(String run, long count) {
    return new ImportState(cluster, run, count, cutover, phase, revision, split);
  }

  ImportState withCutover(boolean isInProgress) {
    return new ImportState(cluster, owner, commits, isInProgress, phase, revision, split);
  }

  ImportState in(Phase next) {
    return new ImportState(cluster, owner, commits, cutover, next, revision, split);
  }

  ImportState at(long applied) {
    return new ImportState(cluster, owner, commits, cutover, phase, applied, split);
  }

  ImportState splitting(long large) {
    return new ImportState(
        cluster, owner, commits, cutover, phase, revision, Math.max(split, large));
  }

  boolean hasPartialRevision() {
    return split > revision;
  }

  Value encode() {
    return Value.utf8(JSON.valueToTree(this).toString());
  }

  static ImportState decode(Value stored) {
    try {
      return JSON.readValue(stored.unsafeBytes(), ImportState.class);
    } catch (JacksonException damaged) {
      throw new BackupException(
          ExitCode.DATA,
          "the stored progress of an import is damaged or from a later release: remove it with --forget");
    }
  }
}
