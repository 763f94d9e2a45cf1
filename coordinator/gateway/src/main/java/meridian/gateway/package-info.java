/// A gateway serves common protocols, and is an ordinary client of the cluster with no rights of
/// its own.
package meridian.gateway;
