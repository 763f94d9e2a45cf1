/// Tests of the checks of the etcd workload.
package meridian.harness.etcd;
