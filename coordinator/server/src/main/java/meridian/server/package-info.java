/// Runs nodes as a process: joining a cluster, startup, logging and shutdown. A new server first
/// joins through [ClusterJoin]. [NodeRunner], the entry point, starts the nodes through
/// [ServerNodes] and any gateway through [GatewaySupervisor]. On a termination signal it transfers
/// leadership and stops them.
package meridian.server;
