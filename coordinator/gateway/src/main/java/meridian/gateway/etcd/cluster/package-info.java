/// What etcd's clients learn about the cluster ([ClusterService]), and the periodic work behind it:
/// the list of gateways ([Members]) and their [SpaceAlarm]s.
package meridian.gateway.etcd.cluster;
