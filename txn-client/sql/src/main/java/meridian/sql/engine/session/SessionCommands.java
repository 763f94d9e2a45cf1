package meridian.sql.engine.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import meridian.client.ReadOptions;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Control;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// The statements for notifications, snapshots and the session's caches, each with its parser. A
/// parser starts after the statement's first word.
final class SessionCommands {
  private SessionCommands() {}

  /// A statement that only changes the session.
  private record Simple(String command, Consumer<Environment> effect) implements Request.Action {
    @Override
    public StatementResult run(Utilities.Host host) {
      effect.accept(host.environment());
      return StatementResult.of(command);
    }
  }

  static Request listen(Tokens in) {
    String channel = in.label();
    return new Simple("LISTEN", session -> session.listener.listen(channel));
  }

  static Request unlisten(Tokens in) {
    Optional<String> channel = in.take("*") ? Optional.empty() : Optional.of(in.label());
    return new Simple("UNLISTEN", session -> session.listener.unlisten(channel));
  }

  static Request discard(Tokens in) {
    return switch (in.expectAny("ALL", "PLANS", "SEQUENCES", "TEMP", "TEMPORARY")) {
      case "ALL" -> new Request.DiscardAll();
      case "PLANS" -> new Simple("DISCARD PLANS", session -> session.catalogs.discardPlans());
      case "SEQUENCES" -> new Simple("DISCARD SEQUENCES", session -> session.drawn.clear());
      default -> new DiscardTemporary();
    };
  }

  private record DiscardTemporary() implements Request.Action {
    @Override
    public StatementResult run(Utilities.Host host) {
      return host.run(
          running -> {
            running.state.temporary.discard(running.state.catalog);
            running.state.deferred.requireIntact(running.catalog());
            return StatementResult.of("DISCARD TEMP");
          });
    }
  }

  record Notify(String channel, String payload) implements Request.Action {
    static Request parse(Tokens in) {
      return new Notify(in.label(), in.take(",") ? in.string() : "");
    }

    @Override
    public StatementResult run(Utilities.Host host) {
      return host.run(
          running -> {
            running.services().notify(channel, payload);
            return StatementResult.of("NOTIFY");
          });
    }
  }

  /// SET TRANSACTION SNAPSHOT.
  record ImportSnapshot(String id) implements Request.Action {
    @Override
    public StatementResult run(Utilities.Host host) {
      Environment environment = host.environment();
      Optional<Block> block = environment.block.get();
      if (block.isEmpty() || !environment.settings.isStronger()) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error(
            "a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ");
      }
      block.get().importSnapshot(SnapshotIds.parse(id, environment.kv.now()));
      return StatementResult.of("SET");
    }
  }

  /// LOCK TABLE in ACCESS SHARE mode. Nothing makes a schema change wait, but a held snapshot keeps
  /// the tables as they are.
  record Lock(List<List<String>> tables) implements Request.Action {
    private static final String REMEDY = "use pg_advisory_xact_lock or SELECT FOR UPDATE";

    static Request parse(Tokens in) {
      in.take("TABLE");
      List<List<String>> tables =
          in.list(
              () -> {
                in.take("ONLY");
                return in.qualifiedName();
              });
      if (!in.take("IN", "ACCESS", "SHARE")) {
        throw SqlError.unsupported("LOCK in a mode above ACCESS SHARE", REMEDY);
      }
      in.expect("MODE");
      in.take("NOWAIT");
      return new Lock(tables);
    }

    @Override
    public StatementResult run(Utilities.Host host) {
      Environment environment = host.environment();
      Block block =
          environment
              .block
              .get()
              .orElseThrow(
                  () ->
                      SqlState.NO_ACTIVE_SQL_TRANSACTION.error(
                          "LOCK TABLE can only be used in transaction blocks"));
      if (!block.canUseSnapshot()
          || (environment.settings.isReadCommitted() && !block.holdsSnapshot())) {
        throw SqlError.unsupported(
            "LOCK TABLE outside a READ ONLY transaction with a snapshot", REMEDY);
      }
      Catalog then =
          environment.kv.<Catalog>reading(
              ReadOptions.at(block.snapshot()),
              tx -> environment.catalogs.current(tx, block.state.catalog));
      var context =
          new Planning(
              environment, new TransactionState(block.state.time, then, block.state.temporary));
      tables.forEach(name -> Relations.require(name, context));
      return StatementResult.of("LOCK TABLE");
    }
  }

  /// VACUUM, which can only analyze: the store removes old versions by itself.
  record Vacuum(List<List<String>> tables, boolean analyzes) implements Request.Action {
    private static final Set<String> KEYWORDS = Token.words("FULL FREEZE VERBOSE ANALYZE ANALYSE");
    private static final Set<String> OPTIONS =
        Token.words(
            "DISABLE_PAGE_SKIPPING SKIP_LOCKED INDEX_CLEANUP PROCESS_TOAST TRUNCATE PARALLEL");

    static Request parse(Tokens in) {
      var options = new ArrayList<String>();
      if (in.is("(")) {
        options.addAll(in.enclosedList(() -> option(in)));
      }
      while (in.peek().isAny(KEYWORDS)) {
        options.add(in.next().key());
      }
      boolean analyzes = options.contains("ANALYZE") || options.contains("ANALYSE");
      List<List<String>> tables =
          in.isAtEnd()
              ? List.of()
              : in.list(
                  () -> {
                    List<String> table = in.qualifiedName();
                    in.skipGroup();
                    return table;
                  });
      return new Vacuum(tables, analyzes);
    }

    /// Returns the name of an option, or an empty text if it is turned off.
    private static String option(Tokens in) {
      if (!in.peek().isAny(KEYWORDS) && !in.peek().isAny(OPTIONS)) {
        throw in.expected("an option of VACUUM");
      }
      String name = in.next().key();
      return !in.is(",") && !in.is(")") && in.next().value().matches("false|off|0") ? "" : name;
    }

    @Override
    public StatementResult run(Utilities.Host host) {
      host.refuseInTransaction("VACUUM");
      Planning context = host.environment().current();
      tables.forEach(name -> Relations.require(name, context));
      if (analyzes) {
        var _ = Utilities.run(new Control.Analyze(tables), host);
      }
      return StatementResult.of("VACUUM");
    }
  }
}
