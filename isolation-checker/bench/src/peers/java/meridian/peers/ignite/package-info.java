/// Apache Ignite as a peer.
package meridian.peers.ignite;
