/// Keeps the meaning that a cluster file had for the release that created the cluster.
package meridian.config.upgrade;
