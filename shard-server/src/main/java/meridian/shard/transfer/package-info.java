/// Copies and repairs shard state between replicas. [SnapshotReceiver] is the entry class for a
/// replica that is too far behind the log: it fetches chunks from a peer's [SnapshotSender].
/// [StateRepairer] fetches the same chunks to replace damaged data. [LogReconciler] aligns the log
/// with the state at startup. Pure: no clock, thread, socket or file.
package meridian.shard.transfer;
