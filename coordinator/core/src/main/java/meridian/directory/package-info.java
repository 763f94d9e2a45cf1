/// What a cluster keeps of itself among the directory's keys: its nodes, and who replicates which
/// shard. [ClusterMap] says what that is, [Planner] how groups are to change, [Watched] how every
/// node hears of it.
@org.jspecify.annotations.NullMarked
package meridian.directory;
