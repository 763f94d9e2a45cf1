package meridian.sequence;

import meridian.model.TxnId;
import meridian.program.Footprint;

/// A program that is to be put in order.
///
/// @param codeBytes what it adds to a message
/// @param steps what it adds to the time that the batch takes on every replica, at most
public record Queued(TxnId txn, Footprint footprint, int codeBytes, int steps) {}
