package meridian.bench.load;

import java.util.SplittableRandom;

/// Generates one client's operations. The seed determines the sequence, except for the numbers of
/// inserted records, which all clients share. Not thread-safe.
public final class Ops {
  private static final int SCAN_ROWS = 100;
  private static final int HOT_KEYS = 10;
  private static final long AMOUNT_MAX = 5;

  private final Workload workload;
  private final Warehouses warehouses;
  private final Records records;
  private final Zipf zipf;
  private final SplittableRandom chance;

  /// @param zipf a distribution with one rank per initially loaded record
  /// @param seed this client's random seed
  public Ops(Plan plan, Records records, Zipf zipf, long seed) {
    this.workload = plan.workload();
    this.warehouses = plan.warehouses();
    this.records = records;
    this.zipf = zipf;
    this.chance = new SplittableRandom(seed);
  }

  /// Returns the next operation.
  public Op next() {
    return switch (workload) {
      case PUT -> put(any());
      case GET -> new Op.Get(any());
      case TRANSFER -> transfer(records.loaded());
      case HOT_KEY -> new Op.Modify(Records.key(0), records.value(tag()));
      case HOT -> transfer(Math.min(HOT_KEYS, records.loaded()));
      case TPCC -> warehouses.next(chance);
      case SCAN -> new Op.Scan(any(), SCAN_ROWS);
      case YCSB_A -> in100(50) ? new Op.Get(popular()) : put(popular());
      case YCSB_B -> in100(95) ? new Op.Get(popular()) : put(popular());
      case YCSB_C -> new Op.Get(popular());
      case YCSB_D -> in100(95) ? new Op.Get(latest()) : insert();
      case YCSB_E -> in100(95) ? new Op.Scan(popular(), rows()) : insert();
      case YCSB_F ->
          in100(50) ? new Op.Get(popular()) : new Op.Modify(popular(), records.value(tag()));
    };
  }

  private Op transfer(long accounts) {
    long from = chance.nextLong(accounts);
    long to = chance.nextLong(accounts - 1);
    if (to >= from) {
      to++; // Keeps the accounts distinct and all pairs equally likely.
    }
    return new Op.Transfer(Records.key(from), Records.key(to), chance.nextLong(1, AMOUNT_MAX + 1));
  }

  private Op put(String key) {
    return new Op.Put(key, records.value(tag()));
  }

  private Op insert() {
    return put(Records.key(records.insert()));
  }

  private String any() {
    return Records.key(chance.nextLong(records.loaded()));
  }

  private String popular() {
    return Records.key(zipf.next(chance));
  }

  /// Picks a key, favouring recent inserts. The newest insert may still be in flight.
  private String latest() {
    return Records.key(records.count() - 1 - zipf.next(chance));
  }

  private int rows() {
    return chance.nextInt(1, SCAN_ROWS + 1);
  }

  private boolean in100(int share) {
    return chance.nextInt(100) < share;
  }

  private long tag() {
    return chance.nextLong();
  }
}
