package meridian.cert;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import meridian.files.AtomicFile;
import meridian.files.PrivateFiles;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/// Writes PEM files. Running processes read them, so each is replaced atomically.
final class PemFiles {
  private static final String PUBLIC = "rw-r--r--";

  private PemFiles() {}

  static void writeKey(Path file, PrivateKey key) throws IOException {
    write(file, List.of(new PemObject("PRIVATE KEY", key.getEncoded())), "rw-------");
  }

  static void writeCertificates(Path file, List<X509Certificate> certificates) throws IOException {
    var blocks = new ArrayList<PemObject>();
    try {
      for (X509Certificate certificate : certificates) {
        blocks.add(new PemObject("CERTIFICATE", certificate.getEncoded()));
      }
    } catch (CertificateEncodingException impossible) {
      throw new IllegalStateException("a certificate that was read can be written", impossible);
    }
    write(file, blocks, PUBLIC);
  }

  static void writeRevocationLists(Path file, List<X509CRL> lists) throws IOException {
    var blocks = new ArrayList<PemObject>();
    try {
      for (X509CRL list : lists) {
        blocks.add(new PemObject("X509 CRL", list.getEncoded()));
      }
    } catch (CRLException impossible) {
      throw new IllegalStateException("a list that was read can be written", impossible);
    }
    write(file, blocks, PUBLIC);
  }

  private static void write(Path file, List<PemObject> blocks, String permissions)
      throws IOException {
    var text = new StringWriter();
    try (var out = new PemWriter(text)) {
      for (PemObject block : blocks) {
        out.writeObject(block);
      }
    }
    AtomicFile.replace(
        file,
        text.toString().getBytes(StandardCharsets.UTF_8),
        PrivateFiles.attributes(file, permissions));
  }
}
