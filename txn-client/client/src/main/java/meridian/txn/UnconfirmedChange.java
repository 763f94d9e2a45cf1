package meridian.txn;

/// A change of rights, procedures or metadata that may or may not have taken effect (rule C12).
public final class UnconfirmedChange extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UnconfirmedChange(String cause) {
    super("the outcome of the change is unknown: check it, or do it again (" + cause + ")");
  }
}
