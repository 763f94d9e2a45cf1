/// A node as a process: joining a cluster, startup, logging and shutdown.
@org.jspecify.annotations.NullMarked
package meridian.server;
