package meridian.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.MetadataRow;

/// The users, settings and procedures of a backup: a JSON object a row.
final class MetadataFile {
  static final String NAME = "metadata.jsonl";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HexFormat HEX = HexFormat.of();

  private MetadataFile() {}

  /// Writes the file to the disk. Only its owner may read it, since it has hashes of passwords.
  static Manifest.Checksum write(Path folder, List<MetadataRow> rows) throws IOException {
    Path path = folder.resolve(NAME);
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    MessageDigest digest = Sha256.start();
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      var out =
          new DigestOutputStream(new NamedOutput(path, Channels.newOutputStream(file)), digest);
      for (MetadataRow row : rows) {
        ObjectNode json =
            JSON.createObjectNode()
                .put("kind", row.kind())
                .put("name", row.name())
                .put("key", HEX.formatHex(row.key().unsafeBytes()))
                .put("value", HEX.formatHex(row.value().unsafeBytes()));
        out.write((json + "\n").getBytes(StandardCharsets.UTF_8));
      }
      file.force(true);
      return new Manifest.Checksum(file.size(), HEX.formatHex(digest.digest()));
    }
  }

  /// Reads a file whose checksum was verified.
  static List<MetadataRow> read(Path folder) throws IOException {
    Path path = folder.resolve(NAME);
    var rows = new ArrayList<MetadataRow>();
    try (BufferedReader lines = Files.newBufferedReader(path)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode json = JSON.readTree(line);
        rows.add(
            new MetadataRow(
                json.required("kind").asText(),
                json.required("name").asText(),
                Key.wrap(HEX.parseHex(json.required("key").asText())),
                Value.wrap(HEX.parseHex(json.required("value").asText()))));
      }
    } catch (JsonProcessingException | IllegalArgumentException malformed) {
      throw new BackupException(
          ExitCode.DATA,
          "line %d of %s is damaged: use another copy of this backup"
              .formatted(rows.size() + 1, path));
    }
    return rows;
  }
}
