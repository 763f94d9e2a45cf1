package meridian.model;

/// Internal: what a watch asks for.
///
/// @param isPrompt whether leaders close timestamps early for it (rule W8)
public record WatchSpec(KeyRange range, boolean hasOldValues, boolean isPrompt) {}
