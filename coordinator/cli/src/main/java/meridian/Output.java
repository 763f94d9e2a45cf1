package meridian;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;

/// Standard output that remembers why it could not be written. Java's own says nothing, and the
/// disk that was full would be taken for a command that had nothing to say.
final class Output extends OutputStream {
  /// The exit code of a command whose output is lost (`EX_IOERR` of sysexits).
  static final int LOST = 74;

  /// What systems say when the reader has gone, as `head` does when it has seen enough.
  private static final String READER_GONE = "broken pipe";

  private final OutputStream out;
  private volatile Optional<IOException> failure = Optional.empty();

  Output(OutputStream out) {
    this.out = out;
  }

  /// Takes the place of Java's.
  static Output standard() {
    Output output = new Output(new FileOutputStream(FileDescriptor.out));
    System.setOut(new PrintStream(output, true, System.out.charset()));
    return output;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException why) {
      failure = Optional.of(why);
      throw why;
    }
  }

  /// What a command ends with that would have ended with a code.
  int exitCode(int code) {
    return failure.isPresent() && code == 0 ? LOST : code;
  }

  /// What its user is to be told.
  Optional<String> complaint() {
    return failure
        .map(why -> String.valueOf(why.getMessage()))
        .filter(why -> !why.toLowerCase(Locale.ROOT).contains(READER_GONE))
        .map(why -> "the output could not be written: " + why);
  }
}
