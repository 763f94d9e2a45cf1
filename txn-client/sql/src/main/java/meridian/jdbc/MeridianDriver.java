package meridian.jdbc;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.sql.SqlErrorTranslator;
import meridian.sql.SqlSession;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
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
    return open(database, id, PREFIX, () -> {});
  }

  private static Connection open(Database database, DatabaseId id, String url, Runnable whenClosed)
      throws SQLException {
    var session = new SqlSession(database, id);
    session.reportCatalogTo(new RowExpiry(database));
    return new ConnectionHandler(session, url, whenClosed).proxy();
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
    SharedDatabase.Lease lease = SharedDatabase.lease(address);
    try {
      Database store = lease.database();
      return open(store, Databases.open(store, name), shown, lease::close);
    } catch (MeridianException unreachable) {
      lease.close();
      throw SqlErrorTranslator.translated(unreachable);
    } catch (SQLException | RuntimeException e) {
      lease.close();
      throw e;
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

  /// Returns `false`: the SQL engine, H2, does not implement the whole SQL standard.
  @Override
  public boolean jdbcCompliant() {
    return false;
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    throw new SQLFeatureNotSupportedException("this driver writes no log");
  }
}
