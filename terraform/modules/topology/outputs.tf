output "name" {
  description = "The cluster's name."
  value       = var.name
}

output "cluster_file" {
  description = "The cluster file, which is the same on every node."
  value       = local.cluster_file
}

output "nodes" {
  description = "Each node by its name, n1 and so on: its id, region, zone, host, port, health_port and gateways, its machine, whether it joins, replaces another and is active, and its own file, which belongs beside the cluster file. The module that starts the node sets its data directory."
  value = {
    for i, node in local.nodes : "n${node.id}" => merge(node, { file = local.node_files[i] })
  }
}

output "clients" {
  description = "The addresses for clients in each region: every node, those of its own region first."
  value = {
    for region, nodes in local.nearest_first : region => "meridian://${join(",", [for node in nodes : "${node.at}:${node.port}"])}"
  }
}

output "postgres" {
  description = "With a PostgreSQL gateway: a libpq connection URI for each region, its own nodes first."
  value = {
    for region, nodes in local.nearest_first : region => format(
      "postgresql://%s/meridian?connect_timeout=5&sslmode=%s",
      join(",", [for node in nodes : "${node.at}:${node.gateways["postgres"]}"]),
      var.tls ? "verify-full" : "disable"
    ) if contains(keys(var.gateways), "postgres")
  }
}

output "http" {
  description = "With an HTTP gateway: the URLs for each region, its own nodes first."
  value       = local.gateway_urls.http
}

output "etcd" {
  description = "With an etcd gateway: the URLs for each region, its own nodes first."
  value       = local.gateway_urls.etcd
}

output "health" {
  description = "Each node's health URL. Metrics are at /metrics instead of /healthz."
  value       = { for node in local.active : "n${node.id}" => "${var.tls ? "https" : "http"}://${node.at}:${node.health_port}/healthz" }
}

output "tls" {
  description = "Whether nodes and clients use TLS."
  value       = var.tls
}

output "encrypt_storage" {
  description = "Whether each node has a key for its data directory."
  value       = var.encrypt_storage
}

output "names" {
  description = "By region, the DNS name that the modules for clouds give to all its nodes; none where all are on one machine."
  value       = { for region in keys(var.regions) : region => "${region}.${local.domain}" if !local.on_one_machine }
}

output "shards" {
  description = "The nodes that store each shard, s1 and so on, its initial leader first."
  value       = { for i, nodes in local.shards : "s${i + 1}" => nodes }
}

output "identity" {
  description = "The cluster's immutable properties. Data directories record them, and cannot be used with others."
  value = jsonencode(merge(var.encrypt_storage ? { encrypt_storage = true } : {}, {
    name     = var.name
    nodes    = { for node in local.nodes : node.id => node.region if !node.joins }
    shards   = var.shards
    replicas = var.replicas
  }))
}

output "regions" {
  description = "Each region's network, and the part of it that each of its zones has; a region without zones has one whose name is empty, as its nodes' zone is."
  value = {
    for name, r in var.regions : name => {
      cidr = r.cidr
      zones = r.cidr == null ? {} : {
        for i, zone in length(r.zones) == 0 ? [""] : r.zones : zone => cidrsubnet(r.cidr, local.zone_bits, i)
      }
    }
  }
}
