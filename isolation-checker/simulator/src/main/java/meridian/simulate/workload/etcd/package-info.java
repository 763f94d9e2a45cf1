/// The workload of etcd's API. `EtcdWorkload` makes each client process a `SimEtcdGateway`, which
/// runs the production services for its `KeyValueCaller`s and its `WatchCaller`.
package meridian.simulate.workload.etcd;
