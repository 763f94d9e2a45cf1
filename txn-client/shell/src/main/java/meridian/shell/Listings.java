package meridian.shell;

import java.util.List;
import java.util.ServiceLoader;
import meridian.client.Address;
import meridian.exit.ExitCode;

/// What a shell shows of a cluster that runs elsewhere. It changes nothing there: `meridian admin`
/// does that.
public final class Listings implements ClusterCommands {
  /// Asks servers for their map. The code for that comes with the servers, not with the client.
  public interface Lister {
    /// @throws ShellError if no server tells
    Table shards(Address cluster);

    /// @throws ShellError if no server tells
    Table nodes(Address cluster);
  }

  private static final Command SHARDS =
      new Command("\\shards", "\\shards", "each shard's keys, replicas, leader and size");
  private static final Command NODES =
      new Command("\\nodes", "\\nodes", "the servers, and whether they answer");

  private final Address address;

  public Listings(Address address) {
    this.address = address;
  }

  @Override
  public List<Command> commands() {
    return List.of(SHARDS, NODES);
  }

  @Override
  public Table run(String name, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw ShellError.usage(name + " takes no arguments");
    }
    // Not before now: to look for it opens every library, and would slow each start of a shell.
    Lister lister =
        ServiceLoader.load(Lister.class)
            .findFirst()
            .orElseThrow(
                () ->
                    new ShellError(
                        ExitCode.UNAVAILABLE,
                        name + " needs the libraries of the servers: run `meridian shell`"));
    return name.equals(SHARDS.name()) ? lister.shards(address) : lister.nodes(address);
  }
}
