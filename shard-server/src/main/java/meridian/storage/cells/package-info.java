/// What the log and the tables share with their adapters: [Cells], an ordered map with atomic
/// updates, which holds the catalog and the stores that `meridian.storage.upgrade` converts; the
/// [RecordFormat]; and the [StorageCipher]. Pure: no clock, thread, socket or file.
package meridian.storage.cells;
