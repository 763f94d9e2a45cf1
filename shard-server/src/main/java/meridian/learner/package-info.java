/// A read-only copy of a cluster that follows the ledger and trusts no single replica. Pure.
package meridian.learner;
