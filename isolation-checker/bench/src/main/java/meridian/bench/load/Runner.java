package meridian.bench.load;

/// Executes a benchmark's operations, for any number of threads.
public interface Runner {
  /// Runs an operation to its end, retrying after conflicts.
  Store.Done run(Op op);
}
