package meridian.cli.federation;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `meridian federation tables`: lists the numbers by which a cluster file grants SQL rights.
@Command(
    name = "tables",
    description = {
      "Lists the numbers of SQL tables and sequences, for the rights in a cluster file.",
      "It needs the server's client address."
    },
    footer = "  meridian federation tables --at 127.0.0.1:7101 --tls acme/admin")
final class TablesCommand extends FederationSubcommand {
  @Mixin private ServerOptions server = new ServerOptions();

  @Override
  int run() {
    try (Database database = server.database()) {
      print(database.read(ReadOptions.STRICT, Catalog::read));
      return ExitCode.OK;
    } catch (MeridianException failure) {
      return fail(ExitCode.of(failure), String.valueOf(failure.getMessage()));
    }
  }

  private void print(Catalog catalog) {
    var json = new JsonArray();
    var rows = new ArrayList<>(List.of(List.of("number", "kind", "name")));
    for (Definition.Named one : catalog.all(Definition.Named.class)) {
      if (one instanceof TableDefinition || one instanceof Definition.Sequence) {
        String kind = one instanceof TableDefinition ? "table" : "sequence";
        json.add(JsonObject.of("number", one.number(), "kind", kind, "name", one.name()));
        rows.add(List.of(Long.toString(one.number()), kind, one.name()));
      }
    }
    format.print(json.encode(), rows, spec);
  }
}
