/// One replica of a federated shard: request queues, cluster-sending and storage around agreement
/// and the validator. Pure.
package meridian.federation.replica;
