/// Assembles a federated server from its node, its data directory and its ports.
package meridian.federated;
