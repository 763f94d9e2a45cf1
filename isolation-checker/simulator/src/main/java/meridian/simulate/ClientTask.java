package meridian.simulate;

/// Something that a simulated client process does beside its transactions, on the same session.
interface ClientTask {
  /// Called after each input of the process.
  void step(boolean isWorking, long nowMicros);

  boolean isIdle();

  /// The process has died.
  default void abandon() {}
}
