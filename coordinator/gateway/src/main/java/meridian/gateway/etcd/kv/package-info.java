/// etcd's KV service. [KeyValueService] checks a request ([RequestChecker]) and chooses how it
/// runs. An [Evaluation] is one attempt: it tests the [Comparisons], reads through [RangeReader],
/// and writes through [Writer]. All of them see the cluster as [Rows].
package meridian.gateway.etcd.kv;
