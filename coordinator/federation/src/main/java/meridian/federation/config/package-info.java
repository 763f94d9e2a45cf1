/// Reads a federation's keys in the cluster file and in a server's configuration. The entry class
/// is [FederationKeys].
package meridian.federation.config;
