package example;

import io.vertx.core.Vertx;
import io.vertx.core.impl.launcher.commands.VersionCommand;
import java.sql.DriverManager;

public class Main {
  public static void main(String[] args) throws Exception {
    Vertx vertx = Vertx.vertx();
    try (var meridian = DriverManager.getConnection("jdbc:" + args[0]);
        var h2 = DriverManager.getConnection("jdbc:h2:mem:")) {
      meridian.createStatement().execute("create table vertx(id int primary key)");
      System.out.println("Vert.x " + VersionCommand.getVersion());
      System.out.println("H2 " + h2.getMetaData().getDriverVersion());
      System.out.println(
          DriverManager.drivers().map(driver -> driver.getClass().getName()).sorted().toList());
    } finally {
      vertx.close();
    }
  }
}
