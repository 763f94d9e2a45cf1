package meridian.harness.torture;

import meridian.harness.etcd.EtcdSession;
import meridian.harness.workload.ClientOutcome;

/// A client of the gateways' etcd API.
record EtcdClient(EtcdSession session) implements SelfCheckingClient {
  @Override
  public ClientOutcome<?> step() {
    return session.step();
  }

  @Override
  public void finish() {
    session.finish();
  }
}
