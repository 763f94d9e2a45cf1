package meridian.cli.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.FeedInfo;
import meridian.admin.RecordJson;
import meridian.admin.Request;
import meridian.admin.Routes;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// `meridian admin feed`: named change feeds.
@Command(
    name = "feed",
    description = "Manages change feeds, which retain history until their reader has confirmed it.",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE,
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian admin feed create search --prefix order/ --keep 1d --at localhost:8101",
      "  meridian admin feed list --at localhost:8101",
      "  meridian admin feed drop search --at localhost:8101"
    })
final class FeedCommand extends ClusterCommand {
  private enum Action {
    create,
    list,
    drop
  }

  @Parameters(
      index = "0",
      paramLabel = "create|list|drop",
      description = "Whether to create a feed, list all feeds, or drop one.")
  private Action action = Action.list;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The feed to create or drop.")
  private Optional<String> name = Optional.empty();

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "The keys of a new feed (default: all); sql for tables. " + ShardCommands.KEY)
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "How far the reader of a new feed may fall behind, 1m to 7d (default: 1d).")
  private Optional<Duration> keep = Optional.empty();

  @Override
  void run() throws AdminException, InterruptedException {
    if (name.isPresent() == (action == Action.list)
        || (action != Action.create && (prefix.isPresent() || keep.isPresent()))) {
      throw new ParameterException(
          spec.commandLine(),
          "expected `create NAME [--prefix KEY] [--keep TIME]`, `list` or `drop NAME`");
    }
    switch (action) {
      case create -> {
        String hex =
            HexFormat.of()
                .formatHex((prefix.isPresent() ? parseKey(prefix.get()) : Key.EMPTY).unsafeBytes());
        send(
            Routes.CREATE_FEED,
            new ClusterRequest.CreateFeed(
                name.orElseThrow(), hex, keep.orElse(Duration.ofDays(1)).toMillis()));
        printResult("created the feed " + name.orElseThrow());
      }
      case list -> list();
      case drop -> {
        send(Routes.DROP_FEED, new ClusterRequest.DropFeed(name.orElseThrow()));
        printResult("dropped the feed " + name.orElseThrow());
      }
    }
  }

  private void list() throws AdminException, InterruptedException {
    List<FeedInfo> feeds = send(Routes.FEEDS, new Request.None());
    var table = new ArrayList<List<String>>();
    table.add(List.of("feed", "position", "lag", "expires", "keys"));
    for (FeedInfo feed : feeds) {
      table.add(
          List.of(
              feed.name(),
              feed.position(),
              feed.lagMillis() / 1_000 + " s",
              feed.expired() ? "expired" : feed.expires(),
              feed.keys()));
    }
    show(RecordJson.pretty(feeds), table);
  }
}
