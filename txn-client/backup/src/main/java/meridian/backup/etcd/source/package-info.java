/// Reads an etcd cluster over gRPC, and never writes to it. [EtcdClient] is the entry point: it
/// logs in, sends each request as a [GrpcCall], and fails over between the [EtcdEndpoints].
/// [EtcdScan] pages through one revision, and [EtcdWatch] delivers the later ones.
package meridian.backup.etcd.source;
