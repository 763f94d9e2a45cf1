package meridian.terminal;

import java.nio.charset.Charset;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses an option that names a character encoding.
public final class EncodingConverter implements ITypeConverter<Charset> {
  @Override
  public Charset convert(String name) {
    try {
      return Charset.forName(name);
    } catch (IllegalArgumentException unknown) {
      throw new TypeConversionException(
          "unknown encoding '%s': use a name such as windows-1252 or UTF-16LE".formatted(name));
    }
  }
}
