/// A server for PostgreSQL's clients, with one thread and one JDBC connection for each.
///
/// [meridian.pg.PgServer] accepts connections, `Handshake` logs them in, `QueryProtocol` answers
/// their messages, and `PgSession` runs their commands.
package meridian.pg;
