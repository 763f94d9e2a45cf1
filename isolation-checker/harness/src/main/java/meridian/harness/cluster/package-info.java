/// Clusters for fault injection: in-process, in child processes, or remote.
@org.jspecify.annotations.NullMarked
package meridian.harness.cluster;
