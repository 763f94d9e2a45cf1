package meridian.storage.tables;

import java.util.List;
import meridian.storage.StateExtent;

/// A kind of rows that a shard stores. Outside [#VERSIONS], a row's timestamp is the generation of
/// the catalog at its flush, and its slot is zero: only the newest row of a key is retained.

enum Space {
  VERSIONS,

  /// Transaction outcomes, by id.
  OUTCOMES,

  /// The keys of recent flushes, by slot and page, for lagging watches (rule W19).
  JOURNAL,

  /// Ledger blocks, by height.
  ARCHIVE;

  /// The spaces whose damage a peer repairs. Readers of the others treat damaged rows as absent.
  static final List<Space> REPAIRED = List.of(VERSIONS, OUTCOMES);

  static Space of(StateExtent extent) {
    return extent instanceof StateExtent.Versions ? VERSIONS : OUTCOMES;
  }
}
