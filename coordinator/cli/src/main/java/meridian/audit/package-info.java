/// Exports the ledger, verifies exports, and builds proofs.
@org.jspecify.annotations.NullMarked
package meridian.audit;
