/// etcd's Lease service. [LeaseService] answers the calls, and [KeepAliveStream] batches a stream's
/// renewals. Servers end the leases that expire: see [meridian.server.etcd].
package meridian.gateway.etcd.lease;
