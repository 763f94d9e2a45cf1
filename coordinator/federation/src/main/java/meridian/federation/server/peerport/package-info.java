/// The peer port of a federated server, the only port that other organizations can use. It carries
/// only envelopes (encoded replica messages), so peers cannot move clocks, enable features or send
/// client requests (rule J6). [PeerPort] dials every other server, and sends on those connections.
/// [InboundConnections] receives envelopes once [PeerAuthenticator] has verified the sender.
/// Everything runs on the node's event loop.
package meridian.federation.server.peerport;
