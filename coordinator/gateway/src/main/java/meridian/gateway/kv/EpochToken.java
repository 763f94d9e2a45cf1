package meridian.gateway.kv;

import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.ClusterEpoch;

/// The text form of a [ClusterEpoch].
final class EpochToken {
  private static final Pattern FORM =
      Pattern.compile("e([0-9]{1,9})-([0-9a-f]{1,16})(?:-([0-9a-f]{1,16}))?");

  private EpochToken() {}

  static String format(ClusterEpoch epoch) {
    return "e"
        + epoch.number()
        + "-"
        + Long.toHexString(epoch.cluster())
        + (epoch.id() == 0 ? "" : "-" + Long.toHexString(epoch.id()));
  }

  static ClusterEpoch parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw CallFailure.invalid("firstEpoch: expected the epoch of a response, not '" + text + "'");
    }
    return new ClusterEpoch(
        HexFormat.fromHexDigitsToLong(parts.group(2)),
        Integer.parseInt(parts.group(1)),
        HexFormat.fromHexDigitsToLong(Objects.requireNonNullElse(parts.group(3), "0")));
  }
}
