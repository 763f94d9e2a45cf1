/// Adapts the parts of Vert.x that have no public API. No other package may use Vert.x's `internal`
/// and `impl` packages (`VertxInternalsTest`), so a new version of Vert.x can break only this one.
///
/// [Channels] and [EventLoops] reach the Netty objects behind connections and contexts.
/// [ResourceOwner] controls when clients are closed, and [H2cUpgrades] and [ForwardingRequest]
/// change how a server handles requests. [OpenSslKeys] parses private keys.
///
/// **Internal**: not part of the public API.
package meridian.vertx;
