package meridian.paxos;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import meridian.entry.Ballot;
import meridian.entry.EntryFormat;
import meridian.entry.LogEntry;

/// The encodings of nearby log entries, in a few objects.
final class PackedEntries implements Log.Held {
  private final long slotFirst;
  private final EntryFormat format;
  private final byte[] bytes;

  // By slot, from `slotFirst` on. The positions of entries that are not packed are unused.
  private final int[] starts;
  private final int[] ends;
  private final int[] sizes;
  private final Ballot[] origins;

  /// @param run at least one entry, in slot order
  PackedEntries(List<Log.Decoded> run, EntryFormat format) {
    this.slotFirst = run.getFirst().entry().slot();
    this.format = format;
    int slots = index(run.getLast().entry().slot()) + 1;
    this.starts = new int[slots];
    this.ends = new int[slots];
    this.sizes = new int[slots];
    this.origins = new Ballot[slots];
    List<byte[]> encodings = run.stream().map(decoded -> format.encode(decoded.entry())).toList();
    var out = ByteBuffer.allocate(encodings.stream().mapToInt(encoding -> encoding.length).sum());
    Ballot shared = run.getFirst().entry().origin();
    for (int i = 0; i < run.size(); i++) {
      Log.Decoded decoded = run.get(i);
      LogEntry entry = decoded.entry();
      int index = index(entry.slot());
      starts[index] = out.position();
      out.put(encodings.get(i));
      ends[index] = out.position();
      sizes[index] = Math.toIntExact(decoded.sizeBytes());
      shared = shared.equals(entry.origin()) ? shared : entry.origin();
      origins[index] = shared;
    }
    this.bytes = out.array();
  }

  @Override
  public LogEntry entry(long slot) {
    return format.entry(Arrays.copyOfRange(bytes, starts[index(slot)], ends[index(slot)]));
  }

  @Override
  public Ballot origin(long slot) {
    return origins[index(slot)];
  }

  @Override
  public long sizeBytes(long slot) {
    return sizes[index(slot)];
  }

  private int index(long slot) {
    return (int) (slot - slotFirst);
  }
}
