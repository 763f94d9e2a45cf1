import java.sql.DriverManager;
import java.sql.SQLException;

/// Prints the error of a connection or of a statement.
public class SqlTool {
  public static void main(String[] args) {
    try (var connection = DriverManager.getConnection("jdbc:" + args[0])) {
      connection.createStatement().execute("select 1 / 0");
    } catch (SQLException e) {
      System.out.println(e.getMessage());
    }
  }
}
