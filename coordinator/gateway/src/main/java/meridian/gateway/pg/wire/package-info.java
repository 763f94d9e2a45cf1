/// PostgreSQL's wire protocol version 3. [StartupPacket] decodes a connection's first message,
/// [FrontendMessage] decodes the client's later messages, and [BackendMessage] encodes the
/// server's. [Format] converts values to and from text and binary. Nothing here uses a socket, a
/// thread or a clock.
package meridian.gateway.pg.wire;
