/// Assembles a node from its configuration: data directory, shard replicas, coordinator and control
/// plane.
@org.jspecify.annotations.NullMarked
package meridian.host;
