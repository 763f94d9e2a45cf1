package meridian.shell;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.shell.ClusterCommands.Command;

/// The shell's help texts.
final class Help {
  /// The help for one command.
  private record Topic(List<String> names, String usage, String what, List<String> examples) {}

  private static final List<Topic> TOPICS =
      List.of(
          new Topic(
              List.of("put"),
              "put KEY VALUE [expires TIME | lease [ID]]",
              "sets a value, which may expire after a time or with a lease",
              List.of(
                  "put alice 100",
                  "put session/7 alice expires 5m",
                  "put \"a key\" 'a \"value\"'",
                  "put 0x00ff 0xcafe")),
          new Topic(
              List.of("get"),
              "get KEY [now | nearest | session | stale AGE | max-staleness AGE | at TIMESTAMP]",
              "shows a value. now: current by the clock, from a nearby replica; nearest:"
                  + " possibly stale; session: recent, and no older than this session has seen;"
                  + " stale: as of AGE ago; max-staleness: at most AGE old, regardless of the"
                  + " session; at: as of a timestamp",
              List.of(
                  "get alice", "get (\"order\", 42)", "get alice nearest", "get alice stale 5s")),
          new Topic(
              List.of("delete", "del"),
              "delete [prefix] KEY",
              "deletes a key, or atomically all keys with a prefix",
              List.of("delete alice", "delete prefix session/")),
          new Topic(
              List.of("add"),
              "add KEY NUMBER",
              "adds to a counter, and shows the result",
              List.of("add visits 1", "add alice -30")),
          new Topic(
              List.of("increment"),
              "increment KEY NUMBER",
              "adds to a counter without reading it, so that transactions do not conflict",
              List.of("increment visits 1")),
          new Topic(
              List.of("cas"),
              "cas KEY OLD NEW",
              "sets a value if it is OLD; nil is no value",
              List.of("cas lock nil me", "cas lock me nil")),
          new Topic(
              List.of("scan"),
              "scan [LOW [HIGH]] [limit N] [reverse] [prefix P] [now | nearest | session | stale AGE | max-staleness AGE | at TS]",
              "shows the keys from LOW up to, not including, HIGH",
              List.of(
                  "scan",
                  "scan a n limit 10",
                  "scan prefix user/ reverse limit 1",
                  "scan prefix (\"order\")")),
          new Topic(
              List.of("keys"),
              "keys [LOW [HIGH]] [OPTIONS OF scan]",
              "shows keys without their values",
              List.of("keys prefix user/ limit 10")),
          new Topic(
              List.of("count"),
              "count [LOW [HIGH]] [OPTIONS OF scan]",
              "counts keys on the servers",
              List.of("count", "count prefix user/")),
          new Topic(
              List.of("list"),
              "list PREFIX [delimiter D] [OPTIONS OF scan]",
              "lists the keys with a prefix like a directory, each up to the next delimiter (/ by default)",
              List.of("list user/", "list \"\" delimiter : limit 10")),
          new Topic(
              List.of("estimate"),
              "estimate [LOW [HIGH] | prefix P] [parts N]",
              "estimates the bytes in a range, or shows keys that divide it into N similar parts",
              List.of("estimate prefix user/", "estimate parts 4")),
          new Topic(
              List.of("watch"),
              "watch PREFIX [snapshot | after TOKEN | after TIMESTAMP] [old] [limit N]",
              "prints changes until Ctrl-C, or until N have been printed. snapshot: the current"
                  + " values first; old: with previous values",
              List.of("watch user/", "watch \"\" snapshot old", "watch (\"order\") limit 1")),
          new Topic(
              List.of("batch"),
              "batch CHANGE, CHANGE, ...",
              "makes several changes at once: put KEY VALUE, delete KEY, add KEY NUMBER",
              List.of("batch put a 1, delete b, add c 5")),
          new Topic(
              List.of("execute"),
              "execute { STEP; STEP; ... }",
              "runs a program where the data is: put KEY VALUE, delete KEY, add KEY NUMBER, expire KEY in TIME, let NAME ="
                  + " VALUE, return NAME = VALUE, require CONDITION else REASON, if CONDITION { } else"
                  + " { }, for NAME in [VALUE, ...] { }; keys and texts are in quotes, get KEY is what"
                  + " a key holds",
              List.of(
                  "execute { require get \"alice\" >= 30 else \"too little\"; add \"alice\" -30; add"
                      + " \"bob\" 30; return left = get \"alice\" }")),
          new Topic(
              List.of("create"),
              "create procedure NAME(PARAMETER TYPE, ...) { STEP; ... }",
              "stores a named program in the cluster; a type is number, text or bytes. An"
                  + " existing name gets a new version",
              List.of(
                  "create procedure pay(from text, to text, amount number) { require get from >="
                      + " amount else from ++ \" has too little\"; add from 0 - amount; add to"
                      + " amount; return left = get from }")),
          new Topic(
              List.of("call"),
              "call NAME[@VERSION] [PARAMETER VALUE] ...",
              "runs a procedure, the newest version if none is named",
              List.of(
                  "call pay from alice to bob amount 10",
                  "call pay@1 from alice to bob amount 10")),
          new Topic(
              List.of("procedures"),
              "procedures [NAME[@VERSION]]",
              "lists the procedures, or shows the definition of one",
              List.of("procedures", "procedures pay")),
          new Topic(
              List.of("drop"),
              "drop procedure NAME[@VERSION]",
              "drops a procedure, with all versions if none is named",
              List.of("drop procedure pay@1", "drop procedure pay")),
          new Topic(
              List.of("ttl"), "ttl KEY", "shows when a key expires", List.of("ttl session/7")),
          new Topic(
              List.of("lease"),
              "lease grant TIME | show [ID] | revoke [ID]",
              "manages leases, which this shell renews until it ends; ID defaults to the last one granted",
              List.of("lease grant 10s; put workers/1 up lease", "lease revoke")),
          new Topic(
              List.of("lock"),
              "lock KEY [wait TIME]",
              "takes a lock until unlock or the end of this shell, and shows its fencing token",
              List.of("lock locks/report", "lock locks/report wait 1m")),
          new Topic(
              List.of("unlock"), "unlock KEY", "releases a lock", List.of("unlock locks/report")),
          new Topic(
              List.of("require"),
              "require KEY",
              "lets the open transaction commit only while this shell holds a lock",
              List.of("begin; require locks/report; put report done; commit")),
          new Topic(
              List.of("begin"),
              "begin [LEVEL]",
              "opens a transaction; what follows is part of it",
              List.of("begin; add alice -30; add bob 30; commit", "begin snapshot")),
          new Topic(List.of("commit"), "commit", "commits the transaction", List.of("commit")),
          new Topic(
              List.of("rollback", "abort"),
              "rollback",
              "rolls back the transaction",
              List.of("rollback")),
          new Topic(
              List.of("outcome"),
              "outcome TOKEN",
              "resolves an unknown outcome; a transaction that no server has seen is aborted",
              List.of("outcome 18c2...-0@1+2@6162@5f0c21d9")),
          new Topic(
              List.of("\\format"),
              "\\format table|json|csv|raw",
              "changes how results are printed; raw prints values only",
              List.of("\\format json")),
          new Topic(
              List.of("\\isolation"),
              "\\isolation [LEVEL]",
              "sets the isolation level: strict-serializable, serializable, snapshot,"
                  + " parallel-snapshot or read-committed",
              List.of("\\isolation snapshot")),
          new Topic(
              List.of("\\snapshot"),
              "\\snapshot [AGE | off]",
              "makes reads outside transactions use one snapshot from AGE ago; it is held until"
                  + " you release it, for a day at most",
              List.of("\\snapshot", "\\snapshot 30s", "\\snapshot off")),
          new Topic(
              List.of("\\token"),
              "\\token [TOKEN]",
              "prints this session's token, or continues from another shell's token",
              List.of("\\token", "\\token s18c2a0f3c40000")),
          new Topic(
              List.of("\\timing"),
              "\\timing [on|off]",
              "shows or hides what each transaction cost",
              List.of("\\timing off")),
          new Topic(
              List.of("\\trace"),
              "\\trace [on|off]",
              "shows the timeline of each following transaction: which servers were asked, and what waited",
              List.of("\\trace on")),
          new Topic(
              List.of("\\help", "help", "\\h", "\\?"),
              "\\help [COMMAND]",
              "shows this",
              List.of("\\help scan")),
          new Topic(List.of("\\q", "\\quit", "quit", "exit"), "\\q", "quits", List.of("\\q")));

  private static final String NOTES =
      """
      Commands end with a line or a semicolon. Quote what has blanks; in quotes \\n, \\t, \\" and \\xHH
      stand for what cannot be typed. 0x... names bytes, and ("order", 42) the key of a tuple. What
      follows -- or # is a comment.\
      """;

  private Help() {}

  /// How a command is used.
  static String usage(String name) {
    return find(name).map(Topic::usage).orElse("\\help");
  }

  /// Returns the command names for completion, without aliases.
  static List<String> names() {
    return TOPICS.stream().map(topic -> topic.names().getFirst()).toList();
  }

  /// Returns the help for one command, or an overview of all.
  ///
  /// @param cluster the additional cluster commands
  static String text(Optional<String> topic, List<Command> cluster) {
    if (topic.isPresent()) {
      return find(topic.get())
          .map(Help::detail)
          .or(() -> findCluster(topic.get(), cluster))
          .orElseThrow(
              () -> ShellError.usage("there is no command '" + topic.get() + "'; see \\help"));
    }
    String lines =
        TOPICS.stream().map(any -> line(any.usage(), any.what())).collect(Collectors.joining("\n"));
    String more =
        cluster.stream()
            .map(any -> line(any.usage(), any.description()))
            .collect(Collectors.joining("\n"));
    return lines + (more.isEmpty() ? "" : "\n\nThis cluster:\n" + more) + "\n\n" + NOTES;
  }

  private static Optional<Topic> find(String name) {
    return TOPICS.stream()
        .filter(topic -> topic.names().contains(name) || topic.names().contains("\\" + name))
        .findFirst();
  }

  private static Optional<String> findCluster(String name, List<Command> cluster) {
    return cluster.stream()
        .filter(command -> command.name().equals(name) || command.name().equals("\\" + name))
        .map(command -> line(command.usage(), command.description()))
        .findFirst();
  }

  private static String detail(Topic topic) {
    String examples =
        topic.examples().stream().map(any -> "    " + any).collect(Collectors.joining("\n"));
    return topic.usage() + "\n    " + topic.what() + "\nfor example\n" + examples;
  }

  private static String line(String usage, String what) {
    return usage.length() <= 26
        ? "  %-26s  %s".formatted(usage, what)
        : "  %s%n  %-26s  %s".formatted(usage, "", what);
  }
}
