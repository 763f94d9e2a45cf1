package example;

import java.sql.DriverManager;
import meridian.client.Meridian;
import meridian.model.Key;

public class Main {
  public static void main(String[] args) throws Exception {
    try (var db = Meridian.connect(args[0]);
        var sql = DriverManager.getConnection("jdbc:" + args[0]);
        var rows = sql.createStatement().executeQuery("select 6 * 7")) {
      rows.next();
      System.out.println("sum: " + db.add(Key.utf8("modular"), rows.getLong(1)));
    }
  }
}
