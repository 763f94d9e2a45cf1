package meridian.backup.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.backup.BackupException;
import meridian.backup.csv.CsvOptions;
import meridian.exit.ExitCode;

/// The text formats for export and import.
public enum TextFormat {
  /// One object per line: `{"key":"a","value":"1"}`.
  JSONL {
    @Override
    public RowPrinter printer(OutputStream to) throws IOException {
      return new JsonLines.Printer(to);
    }

    @Override
    public RowParser parser(InputStream from, CsvOptions options) throws IOException {
      return new JsonLines.Parser(from, options.encoding());
    }
  },

  /// RFC 4180, with a header line that names the columns `key`, `value` and `hex`.
  CSV {
    @Override
    public RowPrinter printer(OutputStream to) throws IOException {
      return new Csv.Printer(to, false, false);
    }

    @Override
    public RowParser parser(InputStream from, CsvOptions options) throws IOException {
      return new Csv.Parser(from, options);
    }
  };

  public abstract RowPrinter printer(OutputStream to) throws IOException;

  /// @param options JSON lines use only the encoding
  public abstract RowParser parser(InputStream from, CsvOptions options) throws IOException;

  /// Returns the requested format, or else the one for the file's extension, or else JSON lines.
  public static TextFormat of(Optional<String> asked, Optional<Path> file) {
    if (asked.isPresent()) {
      return named(asked.get())
          .orElseThrow(
              () ->
                  new BackupException(
                      ExitCode.USAGE,
                      "there is no format '%s': expected %s".formatted(asked.get(), names())));
    }
    return file.map(Path::toString)
        .flatMap(name -> named(name.substring(name.lastIndexOf('.') + 1)))
        .orElse(JSONL);
  }

  private static Optional<TextFormat> named(String name) {
    return Arrays.stream(values()).filter(format -> format.name().equalsIgnoreCase(name)).findAny();
  }

  private static String names() {
    return Arrays.stream(values())
        .map(format -> format.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(" or "));
  }
}
