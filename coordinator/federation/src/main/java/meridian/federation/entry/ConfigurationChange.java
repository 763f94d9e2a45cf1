package meridian.federation.entry;

import meridian.federation.membership.Committee;

/// A submission that may end a shard's configuration. Shard 0 takes approvals and key changes; the
/// other shards take the configurations that it has committed (rule D1).
public sealed interface ConfigurationChange extends Submission
    permits Approval, Rekey, ProvenConfiguration {
  /// Checks signatures and form under the configuration that it would end.
  boolean isAdmissible(Committee committee);
}
