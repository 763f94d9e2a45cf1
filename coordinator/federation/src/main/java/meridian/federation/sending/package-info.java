/// The rules of cluster-sending between federations, which every replica validates. A [Channel] is
/// a shard's state for one peer, and its [Outbox] orders the outgoing messages. [OutboxRules]
/// decides how transactions change the [Channels], [ArrivalRules] how a peer's submissions do, and
/// [Pairing] which servers carry an announcement. Pure: no clock, thread, socket or file.
package meridian.federation.sending;
