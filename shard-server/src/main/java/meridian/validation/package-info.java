/// Locks, validation, vote timestamps and reads, shared by Multi-Paxos and federated shards. Pure.
package meridian.validation;
