/// Clusters that tolerate Byzantine servers; see `docs/internals/federation.md`. Pure.
package meridian.federation;
