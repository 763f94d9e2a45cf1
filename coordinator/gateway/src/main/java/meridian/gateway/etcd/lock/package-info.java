/// etcd's Lock and Election services. [LockService] and [ElectionService] queue their callers in a
/// [KeyQueue], which has the keys of etcd's client library, so that both forms exclude each other.
package meridian.gateway.etcd.lock;
