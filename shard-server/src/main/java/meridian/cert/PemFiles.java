package meridian.cert;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import meridian.files.AtomicFile;
import meridian.files.PrivateFiles;

/// Writes PEM files. Running processes read them, so each is replaced atomically.
final class PemFiles {
  private static final int LINE = 64;
  private static final String PUBLIC = "rw-r--r--";

  private PemFiles() {}

  static void writeKey(Path file, PrivateKey key) throws IOException {
    write(file, block("PRIVATE KEY", key.getEncoded()), "rw-------");
  }

  static void writeCertificates(Path file, List<X509Certificate> certificates) throws IOException {
    StringBuilder text = new StringBuilder();
    try {
      for (X509Certificate certificate : certificates) {
        text.append(block("CERTIFICATE", certificate.getEncoded()));
      }
    } catch (CertificateEncodingException impossible) {
      throw new IllegalStateException("a certificate that was read can be written", impossible);
    }
    write(file, text.toString(), PUBLIC);
  }

  static void writeRevocationLists(Path file, List<X509CRL> lists) throws IOException {
    StringBuilder text = new StringBuilder();
    try {
      for (X509CRL list : lists) {
        text.append(block("X509 CRL", list.getEncoded()));
      }
    } catch (CRLException impossible) {
      throw new IllegalStateException("a list that was read can be written", impossible);
    }
    write(file, text.toString(), PUBLIC);
  }

  private static String block(String label, byte[] content) {
    String body = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, body, label);
  }

  private static void write(Path file, String text, String permissions) throws IOException {
    AtomicFile.replace(
        file, text.getBytes(StandardCharsets.UTF_8), PrivateFiles.attributes(file, permissions));
  }
}
