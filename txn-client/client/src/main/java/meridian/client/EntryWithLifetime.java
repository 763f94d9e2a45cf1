package meridian.client;

import meridian.model.Lifetime;
import meridian.txn.Entry;

/// An entry with its deadline or lease.
///
/// @param mayLackLifetime whether it was read through a coordinator that drops lifetimes
public record EntryWithLifetime(Entry entry, Lifetime lifetime, boolean mayLackLifetime) {}
