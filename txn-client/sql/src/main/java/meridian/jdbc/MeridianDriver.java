package meridian.jdbc;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Map;
import java.util.Properties;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.client.Address;
import meridian.client.Database;
import meridian.client.Login;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.engine.session.StoreErrors;
import meridian.tls.TlsFiles;
import org.jspecify.annotations.Nullable;

/// The JDBC driver for Meridian. The URL lists the coordinators, nearest first:
/// `jdbc:meridian://host:port,host:port`. A path such as `/shop` selects another database than the
/// default one.
///
/// Credentials in the URL take precedence over the `user` and `password` properties.
public final class MeridianDriver implements Driver {
  private static final String PREFIX = "jdbc:meridian:";
  private static final Pattern LOGIN = Pattern.compile("(?<=^jdbc:meridian://)[^?]*@");
  private static final Pattern PATH = Pattern.compile("(?<!/)/([^/?@]*+)(?=\\?|$)");

  /// The value of `current_user` if the driver has not been told a user.
  private static final String ANONYMOUS = "meridian";

  /// The suffix of the URL that the metadata reports. jOOQ picks its dialect by such a substring of
  /// that URL, and has no other hook.
  static final String DIALECT_HINT = "#dialect:pgsql:";

  static {
    try {
      DriverManager.registerDriver(new MeridianDriver());
    } catch (SQLException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /// Opens a JDBC connection on an existing [Database]. Closing the connection leaves the database
  /// open.
  public static Connection connect(Database database) throws SQLException {
    return connect(database, DatabaseId.DEFAULT);
  }

  /// Opens a connection to one SQL database; see [Databases#open].
  public static Connection connect(Database database, DatabaseId id) throws SQLException {
    String name = id.isDefault() ? "" : nameOf(database, id);
    return new ConnectionHandler(
            EmbeddedConnection.open(database, name, ANONYMOUS, () -> {}), PREFIX)
        .proxy;
  }

  private static String nameOf(Database database, DatabaseId id) throws SQLException {
    try {
      return database
          .<Map<String, DatabaseId>>reading(ReadOptions.STRICT, Databases::all)
          .entrySet()
          .stream()
          .filter(entry -> entry.getValue().equals(id))
          .map(Map.Entry::getKey)
          .findFirst()
          .orElseThrow(
              () -> new SQLException("the database has been dropped: connect to another", "3D000"));
    } catch (MeridianException failed) {
      throw Errors.of(StoreErrors.translated(failed));
    }
  }

  @Override
  public boolean acceptsURL(@Nullable String url) {
    return url != null && url.startsWith(PREFIX);
  }

  @Override
  public @Nullable Connection connect(String url, @Nullable Properties info) throws SQLException {
    if (!acceptsURL(url)) {
      return null; // required by JDBC: another driver may accept the URL
    }
    String plain =
        url.endsWith(DIALECT_HINT) ? url.substring(0, url.length() - DIALECT_HINT.length()) : url;
    String shown = LOGIN.matcher(plain).replaceFirst(""); // hide the login: tools print the URL
    String address = plain.substring("jdbc:".length());
    Matcher path = PATH.matcher(address).region(0, (address + "?").indexOf('?'));
    String name = "";
    if (path.find()) {
      name = path.group(1);
      address = address.substring(0, path.start()) + address.substring(path.end());
    }
    if (info != null && shown.equals(plain)) {
      address = withLogin(address, info);
    }
    String user = user(address);
    SharedDatabase.Lease lease = SharedDatabase.lease(address);
    var connection = EmbeddedConnection.open(lease.database(), name, user, lease::close);
    return new ConnectionHandler(connection, shown).proxy;
  }

  private static String user(String address) throws SQLException {
    try {
      return Address.parse(address, TlsFiles.NONE).login().map(Login::user).orElse(ANONYMOUS);
    } catch (MeridianException | IllegalArgumentException malformed) {
      throw Errors.of(StoreErrors.notConnected(malformed));
    }
  }

  /// Adds the user and password to the address. Pools and tools pass them as separate properties.
  private static String withLogin(String address, Properties info) {
    String user = info.getProperty("user", "");
    String password = info.getProperty("password", "");
    return user.isEmpty() || password.isEmpty()
        ? address
        : address.replaceFirst("//", "//" + encoded(user) + ":" + encoded(password) + "@");
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  @Override
  public DriverPropertyInfo[] getPropertyInfo(String url, @Nullable Properties info) {
    return new DriverPropertyInfo[0];
  }

  @Override
  public int getMajorVersion() {
    return JdbcMetadata.version(0);
  }

  @Override
  public int getMinorVersion() {
    return JdbcMetadata.version(1);
  }

  /// Returns `false`: the SQL engine does not implement the whole SQL standard.
  @Override
  public boolean jdbcCompliant() {
    return false;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("this driver writes no log");
  }
}
