/// The workload of `meridian torture` for the etcd API. [EtcdWorkload] is the entry point. Its
/// [EtcdSession]s call the gateways through an [EtcdPort], and record what they see in an
/// [EtcdHistory]. After the last of them has finished, [HistoryCheck] judges that history.
package meridian.harness.etcd;
