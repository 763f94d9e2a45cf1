/// Implements a node's stores on a real disk. [LmdbStores] is the entry class: it validates and
/// opens the log and the state in a [DataDirectory], which belongs to one node of one cluster and
/// to one process at a time. [LmdbCells] stores cells in LMDB. The directory holds:
///
/// - `FORMAT`: the format version and features
/// - `IDENTITY`: the owning cluster and node
/// - `LOCK`: locked while a process uses the directory
/// - `log/HEAD` and `log/*.seg`: the log; see `meridian.storage.wal`
/// - `log/data.mdb`: the log until the cluster enables segments
/// - `state/tables` and `state/catalog`: the state, with one durable commit per flush
package meridian.storage.lmdb;
