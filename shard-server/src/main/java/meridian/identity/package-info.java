/// Which cluster and which disk a node belongs to, which peers it admits, and which features it
/// uses. Pure. [Gatekeeper] is the entry point.
package meridian.identity;
