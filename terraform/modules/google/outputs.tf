output "clients" {
  description = "The addresses for clients in each region, the nodes of its own region first. Addresses stay when machines are replaced."
  value       = var.topology.clients
}

output "names" {
  description = "A DNS name in each region that resolves to all its nodes."
  value       = { for region, record in google_dns_record_set.region : region => trimsuffix(record.name, ".") }
}

output "postgres" {
  description = "With a PostgreSQL gateway: a libpq connection URI for each region, its own nodes first."
  value       = var.topology.postgres
}

output "http" {
  description = "With an HTTP gateway: the URLs for each region, its own nodes first."
  value       = var.topology.http
}

output "etcd" {
  description = "With an etcd gateway: the URLs for each region, its own nodes first."
  value       = var.topology.etcd
}

output "health" {
  description = "Each node's health URL."
  value       = var.topology.health
}

output "metrics" {
  description = "Prometheus scrape targets, by region. With TLS, they require the bearer token in health.token."
  value = {
    for region in keys(local.regions) : region =>
    [for node in local.nodes : "${node.host}:${node.health_port}" if node.region == region]
  }
}

output "machines" {
  description = "Each machine's identifier in the cloud."
  value       = { for name, machine in google_compute_instance.node : name => machine.id }
}

output "login" {
  description = "With operator_access: by machine, the command that opens a shell on it."
  value = {
    for name, machine in google_compute_instance.node : name =>
    "gcloud compute ssh ${machine.name} --project ${machine.project} --zone ${machine.zone} --tunnel-through-iap" if var.operator_access
  }
}

output "init" {
  description = "By initial machine, the command that creates an empty cluster after all disks were lost. The first cluster is created without it."
  value = {
    for name, node in local.nodes : name => join("", concat(
      ["sudo sh -c '"],
      var.topology.tls ? ["MERIDIAN_HEALTH_TOKEN=$(cat /etc/meridian/certs/health.token) "] : [],
      ["/opt/meridian/meridian init --at ${node.host}:${node.port}"],
      var.topology.tls ? [" --tls /etc/meridian/certs/node${node.id}"] : [],
      ["'"],
    )) if !node.joins
  }
}

output "backup" {
  description = "With backup: the location for `meridian restore --from`, on the service's machine."
  value       = local.backup_location
}
