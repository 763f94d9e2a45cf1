package meridian.gateway.etcd.watch;

import dev.meridian.etcd.Event;
import java.util.List;

/// All events of one revision within a range.
///
/// @param bytes their approximate size in memory
record Commit(long revision, List<Event> events, long bytes) {}
