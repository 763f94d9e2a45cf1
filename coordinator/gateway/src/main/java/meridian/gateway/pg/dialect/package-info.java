/// Translates between PostgreSQL clients and the SQL engine. [SqlTree] groups a statement's tokens
/// for the commands that the gateway recognizes or rewrites, and [SqlStates] maps errors. It does
/// no I/O.
package meridian.gateway.pg.dialect;
