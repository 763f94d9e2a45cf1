/// What a service of etcd's API knows of its callers. A service registers its handlers in
/// [Methods], gets a [Call] with each request, and fails with an [EtcdException]. Nothing here
/// depends on gRPC, JSON or sockets, so the simulator calls the same handlers as the port.
package meridian.gateway.etcd.call;
