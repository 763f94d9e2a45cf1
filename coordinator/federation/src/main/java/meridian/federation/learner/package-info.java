/// A read-only copy of a federation that trusts no single member. [FederatedLearner], the entry
/// class, polls servers for configurations and blocks. [LearnedChains] verifies them, and each
/// shard's [LearnedChain] writes its commits to the same kind of copy as a ledger's learner has.
/// Pure: no clock, thread, socket or file.
package meridian.federation.learner;
