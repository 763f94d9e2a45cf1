package meridian.shell;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.client.From;
import meridian.client.ReadOptions;
import meridian.client.Tokens;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseId;
import meridian.model.Value;
import meridian.program.Procedure;
import meridian.program.Program;
import meridian.shell.Statement.Change;
import meridian.shell.Statement.OfLeases;
import meridian.shell.Statement.OfPrograms;
import meridian.shell.Statement.Shown;

/// Parses the words of a command into a [Statement]. Syntax errors show the command's usage.
final class Parser {
  private final String name;
  private final Deque<CommandToken> words;

  private Parser(List<CommandToken> command) {
    this.words = new ArrayDeque<>(command);
    this.name = words.remove().text().toLowerCase(Locale.ROOT);
  }

  /// Parses one command.
  ///
  /// @param command at least one word
  /// @param clusterCommands the names of the additional cluster commands, with their backslash
  /// @throws ShellError if the command is invalid
  static Statement parse(List<CommandToken> command, List<String> clusterCommands) {
    return new Parser(command).statement(clusterCommands);
  }

  private Statement statement(List<String> clusterCommands) {
    Statement statement =
        switch (name) {
          case "put", "delete", "del", "add", "increment" ->
              new Statement.Batch(name, List.of(change(name)));
          case "get" -> new Statement.Get(key(), how());
          case "scan" -> scan(new Shown.Rows());
          case "keys" -> scan(new Shown.Keys());
          case "count" -> scan(new Shown.Count());
          case "list" -> list();
          case "estimate" -> estimate();
          case "watch" -> watch();
          case "ttl" -> new Statement.Ttl(key());
          case "lease" -> lease();
          case "lock" ->
              new OfLeases.TakeLock(key(), takeKeyword("wait") ? next().duration() : Duration.ZERO);
          case "unlock" -> new OfLeases.Unlock(key());
          case "require" -> new OfLeases.Require(key());
          case "batch" -> batch();
          case "cas" -> new Statement.Cas(key(), next().valueOrNil(), next().valueOrNil());
          case "execute" -> new OfPrograms.Execute(program());
          case "call" -> call();
          case "create" -> create();
          case "procedures" ->
              new OfPrograms.Show(words.isEmpty() ? Optional.empty() : Optional.of(reference()));
          case "drop" -> drop();
          case "begin" -> new Statement.Begin(level());
          case "commit" -> new Statement.Commit();
          case "rollback", "abort" -> new Statement.Rollback();
          case "outcome" -> outcome();
          case "help", "\\help", "\\h", "\\?" ->
              new Statement.Help(Optional.ofNullable(words.poll()).map(CommandToken::text));
          case "\\timing" -> new Statement.Timing(onOrOff());
          case "\\trace" -> new Statement.Trace(onOrOff());
          case "\\format" -> new Statement.UseFormat(format());
          case "\\isolation" -> new Statement.UseIsolation(level());
          case "\\snapshot" -> new Statement.UseSnapshot(age());
          case "\\token" ->
              new Statement.UseToken(Optional.ofNullable(words.poll()).map(CommandToken::text));
          case "\\q", "\\quit", "quit", "exit" -> new Statement.Quit();
          default -> cluster(clusterCommands);
        };
    if (!words.isEmpty()) {
      throw ShellError.usage("'" + words.peek() + "' is too much; " + usage());
    }
    return statement;
  }

  private Statement cluster(List<String> clusterCommands) {
    if (!clusterCommands.contains(name)) {
      throw ShellError.usage("there is no command '" + name + "'; see \\help");
    }
    List<String> arguments = words.stream().map(CommandToken::text).toList();
    words.clear();
    return new Statement.Cluster(name, arguments);
  }

  private Statement list() {
    Key parent = key();
    Key delimiter = takeKeyword("delimiter") ? key() : Key.utf8("/");
    return scan(new Shown.Prefixes(parent, delimiter));
  }

  private Statement estimate() {
    List<Key> bounds = new ArrayList<>();
    Optional<KeyRange> prefix =
        takeKeyword("prefix") ? Optional.of(KeyRange.prefix(key())) : Optional.empty();
    while (!words.isEmpty()
        && !words.getFirst().is("parts")
        && prefix.isEmpty()
        && bounds.size() < 2) {
      bounds.add(key());
    }
    int parts = takeKeyword("parts") ? limit() : 1;
    if (parts < 1) {
      throw ShellError.usage("a range has at least 1 part; " + usage());
    }
    return new Statement.Estimate(prefix.orElse(range(bounds)), parts);
  }

  private Statement scan(Shown shown) {
    List<Key> bounds = new ArrayList<>();
    Optional<KeyRange> range = Optional.empty();
    Optional<Integer> limit = Optional.empty();
    boolean isReverse = false;
    Optional<ReadOptions> how = Optional.empty();
    while (!words.isEmpty()) {
      Optional<ReadOptions> wanted = how();
      if (wanted.isPresent()) {
        how = wanted;
      } else if (takeKeyword("limit")) {
        limit = Optional.of(limit());
      } else if (takeKeyword("reverse")) {
        isReverse = true;
      } else if (takeKeyword("prefix")) {
        range = Optional.of(KeyRange.prefix(key()));
      } else if (bounds.size() < 2) {
        bounds.add(key());
      } else {
        throw ShellError.usage("'" + words.peek() + "' is too much; " + usage());
      }
    }
    if (range.isPresent() && !bounds.isEmpty()) {
      throw ShellError.usage("give either a prefix or bounds; " + usage());
    }
    return new Statement.Scan(range.orElse(range(bounds)), limit, isReverse, how, shown);
  }

  private Statement watch() {
    KeyRange range = KeyRange.prefix(key());
    Optional<From> start = Optional.empty();
    boolean hasOldValues = false;
    long limit = Long.MAX_VALUE;
    while (!words.isEmpty()) {
      if (start.isEmpty() && takeKeyword("snapshot")) {
        start = Optional.of(From.snapshot());
      } else if (start.isEmpty() && takeKeyword("after")) {
        CommandToken position = next();
        start =
            Optional.of(
                position.text().startsWith("w")
                    ? From.after(position.text())
                    : From.after(position.timestamp()));
      } else if (takeKeyword("old")) {
        hasOldValues = true;
      } else if (takeKeyword("limit")) {
        limit = limit();
      } else {
        break;
      }
    }
    From from = start.orElse(From.now());
    return new Statement.Watch(range, hasOldValues ? from.withOldValues() : from, limit);
  }

  /// Parses read options, if they come next.
  private Optional<ReadOptions> how() {
    if (takeKeyword("nearest")) {
      return Optional.of(ReadOptions.NEAREST);
    }
    if (takeKeyword("now")) {
      return Optional.of(ReadOptions.NOW);
    }
    if (takeKeyword("session")) {
      return Optional.of(ReadOptions.SESSION);
    }
    if (takeKeyword("stale")) {
      return Optional.of(ReadOptions.stale(next().duration()));
    }
    if (takeKeyword("max-staleness")) {
      return Optional.of(ReadOptions.maxStaleness(next().duration()));
    }
    return takeKeyword("at") ? Optional.of(ReadOptions.at(next().timestamp())) : Optional.empty();
  }

  private Optional<Isolation> level() {
    CommandToken word = words.poll();
    if (word == null) {
      return Optional.empty();
    }
    for (Isolation level : Isolation.values()) {
      if (word.is(level.label()) || word.is(level.name())) {
        return Optional.of(level);
      }
    }
    String labels =
        Arrays.stream(Isolation.values()).map(Isolation::label).collect(Collectors.joining(", "));
    throw ShellError.usage("there is no level '" + word + "'; use one of " + labels);
  }

  private Optional<Duration> age() {
    if (takeKeyword("off")) {
      return Optional.empty();
    }
    return Optional.of(words.isEmpty() ? Duration.ofSeconds(1) : next().duration());
  }

  private static KeyRange range(List<Key> bounds) {
    return switch (bounds.size()) {
      case 0 -> KeyRange.ALL;
      case 1 -> KeyRange.from(bounds.getFirst());
      default -> KeyRange.of(bounds.getFirst(), bounds.getLast());
    };
  }

  private int limit() {
    long limit = next().number("a limit");
    if (limit < 1 || limit > Integer.MAX_VALUE) {
      throw ShellError.usage("the limit must be from 1 to " + Integer.MAX_VALUE + ", not " + limit);
    }
    return (int) limit;
  }

  /// Parses a batch: writes separated by commas.
  private Statement batch() {
    List<Change> changes = new ArrayList<>();
    do {
      changes.add(change(next().text().toLowerCase(Locale.ROOT)));
    } while (takeKeyword(","));
    return new Statement.Batch(name, changes);
  }

  private Change change(String verb) {
    return switch (verb) {
      case "put" -> put(key(), next().value());
      case "delete", "del" -> deletion();
      case "add" -> new Change.Add(key(), next().number("the increment"));
      case "increment" -> new Change.Increment(key(), next().number("the increment"));
      default -> throw ShellError.usage("'" + verb + "' is not allowed in a batch; " + usage());
    };
  }

  private Change put(Key key, Value value) {
    if (takeKeyword("expires")) {
      return new Change.PutExpiring(key, value, next().duration());
    }
    return takeKeyword("lease")
        ? new Change.PutLeased(key, value, leaseId())
        : new Change.Put(key, value);
  }

  private Statement lease() {
    CommandToken verb = next();
    return switch (verb.text().toLowerCase(Locale.ROOT)) {
      case "grant" -> new OfLeases.Grant(next().duration());
      case "show" -> new OfLeases.Show(leaseId());
      case "revoke" -> new OfLeases.Revoke(leaseId());
      default -> throw ShellError.usage("there is no 'lease " + verb + "'; " + usage());
    };
  }

  private Optional<LeaseId> leaseId() {
    try {
      return words.isEmpty() || words.getFirst().is(",")
          ? Optional.empty()
          : Optional.of(LeaseId.parse(next().text()));
    } catch (IllegalArgumentException notAnId) {
      throw ShellError.usage(String.valueOf(notAnId.getMessage()));
    }
  }

  /// Parses the arguments of `delete KEY` or `delete prefix KEY`. If nothing follows `prefix`, it
  /// is an ordinary key.
  private Change deletion() {
    CommandToken first = next();
    if (!first.is("prefix") || words.isEmpty() || words.getFirst().is(",")) {
      return new Change.Delete(first.key());
    }
    Key prefix = key();
    if (prefix.isEmpty()) {
      throw ShellError.usage("an empty prefix would delete all keys: give at least one byte");
    }
    return new Change.DeletePrefix(prefix);
  }

  private Program program() {
    try {
      return Program.parse(next().text());
    } catch (IllegalArgumentException notAProgram) {
      throw ShellError.usage("the program has an error in " + notAProgram.getMessage());
    }
  }

  // --- procedures ---

  private Statement create() {
    expectProcedure();
    try {
      return new OfPrograms.Create(Procedure.parse(next().text()));
    } catch (IllegalArgumentException notAProcedure) {
      throw ShellError.usage("the procedure has an error: " + notAProcedure.getMessage());
    }
  }

  private Statement drop() {
    expectProcedure();
    return new OfPrograms.Drop(reference());
  }

  private void expectProcedure() {
    if (!takeKeyword("procedure")) {
      throw ShellError.usage("only a procedure is supported; " + usage());
    }
  }

  private Statement call() {
    OfPrograms.Reference which = reference();
    Map<String, Value> arguments = new LinkedHashMap<>();
    while (!words.isEmpty()) {
      String parameter = next().text();
      if (arguments.put(parameter, next().keyOrValue()) != null) {
        throw ShellError.usage("'" + parameter + "' is there twice; " + usage());
      }
    }
    return new OfPrograms.Call(which, arguments);
  }

  /// Parses `NAME` or `NAME@VERSION`.
  private OfPrograms.Reference reference() {
    String[] parts = next().text().split("@", 2);
    if (parts.length == 1) {
      return new OfPrograms.Reference(parts[0], Optional.empty());
    }
    if (!parts[1].matches("[1-9][0-9]{0,8}")) {
      throw ShellError.usage(
          "'" + parts[1] + "' is not a version: expected 1 or more, as in " + parts[0] + "@1");
    }
    return new OfPrograms.Reference(parts[0], Optional.of(Integer.valueOf(parts[1])));
  }

  private Statement outcome() {
    try {
      return new Statement.ResolveOutcome(Tokens.parse(next().text()));
    } catch (IllegalArgumentException notAToken) {
      throw ShellError.usage(String.valueOf(notAToken.getMessage()));
    }
  }

  private Optional<Boolean> onOrOff() {
    if (takeKeyword("on")) {
      return Optional.of(true);
    }
    return takeKeyword("off") ? Optional.of(false) : Optional.empty();
  }

  private Format format() {
    CommandToken word = next();
    for (Format format : Format.values()) {
      if (word.is(format.name())) {
        return format;
      }
    }
    throw ShellError.usage("there is no format '" + word + "'; " + usage());
  }

  private boolean takeKeyword(String keyword) {
    CommandToken word = words.peek();
    boolean isThere = word != null && word.is(keyword);
    if (isThere) {
      words.remove();
    }
    return isThere;
  }

  private Key key() {
    return next().key();
  }

  private CommandToken next() {
    CommandToken word = words.poll();
    if (word == null) {
      throw ShellError.usage("something is missing; " + usage());
    }
    return word;
  }

  private String usage() {
    return "usage: " + Help.usage(name);
  }
}
