/// Reads statements by PostgreSQL's lexical rules, and translates statements, column names and
/// errors between PostgreSQL's clients and the SQL engine. It does no I/O.
package meridian.pg.dialect;
