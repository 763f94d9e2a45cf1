package meridian.client;

import meridian.txn.Overflow;

/// Internal: gives the SQL layer blocking access to [Overflow], which documents the operations.
public final class Growth {
  private final BlockingSession driver;
  private final Overflow overflow;

  Growth(BlockingSession driver, Overflow overflow) {
    this.driver = driver;
    this.overflow = overflow;
  }

  public void pause(boolean pauses) {
    driver.runEvenIfClosed(_ -> overflow.pause(pauses));
  }

  public boolean isPossible() {
    return driver.query(_ -> overflow.isPossible());
  }

  public boolean isHalfFull() {
    return driver.query(_ -> overflow.isHalfFull());
  }

  public boolean isStaged() {
    return driver.query(_ -> overflow.isStaged());
  }

  public Runnable abandonment() {
    Runnable discard = driver.query(_ -> overflow.abandonment());
    return () -> driver.runInSession(_ -> discard.run());
  }

  public void empty() {
    driver.<Boolean>await(overflow::empty);
  }

  public void outlastTimeout() {
    driver.runInSession(_ -> overflow.outlastTimeout());
  }

  public void stage() {
    driver.<Boolean>await(overflow::stage);
  }

  void validateStaged() {
    driver.<Boolean>await(overflow::validateStaged);
  }
}
