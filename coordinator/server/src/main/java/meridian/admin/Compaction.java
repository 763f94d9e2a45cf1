package meridian.admin;

/// The progress of a node's compactions.
///
/// @param running the number of shards whose compaction has not ended
/// @param abandoned how many have ended for lack of disk space since the node started
/// @param fileBytes the size of all the node's tables
public record Compaction(long running, long abandoned, long fileBytes) {}
