/// The request proxy, through which an organization's coordinators see each federated shard as a
/// group of one replica. Pure.
package meridian.federation.proxy;
