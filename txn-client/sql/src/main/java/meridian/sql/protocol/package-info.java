/// The backend side of PostgreSQL's protocol (version 3), on a
/// [meridian.sql.engine.session.Session]. It knows no socket, thread or login, so the gateway and
/// the JDBC driver can both serve with it.
///
/// Start with [meridian.sql.protocol.Backend].
package meridian.sql.protocol;
