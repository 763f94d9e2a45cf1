/// Queues transactions on contended keys at a shard's leader. [TurnQueues] is the entry class. A
/// read with a claim takes its keys one by one, and waits for each behind the older claims. It then
/// goes to the read handler. A commit, a release or an expired lease passes each key to its next
/// waiter. Nothing is logged. Pure: no clock, thread, socket or file.
package meridian.participant.turn;
