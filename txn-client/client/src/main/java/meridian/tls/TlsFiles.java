package meridian.tls;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The files that a process has its certificates from, all in PEM. URIs, flags, environment
/// variables, the files of servers and programs all name them, and all are read here.
///
/// @param ca the authorities that are trusted, one or more; without it, there is no TLS
/// @param cert the certificate that is shown, and those between it and its authority
/// @param key the private key of that certificate
public record TlsFiles(Optional<Path> ca, Optional<Path> cert, Optional<Path> key) {
  /// No TLS.
  public static final TlsFiles NONE =
      new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty());

  private static final List<String> NAMES = List.of("ca", "cert", "key");
  private static final String WANTED = "want ca=FILE,cert=FILE,key=FILE, or FOLDER/NAME";

  /// @throws IllegalArgumentException if some are named and another is missing
  public TlsFiles {
    if (cert.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException(
          "a certificate and its key belong together: name the "
              + (cert.isPresent() ? "key" : "cert")
              + " as well");
    }
    if (ca.isEmpty() && cert.isPresent()) {
      throw new IllegalArgumentException(
          "name the ca as well, the authority that the other side's certificate is from");
    }
  }

  /// All three.
  public static TlsFiles of(Path ca, Path cert, Path key) {
    return new TlsFiles(Optional.of(ca), Optional.of(cert), Optional.of(key));
  }

  /// Reads them from a flag or a variable: `ca=FILE,cert=FILE,key=FILE`, or `certs/ana` for what
  /// `meridian cert` has written there, which is `ca.crt`, `ana.crt` and `ana.key`.
  ///
  /// @param folder where relative paths start
  /// @throws IllegalArgumentException with the right form if it does not look like that
  public static TlsFiles parse(String text, Path folder) {
    if (text.isBlank()) {
      return NONE;
    }
    if (text.indexOf('=') < 0) {
      Path own = folder.resolve(text.strip());
      String name = String.valueOf(own.getFileName());
      return of(
          own.resolveSibling("ca.crt"),
          own.resolveSibling(name + ".crt"),
          own.resolveSibling(name + ".key"));
    }
    return of(pairs(text.split(",", -1)), folder);
  }

  /// Reads them from what follows the addresses in
  /// `meridian://host:port?ca=FILE&cert=FILE&key=FILE`.
  ///
  /// @throws IllegalArgumentException if something else stands there
  public static TlsFiles ofUri(String uri) {
    int question = uri.indexOf('?');
    if (question < 0) {
      return NONE;
    }
    Map<String, String> named = pairs(uri.substring(question + 1).split("&", -1));
    // In a path, a plus is a plus.
    named.replaceAll(
        (name, value) -> URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8));
    return of(named, Path.of(""));
  }

  private static Map<String, String> pairs(String[] parts) {
    Map<String, String> named = new LinkedHashMap<>();
    for (String part : parts) {
      int equals = part.indexOf('=');
      String name = part.substring(0, Math.max(equals, 0)).strip();
      String value = part.substring(equals + 1).strip();
      if (!NAMES.contains(name) || value.isEmpty() || named.put(name, value) != null) {
        throw new IllegalArgumentException("'" + part + "': " + WANTED);
      }
    }
    return named;
  }

  private static TlsFiles of(Map<String, String> named, Path folder) {
    List<Optional<Path>> files =
        NAMES.stream()
            .map(name -> Optional.ofNullable(named.get(name)).map(folder::resolve))
            .toList();
    return new TlsFiles(files.get(0), files.get(1), files.get(2));
  }

  /// The optional revocation list of a file of authorities: `ca.crl` for `ca.crt` or `ca.pem`.
  public static Path revocationsOf(Path ca) {
    return ca.resolveSibling(
        String.valueOf(ca.getFileName()).replaceFirst("\\.[^.]*$", "") + ".crl");
  }

  /// Whether there is to be no TLS.
  public boolean isNone() {
    return ca.isEmpty();
  }

  /// These, or others where there are none.
  public TlsFiles or(TlsFiles others) {
    return isNone() ? others : this;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    ca.ifPresent(file -> text.append("ca=").append(file));
    cert.ifPresent(file -> text.append(",cert=").append(file));
    key.ifPresent(file -> text.append(",key=").append(file));
    return text.isEmpty() ? "none" : text.toString();
  }
}
