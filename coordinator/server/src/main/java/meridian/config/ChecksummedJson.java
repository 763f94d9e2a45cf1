package meridian.config;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.DataDirectory;

/// The format of a data directory's JSON files: an object whose first member is the CRC-32C of the
/// remaining text. Release 0.3.0 ignores that member, and writes files without it.
public final class ChecksummedJson {
  private static final String MEMBER = "checksum";
  private static final String START = "{\"" + MEMBER + "\":";

  private ChecksummedJson() {}

  /// @param object the text of an object that has at least one member
  public static String withChecksum(String object) {
    String rest = object.substring(1);
    var crc = new CRC32C();
    crc.update(rest.getBytes(StandardCharsets.UTF_8));
    return START + crc.getValue() + "," + rest;
  }

  /// Returns a file's object without the checksum, if the file exists.
  ///
  /// @throws StoreUnusable if the file is damaged
  public static Optional<JsonObject> read(Path data, String name) {
    return DataDirectory.readFile(data, name)
        .map(
            text ->
                parse(text)
                    .orElseThrow(
                        () ->
                            new StoreUnusable(
                                data.resolve(name)
                                    + " is damaged. Check its disk, and replace the server.")));
  }

  private static Optional<JsonObject> parse(String text) {
    if (text.startsWith(START)
        && !text.equals(withChecksum("{" + text.substring(text.indexOf(',') + 1)))) {
      return Optional.empty();
    }
    try {
      var json = new JsonObject(text);
      json.remove(MEMBER);
      return Optional.of(json);
    } catch (DecodeException malformed) {
      return Optional.empty();
    }
  }
}
