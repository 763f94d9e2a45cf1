/// Turns the statistics of nodes into a history, and into a diagnosis of the cluster.
package meridian.monitor;
