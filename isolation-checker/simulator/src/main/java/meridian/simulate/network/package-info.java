/// Runs in which the network fails as it does between regions, and clients must keep committing.
///
/// [meridian.simulate.network.NetworkSimulation] applies one
/// [meridian.simulate.kernel.NetworkFault] to TCP-like connections, and bounds the clients' pauses.
package meridian.simulate.network;
