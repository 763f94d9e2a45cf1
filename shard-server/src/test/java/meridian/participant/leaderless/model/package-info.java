/// An abstract model of one leaderless shard on a Multi-Paxos log. It shares no code with the
/// product, and is fast enough for millions of random walks. Change it before you change a rule.
///
/// `LeaderlessModelTest` runs each `ModelWalk`, which drives replicas, leaders and clients while
/// `ModelOracle` checks them. Replicas, transactions and keys are small numbers, and their sets are
/// bit masks.
package meridian.participant.leaderless.model;
