/// etcd as a peer.
package meridian.peers.etcd;
