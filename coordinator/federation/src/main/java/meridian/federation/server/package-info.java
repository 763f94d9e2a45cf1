/// Assembles a federated server from its node, its data directory and its ports. [FederatedServer]
/// opens the [FederatedDataDirectory], starts the node, listens on the client and peer ports, and
/// updates its peers when the configuration changes. Other threads reach the node through
/// [FederatedNodeHandle], and read its status as a [FederatedView].
package meridian.federation.server;
