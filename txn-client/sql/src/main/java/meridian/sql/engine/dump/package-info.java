/// Writes definitions and rows as the SQL statements that recreate them. [Dump] writes a database
/// or a table, and [SchemaPrinter] prints single definitions.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.dump;
