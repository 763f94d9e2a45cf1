/// The expiry of etcd's leases. It runs in servers, because a gateway has only its callers' rights.
/// [LeaseTasks] advances the [LeaseClock], and its [LeaseReaper] ends the leases that are due, once
/// [LeaseProbes] has reached their shards. The clock runs only in the [GatewayPresence], and
/// [LeaseRepair] follows a recovery. Gateways change the same rows through [LeaseStore]. The
/// classes block, but take time from their callers, so the simulator runs them unchanged.
package meridian.server.etcd;
