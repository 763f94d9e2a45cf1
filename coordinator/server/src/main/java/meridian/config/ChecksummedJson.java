package meridian.config;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.StorageCipher;
import meridian.storage.lmdb.DataDirectory;

/// The format of a data directory's JSON files: an object whose first member is the CRC-32C of the
/// remaining text. A file without that member is accepted unchecked.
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
    return read(data, name, () -> StorageCipher.NONE);
  }

  /// Reads a file that [#write] has written.
  ///
  /// @param cipher asked only if the file exists
  public static Optional<JsonObject> read(Path data, String name, Supplier<StorageCipher> cipher) {
    return DataDirectory.readFile(data, name)
        .map(
            text ->
                decrypt(text, cipher.get())
                    .flatMap(ChecksummedJson::parse)
                    .orElseThrow(
                        () ->
                            new StoreUnusable(
                                data.resolve(name)
                                    + " is damaged. Check its disk, and replace the server.")));
  }

  /// Writes an object with its checksum. Encrypted text is stored in Base64.
  public static void write(Path data, String name, String object, StorageCipher cipher) {
    String text = withChecksum(object);
    DataDirectory.writeFile(
        data,
        name,
        cipher.equals(StorageCipher.NONE)
            ? text
            : Base64.getEncoder()
                .encodeToString(cipher.encrypt(text.getBytes(StandardCharsets.UTF_8))));
  }

  private static Optional<String> decrypt(String text, StorageCipher cipher) {
    try {
      return Optional.of(
          cipher.equals(StorageCipher.NONE)
              ? text
              : new String(
                  cipher.decrypt(Base64.getDecoder().decode(text)), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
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
