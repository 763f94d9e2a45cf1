package meridian.backup.format;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import meridian.backup.BackupException;
import meridian.backup.store.BackupLocation;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.MetadataRow;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// Stores the users, settings and procedures of a backup, as one JSON object per row.
public final class MetadataFile {
  static final String NAME = "metadata.jsonl";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HexFormat HEX = HexFormat.of();

  private MetadataFile() {}

  /// Writes the file to the disk. Only its owner may read it, since it has hashes of passwords.
  public static Manifest.Checksum write(BackupLocation folder, List<MetadataRow> rows)
      throws IOException {
    try (var file = new ChecksummedFileWriter(folder, folder.storage().exclusiveName(NAME))) {
      encode(rows, file.stream());
      return file.finish();
    }
  }

  static void encode(List<MetadataRow> rows, OutputStream out) throws IOException {
    for (MetadataRow row : rows) {
      ObjectNode json =
          JSON.createObjectNode()
              .put("kind", row.kind())
              .put("name", row.name())
              .put("key", HEX.formatHex(row.key().unsafeBytes()))
              .put("value", HEX.formatHex(row.value().unsafeBytes()));
      out.write((json + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /// Reads a file whose checksum was verified.
  static List<MetadataRow> read(BackupLocation folder, String name) throws IOException {
    return decode(folder.read(name), folder + "/" + name);
  }

  /// @param path names the source in errors
  static List<MetadataRow> decode(InputStream in, String path) throws IOException {
    var rows = new ArrayList<MetadataRow>();
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode json = JSON.readTree(line);
        rows.add(
            new MetadataRow(
                json.required("kind").asString(),
                json.required("name").asString(),
                Key.wrap(HEX.parseHex(json.required("key").asString())),
                Value.wrap(HEX.parseHex(json.required("value").asString()))));
      }
    } catch (JacksonException | IllegalArgumentException malformed) {
      throw new BackupException(
          ExitCode.DATA,
          "line %d of %s is damaged: use another copy of this backup"
              .formatted(rows.size() + 1, path));
    }
    return rows;
  }
}
