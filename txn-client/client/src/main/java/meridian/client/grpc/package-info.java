/// Internal: opens gRPC connections for clients and servers. Each connection attempt is a [Dial],
/// which configures TLS, owns its gRPC client, and explains a failure. [Dialling] provides options
/// that make each attempt resolve the host name again.
package meridian.client.grpc;
