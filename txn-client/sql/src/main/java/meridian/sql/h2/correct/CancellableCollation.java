package meridian.sql.h2.correct;

import org.h2.engine.SessionLocal;
import org.h2.value.CompareMode;

/// H2's string collation, with a cancellation check in each comparison. H2 itself checks only
/// between rows. This covers the comparisons outside a plan's [LoopBreaker].
public final class CancellableCollation extends CompareMode {
  private final SessionLocal session;

  private boolean isEnabled = true;

  public CancellableCollation(SessionLocal session) {
    super("C", 0); // with the collation name OFF, LIKE would bypass this class
    this.session = session;
  }

  public void setEnabled(boolean on) {
    isEnabled = on;
  }

  private void check() {
    if (isEnabled) {
      session.checkCanceled();
    }
  }

  @Override
  public boolean equalsChars(String a, int ai, String b, int bi, boolean ignoreCase) {
    check();
    return super.equalsChars(a, ai, b, bi, ignoreCase);
  }

  @Override
  public int compareString(String a, String b, boolean ignoreCase) {
    check();
    return super.compareString(a, b, ignoreCase);
  }
}
