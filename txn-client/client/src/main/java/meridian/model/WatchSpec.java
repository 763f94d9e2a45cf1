package meridian.model;

/// Internal: the range and options of a watch.
///
/// @param isPrompt whether shard leaders advance their closed timestamps on demand for this watch.
///   A change is delivered only once the closed timestamp has reached it, so it would otherwise
///   wait for the next periodic advance (rule W8)
public record WatchSpec(KeyRange range, boolean hasOldValues, boolean isPrompt) {}
