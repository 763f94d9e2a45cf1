/// Imports the keys of etcd. [EtcdImport] is the entry point: it copies one revision, lets a
/// [RevisionFollower] apply the later ones, checks the result with a [Comparison], and finally
/// turns leases into deadlines with [LeaseConverter]. Keys for the etcd API keep their leases
/// instead, through [LeaseCopier]. [ImportScope] knows how each kind is stored. Every write passes
/// through [ImportTarget], which stores the [ImportState] in the same transaction.
///
/// [EtcdctlJson] reads the output of `etcdctl` for an ordinary import.
package meridian.backup.etcd;
