/// The fast path, after Byzantine Generalized Paxos: early votes on transactions that commute, and
/// notes, which commute with everything. Pure.
package meridian.federation.fast;
