output "name" {
  description = "The cluster's name."
  value       = var.name
}

output "cluster_file" {
  description = "The cluster file, which is the same on every node."
  value       = local.cluster_file
}

output "nodes" {
  description = "Each node by its name, n1 and so on: its id, region, zone, host, port and health_port, its machine, whether it joins, replaces another and is active, and its own file, which stands beside the cluster file. Who starts the node says where its data is."
  value = {
    for i, node in local.nodes : "n${node.id}" => merge(node, { file = local.node_files[i] })
  }
}

output "clients" {
  description = "What a client in each region connects to: every node, those of its own region first."
  value = {
    for region in keys(var.regions) : region => "meridian://${join(",", concat(
      [for node in local.active : "${node.at}:${node.port}" if node.region == region],
      [for node in local.active : "${node.at}:${node.port}" if node.region != region]
    ))}"
  }
}

output "health" {
  description = "Where each node tells how it is. What it has counted is at /metrics instead of /healthz."
  value       = { for node in local.active : "n${node.id}" => "${var.tls ? "https" : "http"}://${node.at}:${node.health_port}/healthz" }
}

output "tls" {
  description = "Whether nodes and clients speak TLS."
  value       = var.tls
}

output "names" {
  description = "By region, the DNS name that the modules for clouds give to all its nodes; none where all are on one machine."
  value       = { for region in keys(var.regions) : region => "${region}.${local.domain}" if !local.on_one_machine }
}

output "shards" {
  description = "The nodes that keep each shard, s1 and so on, first the one that leads it in the beginning."
  value       = { for i, nodes in local.shards : "s${i + 1}" => nodes }
}

output "identity" {
  description = "What a cluster keeps for as long as it exists. Its data directories remember it, and refuse to serve another."
  value = jsonencode({
    name     = var.name
    nodes    = { for node in local.nodes : node.id => node.region if !node.joins }
    shards   = var.shards
    replicas = var.replicas
  })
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
