package meridian.tls;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.vertx.OpenSslKeys;

/// Reads PEM files (RFC 7468). A file may mix certificates, a key and other text in any order. Each
/// error is an `IllegalArgumentException` that names the file.
///
/// This class only finds the blocks, and the JDK parses their content. Java 25's own `PEMDecoder`
/// is a preview, and Bouncy Castle's parser would nearly double the size of the client's jar.
public final class Pem {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Za-z0-9 ]+)-----");
  private static final List<String> CERTIFICATES =
      List.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");

  /// The kinds of keys with which the JDK signs a TLS 1.3 handshake.
  private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

  private record Block(Path file, String label, String body) {
    byte[] decoded() {
      try {
        return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
      } catch (IllegalArgumentException notBase64) {
        throw damaged(notBase64);
      }
    }

    InputStream stream() {
      return new ByteArrayInputStream(decoded());
    }

    IllegalArgumentException damaged(Exception cause) {
      return new IllegalArgumentException(
          "%s has a damaged %s block: %s".formatted(file, label, cause.getMessage()), cause);
    }
  }

  private Pem() {}

  static Buffer bytes(Path file) {
    try {
      return Buffer.buffer(Files.readAllBytes(file));
    } catch (NoSuchFileException absent) {
      throw new IllegalArgumentException("there is no file " + file, absent);
    } catch (AccessDeniedException denied) {
      throw new IllegalArgumentException("no permission to read " + file, denied);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(
          file + " cannot be read: " + unreadable.getMessage(), unreadable);
    }
  }

  /// As [#bytes], but empty if the file does not exist.
  static Buffer bytesIfAny(Path file) {
    return Files.notExists(file) ? Buffer.buffer() : bytes(file);
  }

  private static List<Block> blocks(Path file, Buffer content) {
    String text = content.toString(StandardCharsets.ISO_8859_1);
    List<Block> blocks = new ArrayList<>();
    for (Matcher begin = BEGIN.matcher(text); begin.find(); ) {
      String endLine = "-----END " + begin.group(1) + "-----";
      int end = text.indexOf(endLine, begin.end());
      if (end < 0) {
        throw new IllegalArgumentException(file + " is truncated: it lacks the line " + endLine);
      }
      blocks.add(new Block(file, begin.group(1), text.substring(begin.end(), end)));
    }
    return blocks;
  }

  private static IllegalArgumentException lacks(Path file, String what, List<Block> blocks) {
    List<String> labels = blocks.stream().map(Block::label).distinct().toList();
    return new IllegalArgumentException(
        "%s has no %s in PEM%s"
            .formatted(file, what, labels.isEmpty() ? "" : ", only " + String.join(", ", labels)));
  }

  /// The certificates in a file, at least one.
  public static List<X509Certificate> certificates(Path file) {
    return certificates(file, bytes(file));
  }

  static List<X509Certificate> certificates(Path file, Buffer content) {
    List<Block> blocks = blocks(file, content);
    List<X509Certificate> found = new ArrayList<>();
    for (Block block : blocks) {
      try {
        if (CERTIFICATES.contains(block.label())) {
          found.add((X509Certificate) factory().generateCertificate(block.stream()));
        }
      } catch (CertificateException damaged) {
        throw block.damaged(damaged);
      }
    }
    if (found.isEmpty()) {
      found.addAll(derOrPkcs7(content));
    }
    if (found.isEmpty()) {
      throw lacks(file, "certificate", blocks);
    }
    return found;
  }

  private static List<X509Certificate> derOrPkcs7(Buffer content) {
    try {
      return factory().generateCertificates(new ByteArrayInputStream(content.getBytes())).stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (CertificateException neither) {
      return List.of();
    }
  }

  /// The revocation lists in a file; none if it is absent or blank.
  public static List<X509CRL> revocationLists(Path file) {
    return revocationLists(file, bytesIfAny(file));
  }

  static List<X509CRL> revocationLists(Path file, Buffer content) {
    List<X509CRL> found = revocationListsAmongOthers(file, content);
    if (found.isEmpty() && !content.toString(StandardCharsets.ISO_8859_1).isBlank()) {
      throw lacks(file, "revocation list (X509 CRL)", blocks(file, content));
    }
    return found;
  }

  static List<X509CRL> revocationListsAmongOthers(Path file, Buffer content) {
    List<X509CRL> found = new ArrayList<>();
    for (Block block : blocks(file, content)) {
      try {
        if (block.label().equals("X509 CRL")) {
          found.add((X509CRL) factory().generateCRL(block.stream()));
        }
      } catch (CRLException | CertificateException damaged) {
        throw block.damaged(damaged);
      }
    }
    return found;
  }

  /// The first private key in a file, as PKCS #8, PKCS #1 or SEC 1.
  static PrivateKey key(Path file, Buffer content) {
    List<Block> blocks = blocks(file, content);
    Block block =
        blocks.stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> lacks(file, "private key", blocks));
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("4,ENCRYPTED")) {
      throw new IllegalArgumentException(
          "the private key in %s is encrypted: decrypt it with `openssl pkey`".formatted(file));
    }
    byte[] der = block.decoded();
    try {
      PrivateKey key =
          switch (block.label()) {
            case "RSA PRIVATE KEY" ->
                KeyFactory.getInstance("RSA").generatePrivate(OpenSslKeys.rsa(der));
            case "EC PRIVATE KEY" ->
                KeyFactory.getInstance("EC").generatePrivate(OpenSslKeys.ellipticCurve(der));
            default -> pkcs8(der); // cfssl labels it "Ed25519 PRIVATE KEY"
          };
      checkCurve(key);
      return key;
    } catch (GeneralSecurityException
        | RuntimeException unreadable) { // Vert.x's key parser throws unchecked exceptions
      throw new IllegalArgumentException(
          "the %s block in %s is damaged or of an unsupported kind: use an RSA, ECDSA or EdDSA key in PKCS #8, and for ECDSA the curve P-256, P-384 or P-521"
              .formatted(block.label(), file),
          unreadable);
    }
  }

  /// Checks that an elliptic-curve key can sign. The JDK also parses keys on curves with which it
  /// cannot sign, such as secp256k1.
  private static void checkCurve(PrivateKey key) throws GeneralSecurityException {
    if (key.getAlgorithm().equals("EC")) {
      Signature trial = Signature.getInstance("SHA256withECDSA");
      trial.initSign(key);
      trial.sign();
    }
  }

  private static PrivateKey pkcs8(byte[] der) throws GeneralSecurityException {
    var unsupported = new InvalidKeySpecException("not one of " + KEY_ALGORITHMS);
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
      } catch (InvalidKeySpecException ofAnotherKind) {
        unsupported.addSuppressed(ofAnotherKind);
      }
    }
    throw unsupported;
  }

  private static CertificateFactory factory() throws CertificateException {
    return CertificateFactory.getInstance("X.509");
  }
}
