package meridian.wire;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.Key;
import meridian.model.RefusalDetail;

/// Recovers the details of a refusal by a server of release 0.5.0, which sends only a text. Its
/// clients match the same texts, so servers keep them for as long as they admit those clients.
final class PreviousReleaseRefusals {
  private static final Pattern DENIAL =
      Pattern.compile("user (\\S+) may not (read|write) \\[?0x((?:\\p{XDigit}{2})+)");
  private static final Pattern MEMBER_DENIAL =
      Pattern.compile("key 0x((?:\\p{XDigit}{2})+)[^:]*: (\\S+) may not write");

  private PreviousReleaseRefusals() {}

  static RefusalDetail detailOf(String message) {
    Matcher user = DENIAL.matcher(message);
    if (user.lookingAt()) {
      return new RefusalDetail.MissingRight(
          user.group(1), user.group(2).equals("write"), key(user.group(3)));
    }
    Matcher member = MEMBER_DENIAL.matcher(message);
    if (member.lookingAt()) {
      return new RefusalDetail.MissingMemberRight(member.group(2), key(member.group(1)));
    }
    if (isQuotaSpent(message)) {
      return RefusalDetail.Plain.QUOTA_SPENT;
    }
    if (message.startsWith("this cluster has no users")) {
      return RefusalDetail.Plain.NO_USERS;
    }
    return message.startsWith("a rebuild may have lost the results of earlier requests")
        ? RefusalDetail.Plain.LOST_RECEIPTS
        : RefusalDetail.Plain.NONE;
  }

  static boolean isQuotaSpent(String message) {
    return message.endsWith("wait until 00:00 UTC, or approve a higher `quota`");
  }

  private static Key key(String digits) {
    return Key.wrap(HexFormat.of().parseHex(digits));
  }
}
