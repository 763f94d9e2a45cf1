package meridian.storage.cells;

/// Changes the state's cells, and checks that each new cell lies in its right place (rule M3). A
/// cell beside a damaged name could lie out of order, and would keep searches from meeting the
/// damage. So every method throws [Renamed] at such a name, and the update begins again.
final class CheckedWriter extends CheckedReader implements Cells.Writer {
  /// A cell lies under a damaged name.
  static final class Renamed extends RuntimeException {
    private static final long serialVersionUID = 1;

    final byte[] trueName;

    Renamed(byte[] trueName) {
      this.trueName = trueName;
    }
  }

  private final Cells.Writer stored;

  CheckedWriter(Cells.Writer stored) {
    super(
        stored,
        trueName -> {
          throw new Renamed(trueName);
        });
    this.stored = stored;
  }

  /// Never overwrites: the cell that is there may only seem to have this name.
  @Override
  public void put(byte[] name, byte[] content) {
    while (!putIfAbsent(name, content)) {
      deleteHere();
    }
  }

  @Override
  public boolean putIfAbsent(byte[] name, byte[] content) {
    if (!stored.putIfAbsent(name, content)) {
      var _ = identify();
      return false;
    }
    written(name);
    var _ = previous() ? stored.next() : stored.first();
    written(name);
    var _ = next() ? stored.previous() : stored.last();
    written(name);
    return true;
  }

  @Override
  public void append(byte[] name, byte[] content) {
    put(name, content);
  }

  @Override
  public void delete(byte[] name) {
    if (find(name)) {
      deleteHere();
    }
  }

  @Override
  public void deleteHere() {
    stored.deleteHere();
  }
}
