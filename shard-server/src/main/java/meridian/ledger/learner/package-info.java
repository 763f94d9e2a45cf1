/// A read-only copy of a cluster that follows the ledger and trusts no single replica. [Learner] is
/// the entry point: it polls servers for certified heads, and downloads the missing blocks as
/// shares. [LearnerState] verifies and applies them to a [LearnerCopy], and [LearnerReads] serves
/// snapshot reads at timestamps that all shards have closed. Pure: no clock, thread, socket or
/// file.
package meridian.ledger.learner;
