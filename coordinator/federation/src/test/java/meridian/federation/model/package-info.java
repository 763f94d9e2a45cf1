/// An abstract model of a federation. It shares no code with the product, and a random walk takes
/// milliseconds. Change it before you change a rule.
///
/// `FederationModelTest` runs each `ModelWalk`, which drives replicas, clients and an adversary
/// while `ModelOracle` checks them. Members, shards, keys and ids are small numbers, and their sets
/// are bit masks. A signature is a bit, of which a faulty replica sets only its own. A hash is an
/// object's identity, and suffices to fetch the object. Writes are durable at once.
///
/// It omits encodings, state transfer, lost disks, shard 0, ranges, batches, floods and archives.
package meridian.federation.model;
