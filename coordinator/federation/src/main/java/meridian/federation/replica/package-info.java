/// One replica of a federated shard: the queues, cross-shard messages and storage around agreement
/// and the validator. The entry class is [FederatedReplica]. [RequestSubmitter] signs requests and
/// sends them to the leader, where they wait in the [SubmissionPool] until [BlockFiller] adds them
/// to a block. After the block is applied, [ReceiptRelay] sends its receipts to other shards, and
/// [StateFlusher] stores the state. [SigningRounds] signs for all replicas of a server. Pure: no
/// clock, thread, socket or file.
package meridian.federation.replica;
