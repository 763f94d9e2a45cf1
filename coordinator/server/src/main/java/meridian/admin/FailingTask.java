package meridian.admin;

/// A background task whose runs have all failed for some time.
///
/// @param error of its last run
public record FailingTask(String task, long seconds, String error) {}
