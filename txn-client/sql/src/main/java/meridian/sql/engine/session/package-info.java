/// A client's session: its transactions, settings, prepared statements and cursors.
///
/// ```
/// Session → Commands → Transactions → Autocommit, Block → StatementRunner → Running
/// ```
///
/// [Session] is the only entry. `Transactions` chooses the transaction of a statement,
/// `StatementRunner` repeats the statement until a run stands, and `Running` is the context that a
/// run gives its plan.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.session;
