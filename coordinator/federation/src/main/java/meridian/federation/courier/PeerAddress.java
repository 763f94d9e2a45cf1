package meridian.federation.courier;

import meridian.ledger.format.Hash;
import meridian.model.NodeId;

/// A server of a peer federation. Its id is unique only within that federation.
public record PeerAddress(Hash federation, NodeId server) {}
