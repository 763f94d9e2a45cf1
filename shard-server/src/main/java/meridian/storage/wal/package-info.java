/// Stores a node's write-ahead log in preallocated, recycled segment files. [SegmentLog] is the
/// entry class. A commit encodes a [Batch], which [Appender] writes durably and applies to the
/// [SegmentIndex]. Each segment begins with a [Checkpoint], so [SegmentRecovery] replays only the
/// newest. [LogImport] writes a new log. [JournaledRecords] puts a segment log in front of a
/// federated server's records. All I/O goes through [LogFiles], and `docs/internals/log-format.md`
/// describes the format. Pure: no clock, thread, socket or file.
package meridian.storage.wal;
