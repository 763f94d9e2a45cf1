package meridian.sql.catalog;

/// Thrown when a statement needs definitions that its [Catalog] may lack, because that holds only a
/// part of the stored ones. The session loads them, and starts the statement again.
public final class MissingDefinitions extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Extent extent;

  MissingDefinitions(Extent extent) {
    super("the session has not loaded all definitions");
    this.extent = extent;
  }

  public Extent extent() {
    return extent;
  }
}
