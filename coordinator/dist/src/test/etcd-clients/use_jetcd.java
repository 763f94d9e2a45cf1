import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;

/// Makes jetcd's KV, watch, lease, lock and election calls at the given URLs, and prints the
/// results.
void main(String[] urls) throws Exception {
  try (Client client = Client.builder().endpoints(urls).build()) {
    KV kv = client.getKVClient();
    long first = kv.put(bytes("j/a"), bytes("1")).get().getHeader().getRevision();
    long second = kv.put(bytes("j/a"), bytes("2")).get().getHeader().getRevision();
    KeyValue stored = kv.get(bytes("j/a")).get().getKvs().getFirst();
    IO.println("version " + stored.getVersion());
    IO.println(
        "revisions " + (stored.getCreateRevision() == first && stored.getModRevision() == second));
    var old = GetOption.builder().withRevision(first).build();
    IO.println("old " + kv.get(bytes("j/a"), old).get().getKvs().getFirst().getValue());
    for (long revision : List.of(first, second)) {
      var txn =
          kv.txn()
              .If(new Cmp(bytes("j/a"), Cmp.Op.EQUAL, CmpTarget.modRevision(revision)))
              .Then(Op.put(bytes("j/b"), bytes("3"), PutOption.DEFAULT));
      IO.println("txn " + txn.commit().get().isSucceeded());
    }

    var leases = client.getLeaseClient();
    long lease = leases.grant(60).get().getID();
    kv.put(bytes("j/c"), bytes("4"), PutOption.builder().withLeaseId(lease).build()).get();
    IO.println("renewed " + leases.keepAliveOnce(lease).get().getTTL());
    var withKeys = LeaseOption.builder().withAttachedKeys().build();
    IO.println("attached " + leases.timeToLive(lease, withKeys).get().getKeys());

    long rival = leases.grant(60).get().getID();
    var locks = client.getLockClient();
    locks.lock(bytes("lock"), lease).get();
    var waiting = locks.lock(bytes("lock"), rival);
    var contenders = GetOption.builder().isPrefix(true).withCountOnly(true).build();
    while (kv.get(bytes("lock/"), contenders).get().getCount() < 2) {
      Thread.onSpinWait(); // until the rival has joined the queue
    }
    IO.println("rival waits " + !waiting.isDone());
    leases.revoke(lease).get();
    locks.unlock(waiting.get().getKey()).get();

    var elections = client.getElectionClient();
    var leader = elections.campaign(bytes("election"), rival, bytes("rival")).get().getLeader();
    IO.println("leader " + elections.leader(bytes("election")).get().getKv().getValue());
    elections.resign(leader).get();

    var prefix = DeleteOption.builder().isPrefix(true).build();
    IO.println("deleted " + kv.delete(bytes("j/"), prefix).get().getDeleted());

    var events = new LinkedBlockingQueue<WatchEvent>();
    var since = WatchOption.builder().isPrefix(true).withRevision(second).withPrevKV(true).build();
    try (var _ =
        client.getWatchClient().watch(bytes("j/"), since, one -> events.addAll(one.getEvents()))) {
      for (int i = 0; i < 6; i++) {
        WatchEvent event = events.take();
        IO.println(
            "%s %s [%s] was [%s]"
                .formatted(
                    event.getEventType(),
                    event.getKeyValue().getKey(),
                    event.getKeyValue().getValue(),
                    event.getPrevKV().getValue()));
      }
    }
  }
  System.exit(0); // Also ends any remaining library threads.
}

ByteSequence bytes(String text) {
  return ByteSequence.from(text, StandardCharsets.UTF_8);
}
