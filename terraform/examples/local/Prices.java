import java.nio.file.Path;
import java.time.Duration;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.PermanentException;
import meridian.model.Key;
import meridian.model.Value;
import meridian.tls.TlsFiles;

/// Reads a price as the user in `MERIDIAN_USER` and `MERIDIAN_PASSWORD`, who may not change it.
final class Prices {
  public static void main(String[] arguments) {
    TlsFiles tls = TlsFiles.parse(System.getenv("MERIDIAN_TLS"), Path.of(""));
    String address = "meridian://" + System.getenv("MERIDIAN_CONNECT");
    Options options = Options.defaults().withTls(tls).withConnectTimeout(Duration.ofMinutes(1));
    try (Database db = Meridian.connect(address, options)) {
      Key tea = Key.utf8("price/tea");
      System.out.println("tea costs " + db.get(tea).orElseThrow().toUtf8());
      try {
        db.put(tea, Value.utf8("4"));
        throw new IllegalStateException("this user may change prices");
      } catch (PermanentException refused) {
        System.out.println("refused: " + refused.getMessage());
      }
    }
  }
}
