package meridian.admin;

/// A change feed.
///
/// @param position the time up to which its reader has confirmed changes
/// @param expires when it stops retaining history, unless the reader confirms more
public record FeedInfo(
    String name, String keys, String position, long lagMillis, String expires, boolean expired) {}
