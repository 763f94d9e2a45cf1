package meridian.peers.etcd;

import java.io.IOException;
import meridian.bench.load.Answering;

/// Drives etcd, as the lines on standard input say; see [Answering].
public final class Clients {
  private Clients() {}

  public static void main(String[] args) throws IOException {
    Answering.run(EtcdStore::new);
    System.exit(0); // whatever threads the libraries have left
  }
}
