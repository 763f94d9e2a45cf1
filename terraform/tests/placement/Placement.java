import java.nio.file.Path;
import meridian.config.ClusterFile;

/// Prints where the server places each shard's replicas: `java -cp LIBRARIES Placement.java FILE`
/// with a cluster file.
public final class Placement {
  private Placement() {}

  public static void main(String[] args) throws Exception {
    ClusterFile.read(Path.of(args[0]))
        .layout()
        .map()
        .shards()
        .forEach(shard -> System.out.println(shard.id() + " " + shard.replicas()));
  }
}
