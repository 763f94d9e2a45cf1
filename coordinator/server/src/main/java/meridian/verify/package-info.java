/// Compares the contents of a shard's replicas while clients work.
package meridian.verify;
