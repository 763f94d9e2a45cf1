package meridian.storage.upgrade;

/// Thrown on damage that makes it impossible to know which cells the state has. A cell whose name
/// is unknown cannot be fetched from a peer, so [CheckedCells] marks the whole store as unusable.
final class CorruptCellIndex extends RuntimeException {
  private static final long serialVersionUID = 1;

  CorruptCellIndex(String fault) {
    super(fault);
  }
}
