/// A server for PostgreSQL clients, with one thread for each. [PgServer] accepts connections,
/// [Handshake] logs them in, and [PgConnection] serves each with a [meridian.sql.protocol.Backend].
package meridian.gateway.pg;
