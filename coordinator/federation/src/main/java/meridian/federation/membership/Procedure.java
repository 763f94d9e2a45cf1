package meridian.federation.membership;

import java.util.List;
import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.model.Key;
import meridian.model.Value;

/// A procedure that the members have agreed on, and that each of them may call.
///
/// @param source its text in UTF-8
/// @param writable the prefixes of the keys that it may write, for any caller
public record Procedure(String name, Value source, List<Key> writable) {
  public Procedure {
    writable = List.copyOf(writable);
    Formats.require(
        writable.size() <= Member.PREFIXES_MAX,
        name + " has more than " + Member.PREFIXES_MAX + " prefixes");
  }

  public static Procedure read(Decoder in) {
    return new Procedure(
        Formats.readText(in), in.value(), in.list(Member.PREFIXES_MAX, Decoder::key));
  }

  public void write(Encoder out) {
    Formats.writeText(name, out);
    out.value(source).list(writable, (prefix, to) -> to.key(prefix));
  }
}
