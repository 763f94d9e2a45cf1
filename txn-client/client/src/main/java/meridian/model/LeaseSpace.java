package meridian.model;

import java.nio.charset.StandardCharsets;

/// Internal: the keys that store leases (rule X6). Each is `\xfflease/` and a tuple that begins
/// with the owner.

public final class LeaseSpace {
  /// The prefix of all these keys. No text and no tuple begins with its first byte.
  public static final Key ROOT = Key.wrap("\377lease/".getBytes(StandardCharsets.ISO_8859_1));

  private LeaseSpace() {}
}
