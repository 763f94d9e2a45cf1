/// Reads tables that were recorded outside a running database: in backups, change feeds and the
/// ledger. It accepts definitions of every format.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.recorded;
