package meridian.shell;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.history.Recorder;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The options of every command that opens a shell.
public final class ShellOptions {
  @Option(
      names = {"-e", "--execute"},
      paramLabel = "COMMANDS",
      description = "Runs these commands and exits; may be repeated.")
  private List<String> commands = List.of();

  @Option(
      names = {"-o", "--format"},
      paramLabel = "FORMAT",
      description =
          "How to print results: table, json, csv, spreadsheet for CSV without formulas, or raw for values only.",
      converter = FormatReader.class,
      defaultValue = "table")
  private Format format = Format.TABLE;

  @Option(names = "--keep-going", description = "In a script, continues after a failed command.")
  private boolean keepsGoing;

  @Option(
      names = "--record",
      paramLabel = "FILE",
      description = "Appends every transaction to this file, for `meridian check`.")
  private Optional<Path> record = Optional.empty();

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "The file that keeps the lines that you have typed, or none to keep none.",
      defaultValue = "${env:MERIDIAN_HISTORY:-${sys:user.home}/.meridian_history}")
  private String history = "none";

  @Option(
      names = "--color",
      paramLabel = "WHEN",
      description =
          "When to use colors: always, never or auto. With auto, they are used at a"
              + " terminal, unless NO_COLOR is set or TERM is dumb.",
      defaultValue = "auto")
  private Colour colour = Colour.auto;

  /// Parses a format name, ignoring case.
  static final class FormatReader implements ITypeConverter<Format> {
    @Override
    public Format convert(String text) {
      return Arrays.stream(Format.values())
          .filter(format -> format.name().equalsIgnoreCase(text))
          .findFirst()
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "there is no format '" + text + "'; expected one of " + Format.names()));
    }
  }

  /// When to use colours.
  enum Colour {
    always,
    never,
    auto
  }

  List<String> commands() {
    return commands;
  }

  /// Whether the output format is JSON.
  public boolean wantsJson() {
    return format == Format.JSON;
  }

  Format format() {
    return format;
  }

  boolean keepsGoing() {
    return keepsGoing;
  }

  Optional<Path> history() {
    return history.equals("none") ? Optional.empty() : Optional.of(Path.of(history));
  }

  AnsiStyle style(boolean isTerminal) {
    return new AnsiStyle(
        switch (colour) {
          case always -> true;
          case never -> false;
          case auto -> isTerminal && AnsiStyle.isWanted(System.getenv());
        });
  }

  /// Opens the recorder requested by `--record`, if any. The caller passes it in the database's
  /// options, and closes it.
  ///
  /// @throws java.io.UncheckedIOException if the file cannot be written
  public Optional<Recorder> recorder() {
    return record.map(Recorder::to);
  }
}
