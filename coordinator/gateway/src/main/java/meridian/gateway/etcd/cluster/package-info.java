/// What etcd's clients learn about the cluster ([ClusterService]), and the periodic work behind it:
/// the list of gateways ([Members]) and the retention of history ([History]).
package meridian.gateway.etcd.cluster;
