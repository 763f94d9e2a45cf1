package meridian.client;

import meridian.model.Lifetime;
import meridian.txn.Entry;

/// An entry with its deadline or lease.
public record EntryWithLifetime(Entry entry, Lifetime lifetime) {}
