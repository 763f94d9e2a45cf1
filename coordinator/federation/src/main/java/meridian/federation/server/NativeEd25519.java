package meridian.federation.server;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.federation.membership.SignatureScheme;
import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.Invariant;
import meridian.model.Value;

/// Ed25519 by Amazon Corretto Crypto Provider, with the verdicts of [SignatureScheme#ED25519] (rule
/// A6).
///
/// That library checks the equation without the cofactor, and accepts weak keys. So it decides only
/// that a signature under a sound key is valid; every other case goes to the portable code.
/// Thread-safe.
final class NativeEd25519 implements SignatureScheme {
  private static final String PROVIDER =
      "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";
  private static final String ALGORITHM = "Ed25519";

  /// What precedes the key in an X.509 SubjectPublicKeyInfo (RFC 8410).
  private static final byte[] KEY_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private static final int KEYS_MAX = 1_024;

  private final Provider provider;

  /// The verifier of each recent key; empty for a weak one.
  private final LoadingCache<PublicKey, Optional<Signature>> verifiers =
      Caffeine.newBuilder().maximumSize(KEYS_MAX).executor(Runnable::run).build(this::newVerifier);

  private NativeEd25519(Provider provider) {
    this.provider = provider;
  }

  /// Returns the native scheme if its library loads and works on this machine, or else the portable
  /// one.
  static SignatureScheme orPortable() {
    return orPortable(() -> (Provider) Class.forName(PROVIDER).getField("INSTANCE").get(null));
  }

  static SignatureScheme orPortable(Callable<Provider> loader) {
    try {
      var scheme = new NativeEd25519(loader.call());
      scheme.selfTest();
      return scheme;
    } catch (Exception | LinkageError unavailable) {
      System.getLogger("meridian.federation")
          .log(
              System.Logger.Level.INFO,
              "Signatures use the slower Java implementation, because the native one is unavailable: {0}",
              unavailable.toString());
      return ED25519;
    }
  }

  private void selfTest() {
    byte[] sample = new byte[Ed25519Signer.SECRET_BYTES];
    Signer portable = ED25519.signer(sample);
    Value signature = signer(sample).sign(sample);
    Invariant.check(
        signature.equals(portable.sign(sample))
            && accepts(portable.publicKey(), sample, signature)
            && !accepts(portable.publicKey(), new byte[1], signature),
        "its self-test has failed");
  }

  private record NativeSigner(PublicKey publicKey, Signature engine) implements Signer {
    @Override
    public synchronized Value sign(byte[] message) {
      try {
        engine.update(message);
        return Value.wrap(engine.sign());
      } catch (GeneralSecurityException failure) {
        throw new IllegalStateException(failure);
      }
    }
  }

  @Override
  public Signer signer(byte[] secret) {
    try {
      Signature engine = Signature.getInstance(ALGORITHM, provider);
      engine.initSign(
          KeyFactory.getInstance(ALGORITHM)
              .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, secret)));
      return new NativeSigner(ED25519.signer(secret).publicKey(), engine);
    } catch (GeneralSecurityException failure) {
      throw new IllegalStateException(failure);
    }
  }

  @Override
  public boolean verifies(PublicKey key, byte[] message, Value signature) {
    return accepts(key, message, signature) || ED25519.verifies(key, message, signature);
  }

  private synchronized boolean accepts(PublicKey key, byte[] message, Value signature) {
    try {
      Optional<Signature> engine = verifiers.get(key);
      if (engine.isEmpty()) {
        return false;
      }
      engine.get().update(message);
      return engine.get().verify(signature.unsafeBytes());
    } catch (GeneralSecurityException | RuntimeException undecided) {
      verifiers.invalidate(key); // Its engine may still hold the message.
      return false;
    }
  }

  private Optional<Signature> newVerifier(PublicKey key) throws GeneralSecurityException {
    if (isWeak(key)) {
      return Optional.empty();
    }
    byte[] encoded = Encoder.encode(out -> key.write(out.raw(KEY_PREFIX)));
    Signature engine = Signature.getInstance(ALGORITHM, provider);
    engine.initVerify(
        KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(encoded)));
    return Optional.of(engine);
  }

  @Override
  public boolean isWeak(PublicKey key) {
    return ED25519.isWeak(key);
  }
}
