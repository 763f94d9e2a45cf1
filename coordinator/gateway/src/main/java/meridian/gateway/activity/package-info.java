/// Records what a gateway's SQL sessions do, and shares it with the cluster.
///
/// Start with [GatewayActivity]. Each connection reports to its [SessionActivity], which reduces
/// statements to a [Fingerprint]. [ClusterLink] answers the servers' questions, and lets a session
/// see and cancel those of other gateways through an [ActivityView].
package meridian.gateway.activity;
