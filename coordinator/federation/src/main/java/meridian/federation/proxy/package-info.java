/// Presents each federated shard to an organization's coordinators as a group of one replica.
/// [RequestProxy], the entry class, dispatches their messages. [VoteProxy] submits vote requests
/// and reports the chain's verdicts. [ReadProxy] reads the local state; for a strict read,
/// [ReadHeightQuorum] first confirms that no committed block is missing. [WatchProxy] serves
/// watches, and [ResultSweeper] deletes the results of old requests. Pure: no clock, thread, socket
/// or file.
package meridian.federation.proxy;
