/// Clusters of several organizations that tolerate Byzantine servers; see
/// `docs/internals/protocol/federation.md`. The entry class is `node.FederatedNode`. A
/// coordinator's request passes through `proxy` to its organization's `replica`, which signs it and
/// sends it to the leader. `agreement` orders the blocks, and every replica checks them with
/// `validate`. Old blocks move to `archive`, and `audit` verifies them offline. `process` runs a
/// node with its `config`, `server` and `http`; only these use clocks, threads, sockets or files.
package meridian.federation;
