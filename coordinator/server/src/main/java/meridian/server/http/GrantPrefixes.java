package meridian.server.http;

import java.util.ArrayList;
import java.util.List;
import meridian.admin.UserRequest;
import meridian.model.Key;
import meridian.model.KeyText;
import meridian.model.Limits;
import meridian.rights.Grant;
import meridian.rights.Right;

/// Parses the key prefixes in requests about rights.
final class GrantPrefixes {
  private GrantPrefixes() {}

  static List<Grant> granted(UserRequest.Allow request) {
    List<Grant> grants = new ArrayList<>();
    request.read().forEach(text -> grants.add(grant(Right.READ, text)));
    request.write().forEach(text -> grants.add(grant(Right.WRITE, text)));
    request.adminOf().forEach(text -> grants.add(grant(Right.ADMIN, text)));
    return grants;
  }

  static List<Key> revoked(UserRequest.Forbid request) {
    return request.prefixes().stream().map(KeyText::parse).toList();
  }

  private static Grant grant(Right right, String text) {
    Key prefix = KeyText.parse(text);
    if (prefix.size() > Limits.KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the prefix has %d bytes, but the key limit is %d: use a shorter one"
              .formatted(prefix.size(), Limits.KEY_BYTES_MAX));
    }
    return new Grant(right, prefix);
  }
}
