/// etcd's Watch service. [WatchService] checks requests and passes them to the [WatchHub], which
/// attaches each [Subscriber] to a [Feed] of its range. A [FeedReader] fills the feed from a native
/// watch. A [WatchStream] builds one call's responses, and orders its progress after its events.
///
/// Only the service and the readers block or read a clock, so tests drive the rest by hand.
package meridian.gateway.etcd.watch;
