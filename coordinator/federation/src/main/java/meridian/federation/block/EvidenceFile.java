package meridian.federation.block;

import java.util.Arrays;
import meridian.chain.Decoder;
import meridian.chain.Encoder;
import meridian.federation.membership.Formats;

/// The file form of [Evidence].
public final class EvidenceFile {
  private static final byte[] SIGNATURE = Formats.utf8("meridian-evidence-1");

  private EvidenceFile() {}

  public static byte[] encode(Evidence evidence) {
    return Encoder.encode(out -> evidence.write(out.raw(SIGNATURE)));
  }

  /// @throws meridian.chain.InvalidChain if the file is malformed
  public static Evidence decode(byte[] file) {
    return Decoder.decode(
        file,
        in -> {
          Formats.require(
              Arrays.equals(SIGNATURE, in.raw(SIGNATURE.length)), "this is not an evidence file");
          return Evidence.read(in);
        });
  }
}
