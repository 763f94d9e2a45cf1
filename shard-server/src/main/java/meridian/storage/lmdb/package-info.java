/// Implements a node's stores on a real disk. [LmdbStores] is the entry class: it validates and
/// opens the log and the state in a [DataDirectory], which belongs to one node of one cluster and
/// to one process at a time. [LmdbCells] stores cells in LMDB. The directory holds:
///
/// - `FORMAT`: the format version and features
/// - `IDENTITY`: the owning cluster and node
/// - `LOCK`: locked while a process uses the directory
/// - `log/HEAD` and `log/*.seg`: the log; see `meridian.storage.wal`
/// - `state/tables` and `state/catalog`: the state, with one durable commit per flush
/// - `state/spare`: empty files, for a volume without free inodes
///
/// A log or a state that is still a single LMDB file, `data.mdb`, is converted when it is opened.
/// `meridian.storage.upgrade` does that through a [DiskSourceFolder]. The other classes here only
/// count such a file as data, so that a directory that holds one is never taken for empty.
package meridian.storage.lmdb;
