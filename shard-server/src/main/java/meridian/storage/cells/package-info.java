/// Stores a node's state as *cells*: the entries of [Cells], an ordered map of byte strings with
/// atomic updates. [CellStateStore] is the entry class, and turns each flush into one update. An
/// adapter implements the map, so the simulator runs the same layout, checksums and recovery as
/// real disks.
///
/// Cell names begin with their kind. Numbers are big-endian, so they sort as bytes.
///
/// - `01 shard`: the position of the garbage sweep
/// - `02 shard`: the shard metadata as of the last flush
/// - `03 shard transaction`: an outcome
/// - `03 shard transaction counts`: a block of outcomes that ends with this one
/// - `04 layer chunk 00 00 ~ts`: a version, newest first
/// - `04 layer chunk 00 01`: a link to the layer in which longer keys continue
/// - `05 shard slot number`: keys to collect when the horizon reaches the slot
/// - `06 shard` and `07 shard height`: the ledger archive
/// - `08 shard end slot`: a block of overwritten versions
/// - `09 shard`: the position of outcome collection
/// - `0a shard`: the list of [SortedRuns]
/// - `0b shard run version`: a block of a run that ends with this version
/// - `0c shard run number`: part of a run's Bloom filter
///
/// [CellChecksums] covers each cell's content and name, and [CheckedCells] verifies the names.
/// Pure: no clock, thread, socket or file.
package meridian.storage.cells;
