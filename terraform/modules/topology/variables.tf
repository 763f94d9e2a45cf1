variable "name" {
  description = "The cluster's name."
  type        = string
  nullable    = false

  validation {
    condition     = can(regex("^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$", var.name))
    error_message = "A cluster's name must have up to 63 letters, digits, '.', '_' and '-', and begin with a letter or digit."
  }
}

variable "regions" {
  description = <<-EOT
    Each region with how many nodes it has, and its zones, over which they are spread round-robin. Nodes get
    addresses in the region's network `cidr`, such as 10.1.0.0/16, or are at `hosts` that you name. Without
    both, all nodes are on the loopback address of one machine. Nodes are numbered from 1 on, in the order
    of the regions' names; `ids` numbers them otherwise. Nodes that are added to a running cluster count among
    `nodes` too, and `joins` gives each a number that no node has had.
  EOT
  type = map(object({
    nodes = number
    zones = optional(list(string), [])
    cidr  = optional(string)
    hosts = optional(list(string))
    ids   = optional(list(number))
    joins = optional(list(number), [])
  }))
  nullable = false

  validation {
    condition     = length(var.regions) > 0 && alltrue([for r in var.regions : r.nodes >= 1 && floor(r.nodes) == r.nodes])
    error_message = "A cluster needs at least one region, each with at least one node: set nodes to a positive whole number, or leave the region out."
  }
  validation {
    condition     = sum(concat([0], [for r in var.regions : r.nodes])) <= 1000
    error_message = "A cluster has at most 1000 nodes: ask for fewer."
  }
  validation {
    condition     = alltrue([for name, r in var.regions : trimspace(name) != ""])
    error_message = "A region's name must not be blank."
  }
  validation {
    condition     = alltrue([for r in var.regions : length(r.zones) <= 8 && length(distinct(r.zones)) == length(r.zones)])
    error_message = "A region can have at most 8 zones, without duplicates."
  }
  validation {
    condition     = length(distinct([for r in var.regions : r.ids == null if r.nodes > length(r.joins)])) <= 1
    error_message = "Either every region numbers its nodes, or none: set ids in all of them, or leave them out."
  }
  validation {
    condition     = alltrue([for r in var.regions : r.ids == null ? true : length(r.ids) == r.nodes - length(r.joins)])
    error_message = "A region that numbers its nodes needs as many ids as nodes: give each node one."
  }
  validation {
    condition     = alltrue([for r in var.regions : length(r.joins) <= r.nodes])
    error_message = "Nodes that join count among a region's nodes: raise nodes by one for each number in joins."
  }
  validation {
    condition = alltrue([
      for joins in [flatten([for r in var.regions : r.joins])] : length(distinct(joins)) == length(joins) && alltrue([
        for id in joins : id <= 65535 && floor(id) == id && id > max(
          sum([for r in var.regions : r.nodes - length(r.joins)]), flatten([for r in var.regions : coalesce(r.ids, [])])...
        )
      ])
    ])
    error_message = "A node that joins needs a unique whole number, above those of the first nodes and up to 65535."
  }
  validation {
    condition     = alltrue([for id in flatten([for r in var.regions : coalesce(r.ids, [])]) : id >= 1 && id <= 65535 && floor(id) == id])
    error_message = "A node's id must be a whole number from 1 to 65535."
  }
  validation {
    condition = (
      length(distinct(flatten([for r in var.regions : coalesce(r.ids, [])]))) == length(flatten([for r in var.regions : coalesce(r.ids, [])]))
    )
    error_message = "Two nodes have the same id: give each its own."
  }
  validation {
    condition     = length(distinct([for r in var.regions : "${r.cidr == null} ${r.hosts == null}"])) <= 1 && alltrue([for r in var.regions : r.cidr == null || r.hosts == null])
    error_message = "Nodes are either in networks, or at hosts that you name, or all on this machine: set cidr in every region, or hosts in every region, or neither."
  }
  validation {
    condition     = alltrue([for r in var.regions : r.hosts == null ? true : length(r.hosts) == r.nodes])
    error_message = "A region that names hosts needs as many of them as nodes: name one for each."
  }
  validation {
    condition     = length(distinct(flatten([for r in var.regions : coalesce(r.hosts, [])]))) == length(flatten([for r in var.regions : coalesce(r.hosts, [])]))
    error_message = "Two nodes are at the same host: name another one."
  }
  validation {
    condition = alltrue([
      for r in var.regions : r.cidr == null ? true : try(
        !strcontains(r.cidr, ":") && cidrhost(r.cidr, 0) == split("/", r.cidr)[0] && split("/", r.cidr)[1] <= 24, false
      )
    ])
    error_message = "A region's network must be an IPv4 network of 256 addresses or more, written with its first address: 10.1.0.0/16."
  }
  validation {
    condition = alltrue([
      for r in var.regions : r.cidr == null ? true : try(
        ceil(r.nodes / max(1, length(r.zones))) <= pow(2, 29 - split("/", r.cidr)[1]) - 12, true
      )
    ])
    error_message = "A region's network is divided into eight subnets, one for each possible zone, and a subnet is too small for this many nodes: give the region a larger network, or more zones."
  }
  validation {
    # Two networks overlap if they are one when both are as large as the larger of them.
    condition = alltrue(flatten([
      for i, a in [for r in var.regions : split("/", r.cidr) if r.cidr != null] : [
        for j, b in [for r in var.regions : split("/", r.cidr) if r.cidr != null] : try(
          cidrhost("${a[0]}/${min(a[1], b[1])}", 0) != cidrhost("${b[0]}/${min(a[1], b[1])}", 0), true
        ) if i < j
      ]
    ]))
    error_message = "Two regions have networks that overlap, so their nodes could not reach each other: give each a network of its own."
  }
}

variable "replaced" {
  description = "By machine whose disk was lost, the number of the server that takes its place with a new disk, as in { n3 = 7 }. A machine keeps the name of its first server. If it loses that disk too, raise the number."
  type        = map(number)
  default     = {}
  nullable    = false

  validation {
    condition     = length(setsubtract(keys(var.replaced), local.names)) == 0
    error_message = "The keys of replaced are machines of the topology, named after their first server: { n3 = 7 }."
  }
  validation {
    condition = length(distinct(values(var.replaced))) == length(var.replaced) && alltrue([
      for machine, id in var.replaced : floor(id) == id && id <= 65535 && !contains(local.ids, id)
      && id > max(try(tonumber(trimprefix(machine, "n")), 0), slice(local.ids, 0, length(local.first))...)
    ])
    error_message = "A replacement needs a whole number that no server has had, up to 65535, above that of its machine and those of the first nodes."
  }
}

variable "retired" {
  description = "Machines that have left the cluster permanently, such as [\"n2\"]. They stay in `regions`, so that the other nodes keep their numbers and addresses."
  type        = set(string)
  default     = []
  nullable    = false

  validation {
    condition     = length(setsubtract(var.retired, local.names)) == 0 && length(var.retired) < length(local.names)
    error_message = "Only some of the topology's machines can retire: name them like \"n4\", and leave them in regions."
  }
}

variable "shards" {
  description = "The initial number of shards: half for tuple keys, half for text keys."
  type        = number
  default     = 6
  nullable    = false

  validation {
    condition     = var.shards >= 1 && var.shards <= 1000 && floor(var.shards) == var.shards
    error_message = "A cluster must have 1 to 1000 shards."
  }
}

variable "replicas" {
  description = "The number of replicas per shard; must be odd."
  type        = number
  default     = 3
  nullable    = false

  validation {
    condition     = contains([1, 3, 5, 7, 9], var.replicas)
    error_message = "A shard must have 1, 3, 5, 7 or 9 replicas: an even number survives no more failures than one fewer would."
  }
  validation {
    condition     = var.replicas <= sum(concat([0], [for r in var.regions : r.nodes - length(r.joins)]))
    error_message = "Each replica of a shard needs its own node, and there are fewer nodes than replicas: add nodes, or ask for fewer replicas."
  }
}

variable "survive" {
  description = "The failure domain whose loss leaves every key readable and writable: a `zone` or a whole `region`. A region that names no zones counts as one zone."
  type        = string
  default     = "region"
  nullable    = false

  validation {
    condition     = contains(["zone", "region"], var.survive)
    error_message = "survive must be \"zone\" or \"region\"."
  }
  validation {
    condition     = try(length(local.too_full[var.survive]) == 0, true)
    error_message = try(local.remedy[var.survive], "")
  }
}

variable "port" {
  description = "The port for clients and peers. On one machine node 1 has this port, node 2 the next, and so on."
  type        = number
  default     = 7101
  nullable    = false

  validation {
    condition     = var.port >= 1 && var.port + local.port_last <= 65535 && floor(var.port) == var.port
    error_message = "A port must be a whole number from 1 to 65535, and on one machine each node needs one of its own, from this one on: choose a lower one."
  }
}

variable "health_port" {
  description = "The port for health checks and metrics. On one machine the nodes use consecutive ports, as with `port`."
  type        = number
  default     = 8101
  nullable    = false

  validation {
    condition     = var.health_port >= 1 && var.health_port + local.port_last <= 65535 && floor(var.health_port) == var.health_port
    error_message = "A port must be a whole number from 1 to 65535, and on one machine each node needs one of its own, from this one on: choose a lower one."
  }
  validation {
    condition     = abs(var.health_port - var.port) > local.port_last
    error_message = "The port ranges overlap: keep port and health_port at least as far apart as there are nodes on this machine."
  }
}

variable "gateways" {
  description = "The ports of a gateway beside each node, as in { postgres = 5432, http = 6101, etcd = 2379 }; none by default. On one machine the nodes use consecutive ports, as with `port`."
  type        = map(number)
  default     = {}
  nullable    = false

  validation {
    condition     = length(setsubtract(keys(var.gateways), ["postgres", "http", "etcd"])) == 0
    error_message = "The keys of gateways are postgres, http and etcd: gateways = { postgres = 5432, http = 6101, etcd = 2379 }."
  }
  validation {
    condition     = alltrue([for port in var.gateways : try(port >= 1024 && port + local.port_last <= 65535 && floor(port) == port, false)])
    error_message = "A gateway runs unprivileged, so its ports must be whole numbers from 1024 to 65535."
  }
  validation {
    condition = try(alltrue(flatten([
      for protocol, port in var.gateways : [
        for name, other in merge(var.gateways, { port = var.port, health = var.health_port }) :
        name == protocol || abs(other - port) > local.port_last
      ]
    ])), true)
    error_message = "The port ranges overlap: keep the gateways' ports, port and health_port at least as far apart as there are nodes on this machine."
  }
}

variable "leaders" {
  description = "The cluster file's `leaders` section, as in { follow-load = true }."
  type        = any
  default     = {}
  nullable    = false

  validation {
    condition     = can(keys(var.leaders))
    error_message = "Expected a map: leaders = { follow-load = true }."
  }
}

variable "clocks" {
  description = "The cluster file's `clocks` section, as in { bound = \"10ms\" }."
  type        = any
  default     = {}
  nullable    = false

  validation {
    condition     = can(keys(var.clocks))
    error_message = "Expected a map: clocks = { bound = \"10ms\" }."
  }
}

variable "tls" {
  description = "Whether nodes and clients use TLS, and metrics require a token. Each node then reads ca.crt, health.token, and node1.crt and node1.key with its own number, in the directory certs beside its file."
  type        = bool
  default     = true
  nullable    = false
}

variable "insecure" {
  description = "Lets nodes without TLS listen beyond loopback. Any client that reaches them can then read and write everything."
  type        = bool
  default     = false
  nullable    = false

  validation {
    condition     = var.insecure || var.tls || alltrue([for r in var.regions : r.cidr == null && r.hosts == null])
    error_message = "Without TLS, any client that reaches these machines can read and write everything: remove tls = false, or confirm it with insecure = true."
  }
  validation {
    condition     = !var.insecure || !var.tls
    error_message = "A cluster with TLS needs no insecure = true: remove it, or also set tls = false."
  }
}

variable "encrypt_storage" {
  description = "Whether each node encrypts its data directory with a key of its own, storage1.secret for node 1, in the directory certs. It is fixed when the cluster is created."
  type        = bool
  default     = false
  nullable    = false

  validation {
    condition     = !var.encrypt_storage || var.tls
    error_message = "Storage keys reach the nodes with their certificates: remove tls = false."
  }
}

variable "require_init" {
  description = "Has no effect: only `meridian init` ever creates a cluster, and the modules run it for you."
  type        = bool
  default     = true
  nullable    = false
}

variable "settings" {
  description = "Additional settings for every node's file, as in { tuning = { snapshots = \"10m\" } }."
  type        = any
  default     = {}
  nullable    = false

  validation {
    condition     = !var.tls || length(setintersection(try(keys(var.settings), []), ["tls", "health-tls", "health-token-file"])) == 0
    error_message = "With tls = true the files of all nodes name their certificates and token: leave tls, health-tls and health-token-file out of settings."
  }
  validation {
    condition     = length(setintersection(try(keys(var.settings), []), ["postgres", "http", "etcd", "gateway-tls"])) == 0
    error_message = "Leave postgres, http, etcd and gateway-tls out of settings, and set gateways = { postgres = 5432, http = 6101 }."
  }
  validation {
    condition     = !contains(try(keys(var.settings), []), "require-init")
    error_message = "Leave require-init out of settings: every server requires `meridian init`."
  }
  validation {
    condition     = !var.encrypt_storage || !contains(try(keys(var.settings), []), "storage-key-file")
    error_message = "With encrypt_storage = true the files of all nodes name their keys: leave storage-key-file out of settings."
  }
  validation {
    condition     = can(keys(var.settings)) && length(setintersection(try(keys(var.settings), []), ["cluster", "node", "data", "listen", "health", "insecure"])) == 0
    error_message = "Expected a map of node settings, without cluster, node, data, listen, health or insecure: those follow from where the node runs."
  }
}
