/// Parses and formats network addresses. [HostPort] validates `host:port` text from options,
/// configuration files and URIs, without a name lookup. [NetworkErrors] turns the transport
/// library's exceptions into readable messages. [FreePorts] finds ports for local clusters.
///
/// **Internal**: not part of the public API.
package meridian.net;
