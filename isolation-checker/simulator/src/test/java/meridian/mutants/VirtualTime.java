package meridian.mutants;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.regex.Pattern;

/// Recognizes the tests whose result does not depend on how fast they run. Only their mutants are
/// hunted concurrently.
final class VirtualTime {
  /// Packages whose fixtures are deterministic. Tests in all others count as real-time tests.
  private static final Pattern PACKAGES =
      Pattern.compile(
          "meridian\\.(assembly|coordinate|directory|entry|federation|identity|ledger(?!\\.audit)|node"
              + "|participant|paxos|program|shard|simulate|state|storage\\.(memory|wal)|txn|watch)\\.");

  /// Clocks, threads, processes, sockets, and the parts of Meridian that use them.
  private static final Pattern REAL_TIME_MEMBERS =
      Pattern.compile(
          "#(nanoTime|currentTimeMillis|assertTimeout)|^java/time/\\w+#now"
              + "|^java/(lang/(Thread|Process)|net/)|^io/vertx/(?!core/json/)"
              + "|^java/util/concurrent/(?!atomic/|\\w+Exception#|CompletableFuture#(?!\\w+Async))"
              + "|^meridian/client/(Meridian#|fake/(?!FakeStore|FakeCoordinator))"
              + "|^meridian/(runtime/(grpc/|\\w+(Thread|Driver))|server/[A-Z])");

  private VirtualTime() {}

  /// @param test the name of the class and the method, with `#` between them
  static boolean covers(String test) {
    String type = test.substring(0, test.indexOf('#'));
    return PACKAGES.matcher(type).lookingAt() && !refersToRealTime(type);
  }

  private static boolean refersToRealTime(String type) {
    try {
      byte[] bytes = MutantLoader.ofNothing().original(type);
      for (PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
        if (entry instanceof MemberRefEntry member) {
          String name = member.owner().asInternalName() + "#" + member.name().stringValue();
          if (REAL_TIME_MEMBERS.matcher(name).find()) {
            return true;
          }
        }
      }
      return false;
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }
}
