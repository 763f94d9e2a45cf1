/// Restores a replica's state from peers that may be Byzantine. The entry type is [StateTransfer]:
/// [StateTransfer] replaces the whole state with a checkpoint, and [RangeRepair] replaces the
/// damaged parts. Both use [PieceFetcher] to query each peer's [StateServer]. A piece is accepted
/// once f + 1 peers report its hash, so faulty peers cannot supply false state (rule D3). Pure: no
/// clock, thread, socket or file.
package meridian.federation.transfer;
