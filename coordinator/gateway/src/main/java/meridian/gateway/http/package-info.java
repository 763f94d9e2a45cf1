/// What the ports for HTTP and gRPC share: listening with TLS ([HttpPort]), and reading requests
/// within the limits on connections, memory and time. A refusal is an
/// [meridian.txn.InvalidRequest], which each API reports in its own form.
package meridian.gateway.http;
