# Where each node is, and whether the cluster survives what it shall.

locals {
  # Region by region, which is the order of the cluster file. Where shards are depends on it.
  everywhere = flatten([
    for region, r in var.regions : [
      for i in range(r.nodes) : {
        region = region
        zone   = length(r.zones) == 0 ? "" : r.zones[i % length(r.zones)]
        joins  = i >= r.nodes - length(r.joins)
        id     = i >= r.nodes - length(r.joins) ? r.joins[i - r.nodes + length(r.joins)] : r.ids == null ? null : r.ids[i]
        # Clouds keep a network's first addresses for themselves.
        host = r.hosts != null ? r.hosts[i] : r.cidr == null ? "127.0.0.1" : cidrhost(
          cidrsubnet(r.cidr, local.zone_bits, i % max(1, length(r.zones))),
          10 + floor(i / max(1, length(r.zones)))
        )
      }
    ]
  ])

  # Nodes that join come last, so that they change nothing for those that the cluster began with.
  first  = [for place in local.everywhere : place if !place.joins]
  places = concat(local.first, [for place in local.everywhere : place if place.joins])
  ids    = [for i, place in local.places : coalesce(place.id, i + 1)]

  # A region's network is cut into as many parts as it may have zones, so that one more moves nobody.
  zone_bits = 3

  on_one_machine = alltrue([for r in var.regions : r.cidr == null && r.hosts == null])
  port_last      = local.on_one_machine ? max(local.ids...) - 1 : 0

  # The first server of each machine.
  originals = [
    for i, place in local.places : merge(place, {
      id          = local.ids[i]
      machine     = local.names[i]
      replaces    = false
      active      = !contains(var.retired, local.names[i]) && !contains(keys(var.replaced), local.names[i])
      port        = var.port + (local.on_one_machine ? local.ids[i] - 1 : 0)
      health_port = var.health_port + (local.on_one_machine ? local.ids[i] - 1 : 0)
      gateways    = { for protocol, port in var.gateways : protocol => port + (local.on_one_machine ? local.ids[i] - 1 : 0) }
      # As a host stands before a port.
      at = strcontains(place.host, ":") ? "[${place.host}]" : place.host
    })
  ]

  # A server with a new disk joins under a new number, at the address of the one that it replaces.
  nodes = concat(local.originals, [
    for node in local.originals : merge(node, {
      id       = var.replaced[node.machine]
      joins    = true
      replaces = true
      active   = !contains(var.retired, node.machine)
    }) if contains(keys(var.replaced), node.machine)
  ])

  active = [for node in local.nodes : node if node.active]

  nearest_first = {
    for region in keys(var.regions) : region => concat(
      [for node in local.active : node if node.region == region],
      [for node in local.active : node if node.region != region]
    )
  }

  gateway_urls = {
    for protocol in ["http", "etcd"] : protocol => {
      for region, nodes in local.nearest_first : region =>
      [for node in nodes : "${var.tls ? "https" : "http"}://${node.at}:${node.gateways[protocol]}"] if contains(keys(var.gateways), protocol)
    }
  }
}

# The server has each shard's replicas take turns over the regions, beginning with another one for each
# shard, and within a region with another node each time round. This is the same rule, to see what one
# failure takes away.
locals {
  names = [for id in local.ids : "n${id}"]

  by_region = [
    for region in distinct(local.first[*].region) : [for i, place in local.first : local.names[i] if place.region == region]
  ]

  # The nodes of each shard, first the one that leads it in the beginning.
  shards = [
    for shard in range(var.shards) : slice(flatten([
      for round in range(var.replicas) : [
        for turn in range(length(local.by_region)) : [
          for nodes in [local.by_region[(shard + turn) % length(local.by_region)]] :
          nodes[(floor(shard / length(local.by_region)) + round) % length(nodes)] if round < length(nodes)
        ]
      ]
    ]), 0, var.replicas)
  ]

  # Where each node is.
  place_of = {
    region = { for i, place in local.places : local.names[i] => place.region }
    zone   = { for i, place in local.places : local.names[i] => join("/", compact([place.region, place.zone])) }
  }

  # How shards are spread over regions, and over zones. Many are spread alike.
  spreads = {
    for kind, place_of in local.place_of : kind => distinct([
      for nodes in local.shards : jsonencode(sort([for node in nodes : place_of[node]]))
    ])
  }

  # The regions, and the zones, with so many replicas of a shard that the others are no majority.
  minority = (var.replicas - 1) / 2
  too_full = {
    for kind, spreads in local.spreads : kind => distinct(flatten([
      for spread in spreads : [
        for place, there in { for place in jsondecode(spread) : place => place... } : place if length(there) > local.minority
      ]
    ]))
  }

  remedy = {
    region = (
      var.replicas == 1 ? "One replica tolerates no failure: set replicas to 3." :
      length(local.by_region) < 3
      ? "To survive the loss of a region a cluster needs three of them, since one of two holds half of everything or more: add a region, or have it survive the loss of a \"zone\"."
      : "A majority of some shard's replicas would be lost with ${join(" or ", local.too_full.region)}: give the other regions more nodes, or ask for fewer replicas."
    )
    zone = (
      var.replicas == 1 ? "One replica tolerates no failure: set replicas to 3." :
      "A majority of some shard's replicas would be lost with ${join(" or ", local.too_full.zone)}: name three zones or more in a region that stands alone, and give each as many nodes as the others."
    )
  }
}

# A name in each region for all its nodes, as DNS takes it.
locals {
  domain = "${trim(lower(replace(var.name, "/[^A-Za-z0-9]+/", "-")), "-")}.internal"
}

# The files, as the server reads them. JSON is YAML too, and keeps a text a text whatever is in it.
locals {
  cluster_file = join("\n", concat(
    ["cluster: ${jsonencode(var.name)}", "nodes:"],
    [for node in local.nodes : "  - ${jsonencode({ id = node.id, region = node.region, host = node.host, port = node.port })}" if !node.joins],
    ["shards: ${jsonencode({ spread = var.shards, replicas = var.replicas })}"],
    length(var.leaders) == 0 ? [] : ["leaders: ${jsonencode(var.leaders)}"],
    length(var.clocks) == 0 ? [] : ["clocks: ${jsonencode(var.clocks)}"],
    [""]
  ))

  node_files = [
    for node in local.nodes : join("\n", concat(
      [
        "cluster: cluster.yaml",
        "node: ${node.id}",
        "health: ${jsonencode("${node.at}:${node.health_port}")}",
      ],
      !node.joins ? [] : [
        # Only earlier machines, so that this file stays the same when more nodes join.
        "join: ${jsonencode(join(",", [
          for other in local.originals : "${other.at}:${other.port}" if other.id < node.id && other.machine != node.machine
        ]))}",
        "region: ${jsonencode(node.region)}",
        "listen: ${jsonencode("${node.at}:${node.port}")}",
      ],
      ["require-init: true"], # for a server that still runs release 0.5.0
      node.replaces ? ["replaces: ${node.machine}"] : [],
      var.tls ? ["tls: certs/node${node.id}", "health-tls: true", "health-token-file: certs/health.token"] : [],
      var.insecure ? ["insecure: true"] : [],
      var.encrypt_storage ? ["storage-key-file: certs/storage${node.id}.secret"] : [],
      [for protocol, port in node.gateways : "${protocol}: ${jsonencode("${node.at}:${port}")}"],
      var.tls && length(var.gateways) > 0 ? ["gateway-tls: certs/gateway${node.id}"] : [],
      [for key, value in var.settings : "${jsonencode(key)}: ${jsonencode(value)}"],
      [""]
    ))
  ]
}
