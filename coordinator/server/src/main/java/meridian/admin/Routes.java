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
          Access.PUBLIC,
          READ_ONLY,
          Request.None.class,
          Format.json(HealthReport.class),
          "Health: 200 or 503");
  public static final Route<Request.None, String> METRICS =
      add(
          "GET",
          "/metrics",
          Access.MONITOR,
          READ_ONLY,
          Request.None.class,
          Format.PROMETHEUS,
          "Prometheus metrics");
  public static final Route<Request.None, NodeShards> SHARDS =
      add(
          "GET",
          "/shards",
          Access.STATUS,
          READ_ONLY,
          Request.None.class,
          Format.json(NodeShards.class),
          "Local replicas");
  public static final Route<Request.None, NodeStats> STATS =
      add(
          "GET",
          "/stats",
          Access.STATUS,
          READ_ONLY,
          Request.None.class,
          Format.compact(NodeStats.class),
          "Node statistics");
  public static final Route<HistoryRequest, NodeReport> REPORT =
      add(
          "GET",
          "/report",
          Access.PEER,
          READ_ONLY,
          HistoryRequest.class,
          Format.compact(NodeReport.class),
          "Health, statistics and history");
  public static final Route<HistoryRequest, ClusterStatus> STATUS =
      add(
          "GET",
          "/status",
          Access.USER,
          READ_ONLY,
          HistoryRequest.class,
          Format.compact(ClusterStatus.class),
          "Verdict, problems and all reports");
  public static final Route<Request.None, List<HotKey>> HOT_KEYS =
      add(
          "GET",
          "/hot-keys",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          HotKey.LINES,
          "Contended keys");
  public static final Route<ClusterRequest.PinLeader, String> PIN_LEADER =
      add(
          "POST",
          "/leaders/:shard",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.PinLeader.class,
          Format.TEXT,
          "Pin leader");
  public static final Route<Request.None, String> FINISH_UPGRADE =
      add(
          "POST",
          "/upgrade/finish",
          Access.ADMIN,
          AUDITED,
          Request.None.class,
          Format.TEXT,
          "Finish upgrade");
  public static final Route<Request.None, UpgradeStatus> UPGRADE =
      add(
          "GET",
          "/upgrade",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.compact(UpgradeStatus.class),
          "Versions and pending features");
  public static final Route<DebugRequest, SortedMap<String, String>> DEBUG =
      add(
          "GET",
          "/debug",
          Access.PEER_ADMIN,
          READ_ONLY,
          DebugRequest.class,
          Format.STRING_MAP,
          "Diagnostic files");
  public static final Route<VerifyRequest.Compare, Comparison> VERIFY =
      add(
          "POST",
          "/verify",
          Access.ADMIN,
          READ_ONLY,
          VerifyRequest.Compare.class,
          Format.compact(Comparison.class),
          "Compare replicas");
  public static final Route<VerifyRequest.Position, Comparison.Position> REPLICA_POSITION =
      add(
          "POST",
          "/verify/position",
          Access.PEER_ADMIN,
          READ_ONLY,
          VerifyRequest.Position.class,
          Format.compact(Comparison.Position.class),
          "Position of a local replica");
  public static final Route<VerifyRequest.Hashes, Comparison.Hashes> REPLICA_HASHES =
      add(
          "POST",
          "/verify/hashes",
          Access.PEER_ADMIN,
          READ_ONLY,
          VerifyRequest.Hashes.class,
          Format.compact(Comparison.Hashes.class),
          "Hashes of a local replica");
  public static final Route<Request.None, MapView> MAP =
      add(
          "GET",
          "/map",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.json(MapView.class),
          "Cluster map");
  public static final Route<Request.None, List<ClusterEvent>> EVENTS =
      add(
          "GET",
          "/map/events",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.list(ClusterEvent.class),
          "Recent events");
  public static final Route<ClusterRequest.Plan, List<MemberOrder>> PLAN =
      add(
          "POST",
          "/map/plan",
          Access.ADMIN,
          READ_ONLY,
          ClusterRequest.Plan.class,
          Format.list(MemberOrder.class),
          "Plan moves");
  public static final Route<ClusterRequest.Members, String> MEMBERS =
      add(
          "POST",
          "/map/members",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.Members.class,
          Format.TEXT,
          "Move replicas");
  public static final Route<ClusterRequest.NodeState, String> STATE =
      add(
          "POST",
          "/map/state",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.NodeState.class,
          Format.TEXT,
          "Set state");
  public static final Route<ClusterRequest.Rebuild, RebuildPlan> REBUILD =
      add(
          "POST",
          "/map/rebuild",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.Rebuild.class,
          Format.compact(RebuildPlan.class),
          "Rebuild shard");
  public static final Route<ClusterRequest.Split, MigrationPlan> SPLIT =
      add(
          "POST",
          "/map/split",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.Split.class,
          Format.compact(MigrationPlan.class),
          "Split shard");
  public static final Route<ClusterRequest.Merge, MigrationPlan> MERGE =
      add(
          "POST",
          "/map/merge",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.Merge.class,
          Format.compact(MigrationPlan.class),
          "Merge shards");
  public static final Route<ClusterRequest.CancelSplit, MigrationPlan> CANCEL_SPLIT =
      add(
          "POST",
          "/map/cancel-split",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.CancelSplit.class,
          Format.compact(MigrationPlan.class),
          "Cancel migration");
  public static final Route<AutomationSettings, String> AUTOMATION =
      add(
          "POST",
          "/map/automation",
          Access.ADMIN,
          AUDITED,
          AutomationSettings.class,
          Format.TEXT,
          "Configure automation");
  public static final Route<ClusterRequest.SetPolicy, String> POLICY =
      add(
          "POST",
          "/map/policy",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.SetPolicy.class,
          Format.TEXT,
          "Set placement or commit mode");
  public static final Route<ClusterRequest.Settings, SortedMap<String, String>> SETTINGS =
      add(
          "POST",
          "/map/settings",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.Settings.class,
          Format.STRING_MAP,
          "Live settings");
  public static final Route<Request.None, List<UserInfo>> USERS =
      add(
          "GET",
          "/users",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.list(UserInfo.class),
          "List users");
  public static final Route<UserRequest.Password, String> INIT_USERS =
      add(
          "POST",
          "/users/:name/init",
          Access.ADMIN,
          AUDITED,
          UserRequest.Password.class,
          Format.TEXT,
          "Enable authentication");
  public static final Route<UserRequest.AddUser, String> ADD_USER =
      add(
          "POST",
          "/users/:name/add",
          Access.ADMIN,
          AUDITED,
          UserRequest.AddUser.class,
          Format.TEXT,
          "Create user");
  public static final Route<UserRequest.Remove, String> REMOVE_USER =
      add(
          "POST",
          "/users/:name/remove",
          Access.ADMIN,
          AUDITED,
          UserRequest.Remove.class,
          Format.TEXT,
          "Remove user");
  public static final Route<UserRequest.Password, String> SET_PASSWORD =
      add(
          "POST",
          "/users/:name/password",
          Access.OWNER,
          AUDITED,
          UserRequest.Password.class,
          Format.TEXT,
          "Change password");
  public static final Route<UserRequest.Allow, String> ALLOW_USER =
      add(
          "POST",
          "/users/:name/allow",
          Access.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Allow.class,
          Format.TEXT,
          "Grant");
  public static final Route<UserRequest.Forbid, String> FORBID_USER =
      add(
          "POST",
          "/users/:name/forbid",
          Access.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Forbid.class,
          Format.TEXT,
          "Revoke");
  public static final Route<Request.None, List<RoleInfo>> ROLES =
      add(
          "GET",
          "/roles",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.list(RoleInfo.class),
          "List roles");
  public static final Route<UserRequest.Allow, String> ADD_ROLE =
      add(
          "POST",
          "/roles/:name/add",
          Access.ADMIN,
          AUDITED,
          UserRequest.Allow.class,
          Format.TEXT,
          "Create role");
  public static final Route<UserRequest.Remove, String> REMOVE_ROLE =
      add(
          "POST",
          "/roles/:name/remove",
          Access.ADMIN,
          AUDITED,
          UserRequest.Remove.class,
          Format.TEXT,
          "Remove role");
  public static final Route<UserRequest.Allow, String> ALLOW_ROLE =
      add(
          "POST",
          "/roles/:name/allow",
          Access.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Allow.class,
          Format.TEXT,
          "Grant");
  public static final Route<UserRequest.Forbid, String> FORBID_ROLE =
      add(
          "POST",
          "/roles/:name/forbid",
          Access.PREFIX_ADMIN,
          AUDITED,
          UserRequest.Forbid.class,
          Format.TEXT,
          "Revoke");
  public static final Route<Request.None, List<TokenInfo>> TOKENS =
      add(
          "GET",
          "/tokens",
          Access.USER,
          READ_ONLY,
          Request.None.class,
          Format.list(TokenInfo.class),
          "List tokens");
  public static final Route<UserRequest.AddToken, TokenInfo> ADD_TOKEN =
      add(
          "POST",
          "/tokens/:name/add",
          Access.OWNER,
          AUDITED,
          UserRequest.AddToken.class,
          Format.compact(TokenInfo.class),
          "Create token");
  public static final Route<UserRequest.RevokeToken, String> REVOKE_TOKEN =
      add(
          "POST",
          "/tokens/:name/revoke",
          Access.OWNER,
          AUDITED,
          UserRequest.RevokeToken.class,
          Format.TEXT,
          "Revoke token");

  public static final Route<Request.None, List<FeedInfo>> FEEDS =
      add(
          "GET",
          "/feeds",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.list(FeedInfo.class),
          "List change feeds");
  public static final Route<ClusterRequest.CreateFeed, String> CREATE_FEED =
      add(
          "POST",
          "/feeds/create",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.CreateFeed.class,
          Format.TEXT,
          "Create change feed");
  public static final Route<ClusterRequest.DropFeed, String> DROP_FEED =
      add(
          "POST",
          "/feeds/drop",
          Access.ADMIN,
          AUDITED,
          ClusterRequest.DropFeed.class,
          Format.TEXT,
          "Drop change feed");

  public static final Route<LedgerRequest.Status, LedgerStatus> LEDGER =
      add(
          "GET",
          "/ledger",
          Access.PEER_READER,
          READ_ONLY,
          LedgerRequest.Status.class,
          Format.compact(LedgerStatus.class),
          "A server's ledger heads");
  public static final Route<LedgerRequest.Segment, byte[]> LEDGER_SEGMENT =
      add(
          "GET",
          "/ledger/segment",
          Access.PEER_READER,
          READ_ONLY,
          LedgerRequest.Segment.class,
          Format.BASE64,
          "A ledger segment, in Base64");
  public static final Route<Request.None, byte[]> LEDGER_OFFER =
      add(
          "GET",
          "/ledger/offer",
          Access.PEER_READER,
          READ_ONLY,
          Request.None.class,
          Format.BINARY,
          "Heads and server addresses, for learners");
  public static final Route<ShareQuery, byte[]> LEDGER_SHARE =
      add(
          "GET",
          "/ledger/share",
          Access.PEER_READER,
          READ_ONLY,
          ShareQuery.class,
          Format.BINARY,
          "A share of a segment, for learners; empty if the server lacks it");
  public static final Route<LedgerRequest.Prune, String> LEDGER_PRUNE =
      add(
          "POST",
          "/ledger/prune",
          Access.PEER_ADMIN,
          AUDITED,
          LedgerRequest.Prune.class,
          Format.TEXT,
          "Delete a server's old blocks");

  public static final Route<Request.None, FederationStatus> FEDERATION =
      add(
          "GET",
          "/federation",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.json(FederationStatus.class),
          "A federated server's peers and shards");
  public static final Route<Request.None, List<FederationStatus.Evidence>> FEDERATION_EVIDENCE =
      add(
          "GET",
          "/federation/evidence",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.list(FederationStatus.Evidence.class),
          "Evidence of equivocation");
  public static final Route<Request.None, byte[]> FEDERATION_LINEAGE =
      add(
          "GET",
          "/federation/lineage",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.BASE64,
          "The configurations after the first with their certificates, in Base64");
  public static final Route<FederationRequest.Depose, String> FEDERATION_DEPOSE =
      add(
          "POST",
          "/federation/depose",
          Access.ADMIN,
          AUDITED,
          FederationRequest.Depose.class,
          Format.TEXT,
          "Request a view change");
  public static final Route<FederationRequest.Note, String> FEDERATION_NOTE =
      add(
          "POST",
          "/federation/note",
          Access.ADMIN,
          AUDITED,
          FederationRequest.Note.class,
          Format.TEXT,
          "Record the hash of a file");
  public static final Route<Request.None, FederationApprovals> FEDERATION_APPROVALS =
      add(
          "GET",
          "/federation/approvals",
          Access.ADMIN,
          READ_ONLY,
          Request.None.class,
          Format.json(FederationApprovals.class),
          "The approved configuration and pending approvals");
  public static final Route<FederationRequest.Approve, FederationApprovals> FEDERATION_APPROVE =
      add(
          "POST",
          "/federation/approve",
          Access.ADMIN,
          AUDITED,
          FederationRequest.Approve.class,
          Format.json(FederationApprovals.class),
          "Submit a signed approval of a configuration");

  private Routes() {}

  public static List<Route<?, ?>> all() {
    return List.copyOf(TABLE);
  }

  private static <Q extends Request, A> Route<Q, A> add(
      String method,
      String path,
      Access access,
      boolean isAudited,
      Class<Q> request,
      Format<A> answer,
      String summary) {
    var route = new Route<>(method, path, access, isAudited, request, answer, summary);
    TABLE.add(route);
    return route;
  }
}
