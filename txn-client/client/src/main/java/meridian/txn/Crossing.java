package meridian.txn;

import meridian.model.Key;

/// A coordinator's report that a request has waited for another region.
///
/// @param trips the number of wide-area round trips, at least 1
/// @param key a key of the request that needed the other region; empty for a program
/// @param micros how long the coordinator took to answer
public record Crossing(int trips, Key key, long micros) {}
