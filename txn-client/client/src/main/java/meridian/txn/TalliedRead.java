package meridian.txn;

import meridian.model.KeyRange;

/// An interval that an attempt has read without keeping its rows. The commit validates it like any
/// other, but it answers no later read.
public record TalliedRead(ClientMessage.ShardRead read, Tally tally) {
  public KeyRange range() {
    return read.observed().range();
  }
}
