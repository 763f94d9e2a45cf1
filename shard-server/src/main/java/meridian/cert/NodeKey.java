package meridian.cert;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PublicKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.jcajce.provider.digest.SHA256;

/// The key that a server generates before it joins, and keeps in its data directory. The server's
/// row in the directory shard stores this key's fingerprint. The server proves that a certificate
/// is its own by signing the certificate's public key with this key. Renewing a certificate
/// therefore changes no row, and is possible while the server, or the whole cluster, is down.
public final class NodeKey {
  private static final int KEY_BYTES = Ed25519PrivateKeyParameters.KEY_SIZE;
  private static final int PROOF_BYTES = KEY_BYTES + Ed25519PrivateKeyParameters.SIGNATURE_SIZE;

  private final Ed25519PrivateKeyParameters key;

  private NodeKey(Ed25519PrivateKeyParameters key) {
    this.key = key;
  }

  public static NodeKey generate() {
    return new NodeKey(new Ed25519PrivateKeyParameters(new SecureRandom()));
  }

  /// Parses the output of [#secret].
  public static NodeKey of(String secret) {
    return new NodeKey(new Ed25519PrivateKeyParameters(HexFormat.of().parseHex(secret)));
  }

  public String secret() {
    return HexFormat.of().formatHex(key.getEncoded());
  }

  /// Returns the fingerprint. It doubles as the disk id, which all releases store in the server's
  /// directory row.
  public long fingerprint() {
    return fingerprint(key.generatePublicKey());
  }

  private static long fingerprint(Ed25519PublicKeyParameters key) {
    return ByteBuffer.wrap(new SHA256.Digest().digest(key.getEncoded())).getLong() & ~1L;
  }

  /// Whether a disk id is a fingerprint. Servers that joined without a key have a random odd id,
  /// and those of the cluster file have 0.
  public static boolean isFingerprint(long disk) {
    return disk != 0 && disk % 2 == 0;
  }

  /// Returns a proof of ownership: the public node key, and its signature of a certificate's key.
  public String prove(X509Certificate own) {
    HexFormat hex = HexFormat.of();
    return hex.formatHex(key.generatePublicKey().getEncoded())
        + hex.formatHex(signer(key, own).generateSignature());
  }

  /// Whether the key with this fingerprint produced the proof for this certificate.
  public static boolean isProven(long fingerprint, X509Certificate shown, String proof) {
    if (proof.length() != 2 * PROOF_BYTES) {
      return false;
    }
    try {
      byte[] bytes = HexFormat.of().parseHex(proof);
      var signing = new Ed25519PublicKeyParameters(bytes, 0);
      return fingerprint(signing) == fingerprint
          && signer(signing, shown)
              .verifySignature(Arrays.copyOfRange(bytes, KEY_BYTES, PROOF_BYTES));
    } catch (IllegalArgumentException noKey) {
      return false;
    }
  }

  private static Ed25519Signer signer(AsymmetricKeyParameter key, X509Certificate certificate) {
    byte[] signed = certificate.getPublicKey().getEncoded();
    Ed25519Signer signer = new Ed25519Signer();
    signer.init(key.isPrivate(), key);
    signer.update(signed, 0, signed.length);
    return signer;
  }
}
