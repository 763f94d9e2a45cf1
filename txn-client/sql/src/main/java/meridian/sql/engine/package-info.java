/// Meridian's own SQL engine, which gives PostgreSQL 15's result or refuses with SQLSTATE 0A000. It
/// does not serve statements yet. Start at [PreparedQuery], or at `docs/internals/sql-engine.md`.
///
///     text → syntax → bind → plan → exec → catalog.Table
///
/// **Internal**: not part of the public API.
package meridian.sql.engine;
