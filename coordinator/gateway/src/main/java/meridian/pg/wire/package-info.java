/// PostgreSQL's wire protocol version 3: messages, values in text and binary, and the formats of
/// COPY. Nothing here uses a socket, a thread or a clock.
package meridian.pg.wire;
