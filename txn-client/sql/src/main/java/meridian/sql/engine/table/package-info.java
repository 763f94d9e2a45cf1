/// Stored tables over a key-value transaction.
///
/// A [KeyValueTable] knows the keys and bytes of one table, and holds no state of a transaction. A
/// statement reaches its transaction through a [Storage], which batches reads, checks that the
/// definitions are current, and hides the statement's own writes from it. A [RowWriter] changes
/// rows with their index entries, and [RowLocks] locks them.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.table;
