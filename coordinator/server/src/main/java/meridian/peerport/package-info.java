/// The peer port of a federated server, which is the only port that other organizations can use. It
/// carries envelopes and nothing else (rule J6). Each server dials every other, and sends envelopes
/// only on the connections that it has dialled. Everything runs on the node's event loop.
package meridian.peerport;
