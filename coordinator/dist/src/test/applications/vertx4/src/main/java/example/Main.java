package example;

import io.vertx.core.Vertx;
import io.vertx.core.impl.launcher.commands.VersionCommand;
import java.sql.DriverManager;
import org.postgresql.util.PGobject;

public class Main {
  public static void main(String[] args) throws Exception {
    Vertx vertx = Vertx.vertx();
    try (var meridian = DriverManager.getConnection("jdbc:" + args[0])) {
      var document = new PGobject();
      document.setType("jsonb");
      document.setValue("[1]");
      var query = meridian.prepareStatement("select jsonb_typeof(?)");
      query.setObject(1, document);
      var rows = query.executeQuery();
      rows.next();
      System.out.println("document: " + rows.getString(1));
      System.out.println("Vert.x " + VersionCommand.getVersion());
      System.out.println("pgjdbc " + PGobject.class.getPackage().getImplementationVersion());
      System.out.println(
          DriverManager.drivers().map(driver -> driver.getClass().getName()).sorted().toList());
    } finally {
      vertx.close();
    }
  }
}
