/// Merges the changes of shards into timestamp order, and answers the polls of watches (rules W4 to
/// W12). Pure.
package meridian.watch;
