package meridian.backup.format;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.Row;
import meridian.backup.csv.CsvOptions;
import meridian.backup.store.BackupLocation;
import meridian.backup.text.RowParser;
import meridian.backup.text.TextFormat;
import meridian.fuzz.Fuzzer;
import meridian.fuzz.Fuzzer.Target;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Feeds corrupted manifests, data files and import files to their readers.
class BackupFuzzTest {
  private static final String CSV = "key,value,hex\r\n\"a,\"\"b\",größer,\r\nff00,01,both\r\n";
  private static final String JSON =
      "{\"key\":\"a\\u00e4\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":7}\n";

  @TempDir private Path folder;

  @Test
  void damagedInputIsReadOrRefused() throws IOException {
    var targets = new ArrayList<>(List.of(text(TextFormat.CSV, CSV), text(TextFormat.JSONL, JSON)));
    for (CompressionCodec codec : CompressionCodec.values()) {
      targets.addAll(backup(codec));
    }
    Fuzzer.run(chance -> targets);
  }

  private List<Target> backup(CompressionCodec codec) throws IOException {
    var manifest = new ByteArrayOutputStream();
    KeyRange keys = KeyRange.prefix(Key.utf8("a"));
    manifest.write(
        ManifestJsonCodec.line(
            new Manifest.Head(
                Timestamp.ofMillis(5),
                keys,
                Optional.of(new Manifest.Base("../b", "00")),
                Optional.empty(),
                codec)));
    try (var part = new DataFileWriter(BackupLocation.of(folder), "1" + codec.extension(), 0)) {
      part.write(new Row(Key.utf8("a"), Optional.of(Value.utf8("value"))));
      part.write(new Row(Key.utf8("ab"), Optional.empty()));
      manifest.write(ManifestJsonCodec.line(part.finish(Optional.empty())));
    }
    manifest.write(ManifestJsonCodec.seal(manifest.toByteArray()));
    return List.of(
        new Target(
            "manifest of " + codec,
            Value.wrap(manifest.toByteArray()),
            ManifestJsonCodec::parse,
            ManifestJsonCodec.Malformed.class),
        new Target(
            "rows of " + codec,
            Value.wrap(Files.readAllBytes(file(codec))),
            bytes -> readRows(codec, bytes),
            BackupException.class));
  }

  private Path file(CompressionCodec codec) {
    return folder.resolve("1" + codec.extension());
  }

  private void readRows(CompressionCodec codec, byte[] bytes) throws IOException {
    Files.write(file(codec), bytes);
    try (var rows = new DataFileReader(BackupLocation.of(folder), "1" + codec.extension())) {
      while (rows.next().isPresent()) {}
    }
  }

  private static Target text(TextFormat format, String valid) {
    return new Target(
        format.name(),
        Value.utf8(valid),
        bytes -> {
          try (RowParser rows = format.parser(new ByteArrayInputStream(bytes), CsvOptions.NONE)) {
            while (rows.next().isPresent()) {}
          }
        },
        BackupException.class);
  }
}
