package meridian.storage.cells;

/// Damage after which it is not known which cells the state has. No peer can be asked for a cell
/// whose name is unknown, so [CheckedCells] gives the whole store up.
final class NamesLost extends RuntimeException {
  private static final long serialVersionUID = 1;

  NamesLost(String fault) {
    super(fault);
  }
}
