package meridian.backup.format;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Optional;
import meridian.backup.format.Manifest.Base;
import meridian.backup.format.Manifest.Head;
import meridian.backup.format.Manifest.Part;
import meridian.backup.format.Manifest.Witness;
import meridian.base.Sha256;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// Encodes a [Manifest] as JSON lines: the head, one line per file, and then the seal.
final class ManifestJsonCodec {
  /// Formats 1 and 2 differ only in the codec.
  private static final int FORMAT_GZIP = 1;

  private static final int FORMAT_ZSTD = 2;

  /// A format that names its codec and its metadata file. Used only where the earlier formats do
  /// not suffice.
  private static final int FORMAT_EXTENDED = 3;

  /// The prefix for the name of a file whose rows have expiry deadlines; it makes a reader that
  /// does not know deadlines refuse the backup. The format number in the first line cannot do that,
  /// because it is written before any row is read.
  private static final String DEADLINES = "format-3:";

  private static final ObjectMapper JSON = new ObjectMapper();

  private ManifestJsonCodec() {}

  /// The text is not a valid manifest.
  static final class Malformed extends Exception {
    private static final long serialVersionUID = 1;

    Malformed(String what) {
      super(what);
    }
  }

  static byte[] line(Head head) {
    ObjectNode json = JSON.createObjectNode();
    boolean isExtended =
        head.metadata().filter(file -> !file.file().equals(MetadataFile.NAME)).isPresent();
    if (isExtended) {
      json.put("meridian-backup", FORMAT_EXTENDED).put("codec", head.codec().name());
    } else {
      json.put(
          "meridian-backup", head.codec() == CompressionCodec.zstd ? FORMAT_ZSTD : FORMAT_GZIP);
    }
    json.put("moment", String.valueOf(head.moment().packed()));
    json.put("time", Instant.ofEpochMilli(head.moment().millis()).toString());
    json.put("start", hex(head.keys().start()));
    head.keys().end().ifPresent(end -> json.put("end", hex(end)));
    head.base()
        .ifPresent(
            base -> json.putObject("since").put("folder", base.folder()).put("seal", base.seal()));
    head.metadata()
        .ifPresent(
            file ->
                json.putObject("metadata")
                    .put("file", file.file())
                    .put("bytes", file.bytes())
                    .put("sha256", file.sha256()));
    if (head.omitsUsers()) {
      json.put("omitsUsers", true);
    }
    return line(json);
  }

  static byte[] line(Part part) {
    ObjectNode json = JSON.createObjectNode();
    json.put("file", (part.hasDeadlines() ? DEADLINES : "") + part.file());
    json.put("rows", part.rows());
    json.put("bytes", part.bytes());
    json.put("first", hex(part.first()));
    json.put("last", hex(part.last()));
    json.put("longest", part.longest());
    json.put("sha256", part.sha256());
    part.witness()
        .ifPresent(
            witness ->
                json.putObject("witness")
                    .put("key", hex(witness.key()))
                    .put("committed", String.valueOf(witness.committed().packed())));
    return line(json);
  }

  /// Returns the final line, with the checksum that marks a backup as finished.
  ///
  /// @param before all lines before it
  static byte[] seal(byte[] before) {
    return line(JSON.createObjectNode().put("seal", Sha256.hex(before, before.length)));
  }

  private static byte[] line(ObjectNode json) {
    return (json + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /// Returns the length of the complete lines. The writer may have been killed in the middle of
  /// another.
  static int wholeLines(byte[] text) {
    int end = text.length;
    while (end > 0 && text[end - 1] != '\n') {
      end--;
    }
    return end;
  }

  static Manifest parse(byte[] text) throws Malformed {
    int end = wholeLines(text);
    var lines = new String(text, 0, end, StandardCharsets.UTF_8).lines().toList();
    if (lines.isEmpty()) {
      throw new Malformed("it has no first line");
    }
    Head head = head(json(lines.getFirst(), 1));
    var parts = new ArrayList<Part>();
    for (int i = 1; i < lines.size(); i++) {
      JsonNode json = json(lines.get(i), i + 1);
      if (!json.has("seal")) {
        parts.add(part(json));
        continue;
      }
      int before = end - lines.get(i).getBytes(StandardCharsets.UTF_8).length - 1;
      String seal = text(json, "seal");
      if (i != lines.size() - 1 || end != text.length || !seal.equals(Sha256.hex(text, before))) {
        throw new Malformed("its lines have been modified");
      }
      return new Manifest(head, parts, Optional.of(seal));
    }
    return new Manifest(head, parts, Optional.empty());
  }

  private static JsonNode json(String line, int number) throws Malformed {
    try {
      return JSON.readTree(line);
    } catch (JacksonException notJson) {
      throw new Malformed("line " + number + " is not JSON");
    }
  }

  private static Head head(JsonNode json) throws Malformed {
    long format = number(json, "meridian-backup");
    if (format > FORMAT_EXTENDED) {
      throw new Malformed(
          "it has format %d, and this release reads up to %d: use a newer one"
              .formatted(format, FORMAT_EXTENDED));
    }
    Optional<Key> end = json.has("end") ? Optional.of(key(json, "end")) : Optional.empty();
    JsonNode since = json.path("since");
    Optional<Base> base =
        since.isMissingNode()
            ? Optional.empty()
            : Optional.of(new Base(text(since, "folder"), text(since, "seal")));
    JsonNode file = json.path("metadata");
    Optional<Manifest.Checksum> metadata =
        file.isMissingNode()
            ? Optional.empty()
            : Optional.of(
                new Manifest.Checksum(
                    metadataName(file), number(file, "bytes"), text(file, "sha256")));
    return new Head(
        timestamp(json, "moment"),
        new KeyRange(key(json, "start"), end),
        base,
        metadata,
        format == FORMAT_ZSTD || json.path("codec").asString("").equals("zstd")
            ? CompressionCodec.zstd
            : CompressionCodec.gzip,
        json.has("omitsUsers"));
  }

  private static String metadataName(JsonNode json) throws Malformed {
    String name = json.path("file").asString(MetadataFile.NAME);
    if (!name.matches("\\d*metadata\\.jsonl")) {
      throw new Malformed("invalid backup file name '" + name + "'");
    }
    return name;
  }

  private static Part part(JsonNode json) throws Malformed {
    JsonNode witness = json.path("witness");
    boolean hasDeadlines = text(json, "file").startsWith(DEADLINES);
    String file = text(json, "file").substring(hasDeadlines ? DEADLINES.length() : 0);
    if (!file.matches("\\d+\\.(gz|zst)")) {
      throw new Malformed("invalid backup file name '" + file + "'");
    }
    return new Part(
        file,
        number(json, "rows"),
        number(json, "bytes"),
        key(json, "first"),
        key(json, "last"),
        (int) number(json, "longest"),
        text(json, "sha256"),
        witness.isMissingNode()
            ? Optional.empty()
            : Optional.of(new Witness(key(witness, "key"), timestamp(witness, "committed"))),
        hasDeadlines);
  }

  private static String text(JsonNode json, String name) throws Malformed {
    JsonNode field = json.path(name);
    if (!field.isString()) {
      throw new Malformed("a line has no text '" + name + "'");
    }
    return field.stringValue();
  }

  private static long number(JsonNode json, String name) throws Malformed {
    JsonNode field = json.path(name);
    if (!field.isIntegralNumber() || !field.canConvertToLong()) {
      throw new Malformed("a line has no number '" + name + "'");
    }
    return field.longValue();
  }

  private static Key key(JsonNode json, String name) throws Malformed {
    try {
      return Key.wrap(HexFormat.of().parseHex(text(json, name)));
    } catch (IllegalArgumentException notHex) {
      throw new Malformed("'" + name + "' is not hexadecimal");
    }
  }

  private static Timestamp timestamp(JsonNode json, String name) throws Malformed {
    try {
      return new Timestamp(Long.parseLong(text(json, name)));
    } catch (IllegalArgumentException notOne) {
      throw new Malformed("'" + name + "' is not a timestamp");
    }
  }

  private static String hex(Key key) {
    return HexFormat.of().formatHex(key.unsafeBytes());
  }
}
