/// Carries certified announcements between federations. A server's [Courier] sends a [Shipment] if
/// the round pairs it with a server of the peer, and submits the valid ones that it receives. No
/// verdict depends on it. Pure: no clock, thread, socket or file.
package meridian.federation.courier;
