/// Clusters for fault injection: in-process, in child processes, or remote.
///
/// Only `LocalCluster` is part of the public API.
@org.jspecify.annotations.NullMarked
package meridian.harness.cluster;
