package meridian.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import meridian.model.Key;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Converts tokens to and from text, so that they can be stored and used later.
///
/// An outcome token has the form `TXN@SHARD+SHARD@KEY@SUM`. The key is hexadecimal, the shard list
/// is empty if unknown, and `SUM` is a checksum of the preceding text. Without the checksum, a
/// damaged token could send the query to a shard that did not participate. Having no record of the
/// transaction, that shard would report it as aborted even if it had committed.
///
/// A session token has the form `sTIME`, where `TIME` is the packed timestamp in hexadecimal.
public final class Tokens {
  private static final int PARTS = 4;
  private static final String SESSION = "s";
  private static final int HEX = 16;

  private Tokens() {}

  /// Formats an outcome token as a string without whitespace.
  public static String format(Outcome.Token token) {
    String shards =
        token.participants().stream()
            .map(shard -> Integer.toString(shard.number()))
            .collect(Collectors.joining("+"));
    String key = HexFormat.of().formatHex(token.anchor().unsafeBytes());
    String said = token.txn() + "@" + shards + "@" + key;
    return said + "@" + sum(said);
  }

  private static String sum(String said) {
    var crc = new CRC32C();
    crc.update(said.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  /// Formats the token of a session that has read or committed up to this timestamp.
  public static String format(Timestamp seen) {
    return SESSION + Long.toHexString(seen.packed());
  }

  /// Parses a session token.
  ///
  /// @throws IllegalArgumentException if the text is not a session token
  public static Timestamp parseSession(String text) {
    try {
      if (text.startsWith(SESSION)) {
        return new Timestamp(Long.parseLong(text.substring(SESSION.length()), HEX));
      }
    } catch (NumberFormatException notANumber) {
      // Reported below.
    }
    throw new IllegalArgumentException("not a session token (expected sTIME): " + text);
  }

  /// Parses a string produced by [#format(Outcome.Token)].
  ///
  /// @throws IllegalArgumentException if the text is not a valid token
  public static Outcome.Token parse(String text) {
    String[] parts = text.split("@", -1);
    if (parts.length != PARTS) {
      throw new IllegalArgumentException("not a token (expected TXN@SHARDS@KEY@SUM): " + text);
    }
    if (!sum(text.substring(0, text.lastIndexOf('@'))).equals(parts[PARTS - 1])) {
      throw new IllegalArgumentException(
          "the token's checksum does not match, copy it again: " + text);
    }
    List<ShardId> shards =
        Arrays.stream(parts[1].split("\\+"))
            .filter(shard -> !shard.isEmpty())
            .map(shard -> new ShardId(Integer.parseInt(shard)))
            .toList();
    return new Outcome.Token(
        TxnId.parse(parts[0]), shards, Key.wrap(HexFormat.of().parseHex(parts[2])));
  }
}
