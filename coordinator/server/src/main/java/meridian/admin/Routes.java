package meridian.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// The route table, which the server, the commands and the reference page share.
public final class Routes {
  private static final boolean AUDITED = true;
  private static final boolean READ_ONLY = false;
  private static final List<Route<?, ?>> TABLE = new ArrayList<>();

  public static final Route<Request.None, HealthReport> HEALTH =
      add(
          "GET",
          "/healthz",
          RouteAccess.PUBLIC,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.json(HealthReport.class),
          "Health: 200 or 503");
  public static final Route<Request.None, String> METRICS =
      add(
          "GET",
          "/metrics",
          RouteAccess.MONITOR,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.PROMETHEUS,
          "Prometheus metrics");
  public static final Route<Request.None, NodeShards> SHARDS =
      add(
          "GET",
          "/shards",
          RouteAccess.STATUS,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.json(NodeShards.class),
          "Local replicas");
  public static final Route<Request.None, NodeStats> STATS =
      add(
          "GET",
          "/stats",
          RouteAccess.STATUS,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.compact(NodeStats.class),
          "Node statistics");
  public static final Route<HistoryRequest, NodeReport> REPORT =
      add(
          "GET",
          "/report",
          RouteAccess.PEER,
          READ_ONLY,
          HistoryRequest.class,
          ResponseFormat.compact(NodeReport.class),
          "Health, statistics and history");
  public static final Route<HistoryRequest, ClusterStatus> STATUS =
      add(
          "GET",
          "/status",
          RouteAccess.USER,
          READ_ONLY,
          HistoryRequest.class,
          ResponseFormat.compact(ClusterStatus.class),
          "Verdict, problems and all reports");
  public static final Route<Request.None, List<HotKey>> HOT_KEYS =
      add(
          "GET",
          "/hot-keys",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          HotKey.LINES,
          "Contended keys");
  public static final Route<SqlRequest.Show, SqlActivity> SQL_ACTIVITY =
      add(
          "POST",
          "/sql/activity",
          RouteAccess.PEER,
          READ_ONLY,
          SqlRequest.Show.class,
          ResponseFormat.compact(SqlActivity.class),
          "SQL sessions and statement statistics");
  public static final Route<SqlRequest.Cancel, SqlActivity> SQL_CANCEL =
      add(
          "POST",
          "/sql/cancel",
          RouteAccess.PEER,
          AUDITED,
          SqlRequest.Cancel.class,
          ResponseFormat.compact(SqlActivity.class),
          "Cancel a statement");
  public static final Route<SqlRequest.CancelKey, String> SQL_CANCEL_KEY =
      add(
          "POST",
          "/sql/cancel-key",
          RouteAccess.GATEWAY,
          READ_ONLY,
          SqlRequest.CancelKey.class,
          ResponseFormat.TEXT,
          "Forward a client's cancel request");
  public static final Route<SqlRequest.Tables, List<TableInfo>> SQL_TABLES =
      add(
          "POST",
          "/sql/tables",
          RouteAccess.PEER,
          READ_ONLY,
          SqlRequest.Tables.class,
          ResponseFormat.list(TableInfo.class),
          "The SQL tables that the user may read, and their sizes");
  public static final Route<SqlRequest.KeyNames, SortedMap<String, String>> SQL_KEY_NAMES =
      add(
          "POST",
          "/sql/key-names",
          RouteAccess.ADMIN,
          READ_ONLY,
          SqlRequest.KeyNames.class,
          ResponseFormat.STRING_MAP,
          "Readable forms of SQL keys");
  public static final Route<SqlRequest.Poll, SqlRequest.Next> SQL_POLL =
      add(
          "POST",
          "/sql/poll",
          RouteAccess.GATEWAY,
          READ_ONLY,
          SqlRequest.Poll.class,
          ResponseFormat.compact(SqlRequest.Next.class),
          "Questions for a gateway");
  public static final Route<Request.None, Serving> SERVING =
      add(
          "GET",
          "/serving",
          RouteAccess.GATEWAY,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.compact(Serving.class),
          "Whether the node is cut off");
  public static final Route<ClusterRequest.PinLeader, String> PIN_LEADER =
      add(
          "POST",
          "/leaders/:shard",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.PinLeader.class,
          ResponseFormat.TEXT,
          "Pin leader");
  public static final Route<ClusterRequest.Init, String> INIT =
      add(
          "POST",
          "/init",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.Init.class,
          ResponseFormat.TEXT,
          "Create the cluster");
  public static final Route<Request.None, String> FINISH_UPGRADE =
      add(
          "POST",
          "/upgrade/finish",
          RouteAccess.ADMIN,
          AUDITED,
          Request.None.class,
          ResponseFormat.TEXT,
          "Finish upgrade");
  public static final Route<Request.None, UpgradeStatus> UPGRADE =
      add(
          "GET",
          "/upgrade",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.compact(UpgradeStatus.class),
          "Versions and pending features");
  public static final Route<DebugRequest, SortedMap<String, String>> DEBUG =
      add(
          "GET",
          "/debug",
          RouteAccess.PEER_ADMIN,
          READ_ONLY,
          DebugRequest.class,
          ResponseFormat.STRING_MAP,
          "Diagnostic files");
  public static final Route<VerifyRequest.Compare, Comparison> VERIFY =
      add(
          "POST",
          "/verify",
          RouteAccess.ADMIN,
          READ_ONLY,
          VerifyRequest.Compare.class,
          ResponseFormat.compact(Comparison.class),
          "Compare replicas");
  public static final Route<VerifyRequest.Position, Comparison.Position> REPLICA_POSITION =
      add(
          "POST",
          "/verify/position",
          RouteAccess.PEER_ADMIN,
          READ_ONLY,
          VerifyRequest.Position.class,
          ResponseFormat.compact(Comparison.Position.class),
          "Position of a local replica");
  public static final Route<VerifyRequest.Hashes, Comparison.Hashes> REPLICA_HASHES =
      add(
          "POST",
          "/verify/hashes",
          RouteAccess.PEER_ADMIN,
          READ_ONLY,
          VerifyRequest.Hashes.class,
          ResponseFormat.compact(Comparison.Hashes.class),
          "Hashes of a local replica");
  public static final Route<ClusterRequest.Compact, Compaction> COMPACT =
      add(
          "POST",
          "/compact",
          RouteAccess.PEER_ADMIN,
          AUDITED,
          ClusterRequest.Compact.class,
          ResponseFormat.compact(Compaction.class),
          "Compact a key range on a node");
  public static final Route<ClusterRequest.CompactionOf, Compaction> COMPACTION =
      add(
          "GET",
          "/compaction",
          RouteAccess.PEER_ADMIN,
          READ_ONLY,
          ClusterRequest.CompactionOf.class,
          ResponseFormat.compact(Compaction.class),
          "Progress of a node's compactions");
  public static final Route<Request.None, MapView> MAP =
      add(
          "GET",
          "/map",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.json(MapView.class),
          "Cluster map");
  public static final Route<Request.None, List<ClusterEvent>> EVENTS =
      add(
          "GET",
          "/map/events",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.list(ClusterEvent.class),
          "Recent events");
  public static final Route<ClusterRequest.Plan, List<MemberOrder>> PLAN =
      add(
          "POST",
          "/map/plan",
          RouteAccess.ADMIN,
          READ_ONLY,
          ClusterRequest.Plan.class,
          ResponseFormat.list(MemberOrder.class),
          "Plan moves");
  public static final Route<ClusterRequest.Members, String> MEMBERS =
      add(
          "POST",
          "/map/members",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.Members.class,
          ResponseFormat.TEXT,
          "Move replicas");
  public static final Route<ClusterRequest.NodeState, String> STATE =
      add(
          "POST",
          "/map/state",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.NodeState.class,
          ResponseFormat.TEXT,
          "Set state");
  public static final Route<ClusterRequest.Rebuild, RebuildPlan> REBUILD =
      add(
          "POST",
          "/map/rebuild",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.Rebuild.class,
          ResponseFormat.compact(RebuildPlan.class),
          "Rebuild shard");
  public static final Route<ClusterRequest.Recover, RecoveryReport> RECOVER =
      add(
          "POST",
          "/map/recover",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.Recover.class,
          ResponseFormat.compact(RecoveryReport.class),
          "Plan a recovery, or take its next step");
  public static final Route<ClusterRequest.Split, MigrationPlan> SPLIT =
      add(
          "POST",
          "/map/split",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.Split.class,
          ResponseFormat.compact(MigrationPlan.class),
          "Split shard");
  public static final Route<ClusterRequest.Merge, MigrationPlan> MERGE =
      add(
          "POST",
          "/map/merge",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.Merge.class,
          ResponseFormat.compact(MigrationPlan.class),
          "Merge shards");
  public static final Route<ClusterRequest.CancelSplit, MigrationPlan> CANCEL_SPLIT =
      add(
          "POST",
          "/map/cancel-split",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.CancelSplit.class,
          ResponseFormat.compact(MigrationPlan.class),
          "Cancel migration");
  public static final Route<AutomationSettings, String> AUTOMATION =
      add(
          "POST",
          "/map/automation",
          RouteAccess.ADMIN,
          AUDITED,
          AutomationSettings.class,
          ResponseFormat.TEXT,
          "Configure automation");
  public static final Route<ClusterRequest.SetPolicy, String> POLICY =
      add(
          "POST",
          "/map/policy",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.SetPolicy.class,
          ResponseFormat.TEXT,
          "Set placement or commit mode");
  public static final Route<ClusterRequest.Settings, SortedMap<String, String>> SETTINGS =
      add(
          "POST",
          "/map/settings",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.Settings.class,
          ResponseFormat.STRING_MAP,
          "Live settings");
  public static final Route<Request.None, List<UserInfo>> USERS =
      add(
          "GET",
          "/users",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.list(UserInfo.class),
          "List users");
  public static final Route<UserRequest.Password, String> INIT_USERS =
      add(
          "POST",
          "/users/:name/init",
          RouteAccess.ADMIN,
          AUDITED,
          UserRequest.Password.class,
          ResponseFormat.TEXT,
          "Enable authentication");
  public static final Route<UserRequest.AddUser, String> ADD_USER =
      add(
          "POST",
          "/users/:name/add",
          RouteAccess.ADMIN,
          AUDITED,
          UserRequest.AddUser.class,
          ResponseFormat.TEXT,
          "Create user");
  public static final Route<UserRequest.AddUser, String> ADD_USER_ONCE =
      add(
          "POST",
          "/users/:name/add-once",
          RouteAccess.ADMIN,
          AUDITED,
          UserRequest.AddUser.class,
          ResponseFormat.TEXT,
          "Create user, unless the name was ever used");
  public static final Route<UserRequest.Remove, String> REMOVE_USER =
      add(
          "POST",
          "/users/:name/remove",
          RouteAccess.ADMIN,
          AUDITED,
          UserRequest.Remove.class,
          ResponseFormat.TEXT,
          "Remove user");
  public static final Route<UserRequest.Password, String> SET_PASSWORD =
      add(
          "POST",
          "/users/:name/password",
          RouteAccess.OWNER,
          AUDITED,
          UserRequest.Password.class,
          ResponseFormat.TEXT,
          "Change password");
  public static final Route<UserRequest.Allow, String> ALLOW_USER =
      add(
          "POST",
          "/users/:name/allow",
          RouteAccess.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Allow.class,
          ResponseFormat.TEXT,
          "Grant");
  public static final Route<UserRequest.Forbid, String> FORBID_USER =
      add(
          "POST",
          "/users/:name/forbid",
          RouteAccess.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Forbid.class,
          ResponseFormat.TEXT,
          "Revoke");
  public static final Route<Request.None, List<RoleInfo>> ROLES =
      add(
          "GET",
          "/roles",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.list(RoleInfo.class),
          "List roles");
  public static final Route<UserRequest.Allow, String> ADD_ROLE =
      add(
          "POST",
          "/roles/:name/add",
          RouteAccess.ADMIN,
          AUDITED,
          UserRequest.Allow.class,
          ResponseFormat.TEXT,
          "Create role");
  public static final Route<UserRequest.Remove, String> REMOVE_ROLE =
      add(
          "POST",
          "/roles/:name/remove",
          RouteAccess.ADMIN,
          AUDITED,
          UserRequest.Remove.class,
          ResponseFormat.TEXT,
          "Remove role");
  public static final Route<UserRequest.Allow, String> ALLOW_ROLE =
      add(
          "POST",
          "/roles/:name/allow",
          RouteAccess.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Allow.class,
          ResponseFormat.TEXT,
          "Grant");
  public static final Route<UserRequest.Forbid, String> FORBID_ROLE =
      add(
          "POST",
          "/roles/:name/forbid",
          RouteAccess.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Forbid.class,
          ResponseFormat.TEXT,
          "Revoke");
  public static final Route<Request.None, List<TokenInfo>> TOKENS =
      add(
          "GET",
          "/tokens",
          RouteAccess.USER,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.list(TokenInfo.class),
          "List tokens");
  public static final Route<UserRequest.AddToken, TokenInfo> ADD_TOKEN =
      add(
          "POST",
          "/tokens/:name/add",
          RouteAccess.OWNER,
          AUDITED,
          UserRequest.AddToken.class,
          ResponseFormat.compact(TokenInfo.class),
          "Create token");
  public static final Route<UserRequest.RevokeToken, String> REVOKE_TOKEN =
      add(
          "POST",
          "/tokens/:name/revoke",
          RouteAccess.OWNER,
          AUDITED,
          UserRequest.RevokeToken.class,
          ResponseFormat.TEXT,
          "Revoke token");

  public static final Route<Request.None, List<FeedInfo>> FEEDS =
      add(
          "GET",
          "/feeds",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.list(FeedInfo.class),
          "List change feeds");
  public static final Route<ClusterRequest.CreateFeed, String> CREATE_FEED =
      add(
          "POST",
          "/feeds/create",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.CreateFeed.class,
          ResponseFormat.TEXT,
          "Create change feed");
  public static final Route<ClusterRequest.DropFeed, String> DROP_FEED =
      add(
          "POST",
          "/feeds/drop",
          RouteAccess.ADMIN,
          AUDITED,
          ClusterRequest.DropFeed.class,
          ResponseFormat.TEXT,
          "Drop change feed");

  public static final Route<LedgerRequest.Status, LedgerStatus> LEDGER =
      add(
          "GET",
          "/ledger",
          RouteAccess.PEER_READER,
          READ_ONLY,
          LedgerRequest.Status.class,
          ResponseFormat.compact(LedgerStatus.class),
          "A server's ledger heads");
  public static final Route<LedgerRequest.Segment, byte[]> LEDGER_SEGMENT =
      add(
          "GET",
          "/ledger/segment",
          RouteAccess.PEER_READER,
          READ_ONLY,
          LedgerRequest.Segment.class,
          ResponseFormat.BASE64,
          "A ledger segment, in Base64");
  public static final Route<Request.None, byte[]> LEDGER_OFFER =
      add(
          "GET",
          "/ledger/offer",
          RouteAccess.PEER_READER,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.BINARY,
          "Heads and server addresses, for learners");
  public static final Route<ShareQuery, byte[]> LEDGER_SHARE =
      add(
          "GET",
          "/ledger/share",
          RouteAccess.PEER_READER,
          READ_ONLY,
          ShareQuery.class,
          ResponseFormat.BINARY,
          "A share of a segment, for learners; empty if the server lacks it");
  public static final Route<LedgerRequest.Prune, String> LEDGER_PRUNE =
      add(
          "POST",
          "/ledger/prune",
          RouteAccess.PEER_ADMIN,
          AUDITED,
          LedgerRequest.Prune.class,
          ResponseFormat.TEXT,
          "Delete a server's old blocks");

  public static final Route<Request.None, FederationStatus> FEDERATION =
      add(
          "GET",
          "/federation",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.json(FederationStatus.class),
          "A federated server's peers and shards");
  public static final Route<Request.None, List<FederationStatus.Evidence>> FEDERATION_EVIDENCE =
      add(
          "GET",
          "/federation/evidence",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.list(FederationStatus.Evidence.class),
          "Evidence of equivocation");
  public static final Route<Request.None, byte[]> FEDERATION_LINEAGE =
      add(
          "GET",
          "/federation/lineage",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.BASE64,
          "The configurations after the first with their certificates, in Base64");
  public static final Route<FederationRequest.Blocks, byte[]> FEDERATION_BLOCKS =
      add(
          "GET",
          "/federation/blocks",
          RouteAccess.PEER_READER,
          READ_ONLY,
          FederationRequest.Blocks.class,
          ResponseFormat.BINARY,
          "Certified blocks, for learners; empty if the server has none from that height");
  public static final Route<FederationRequest.Depose, String> FEDERATION_DEPOSE =
      add(
          "POST",
          "/federation/depose",
          RouteAccess.ADMIN,
          AUDITED,
          FederationRequest.Depose.class,
          ResponseFormat.TEXT,
          "Request a view change");
  public static final Route<FederationRequest.Note, String> FEDERATION_NOTE =
      add(
          "POST",
          "/federation/note",
          RouteAccess.ADMIN,
          AUDITED,
          FederationRequest.Note.class,
          ResponseFormat.TEXT,
          "Record the hash of a file");
  public static final Route<Request.None, FederationApprovals> FEDERATION_APPROVALS =
      add(
          "GET",
          "/federation/approvals",
          RouteAccess.ADMIN,
          READ_ONLY,
          Request.None.class,
          ResponseFormat.json(FederationApprovals.class),
          "The approved configuration and pending approvals");
  public static final Route<FederationRequest.Approve, FederationApprovals> FEDERATION_APPROVE =
      add(
          "POST",
          "/federation/approve",
          RouteAccess.ADMIN,
          AUDITED,
          FederationRequest.Approve.class,
          ResponseFormat.json(FederationApprovals.class),
          "Submit a signed approval of a configuration");

  private Routes() {}

  public static List<Route<?, ?>> all() {
    return List.copyOf(TABLE);
  }

  private static <Q extends Request, A> Route<Q, A> add(
      String method,
      String path,
      RouteAccess access,
      boolean isAudited,
      Class<Q> request,
      ResponseFormat<A> answer,
      String summary) {
    var route = new Route<>(method, path, access, isAudited, request, answer, summary);
    TABLE.add(route);
    return route;
  }
}
