/// A server's part in the ledger: its archive of blocks, certificates, and changes of signers.
/// Pure.
package meridian.ledger;
