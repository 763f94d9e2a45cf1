/// The format of the ledger and its verification; see `docs/reference/ledger-format.md`. Pure.
package meridian.chain;
