/// Recognizes the statements that the gateway runs itself: transaction control, settings, prepared
/// statements, cursors and COPY.
package meridian.pg.command;
