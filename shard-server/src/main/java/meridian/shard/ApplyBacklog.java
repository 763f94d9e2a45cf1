package meridian.shard;

import meridian.paxos.Acceptor;

/// Measures the chosen entries that a replica cannot apply, because the first of them needs a
/// damaged record (rule M3). No flush can free their memory, so the replica must limit them (rule
/// M7).
final class ApplyBacklog {
  private long bytes;
  private long slotCounted;

  /// Returns the total size of the chosen entries that have joined the backlog since it was last
  /// empty. Chosen entries never change, so each is measured once.
  long bytes(Acceptor acceptor, long slotApplied) {
    if (slotApplied >= slotCounted) {
      bytes = 0;
    }
    for (long slot = Math.max(slotCounted, slotApplied) + 1;
        slot <= acceptor.chosenThrough();
        slot++) {
      bytes += acceptor.log().sizeBytes(slot);
      slotCounted = slot;
    }
    return bytes;
  }
}
