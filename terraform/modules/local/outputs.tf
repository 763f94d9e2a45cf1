# Quoted for a shell, wherever files are.
locals {
  quoted = { for name, path in { meridian = local.meridian, root = local.root } : name => "'${replace(path, "'", "'\\''")}'" }
}

output "shell" {
  description = "The command that opens a shell on the cluster."
  value       = "${local.quoted.meridian} shell --connect ${join(",", local.connect)}"
  depends_on  = [terraform_data.ready]
}

output "root" {
  description = "With TLS: shell commands that make later commands log in as the cluster's administrator. The password stays in its file."
  value = !var.topology.tls ? "" : join("; ", [
    "export MERIDIAN_CONNECT=${join(",", local.connect)}",
    "export MERIDIAN_TLS=${local.quoted.root}",
    "export MERIDIAN_USER=root",
    "export MERIDIAN_PASSWORD=\"$(cat ${local.quoted.root}.password)\"",
  ])
  depends_on = [terraform_data.ready]
}

output "certificates" {
  description = "With TLS: the directory of all certificates and the certificate authority."
  value       = var.topology.tls ? "${local.folder}/certs" : ""
  depends_on  = [terraform_data.ready]
}

output "clients" {
  description = "The addresses for clients in each region, its nearest nodes first."
  value       = var.topology.clients
  depends_on  = [terraform_data.ready]
}

output "postgres" {
  description = "With a PostgreSQL gateway: a libpq connection URI for each region, its own nodes first."
  value       = var.topology.postgres
  depends_on  = [terraform_data.ready]
}

output "http" {
  description = "With an HTTP gateway: the URLs for each region, its own nodes first."
  value       = var.topology.http
  depends_on  = [terraform_data.ready]
}

output "etcd" {
  description = "With an etcd gateway: the URLs for each region, its own nodes first."
  value       = var.topology.etcd
  depends_on  = [terraform_data.ready]
}

output "health" {
  description = "Each node's health URL. Metrics are at /metrics instead of /healthz."
  value       = var.topology.health
  depends_on  = [terraform_data.ready]
}

output "logs" {
  description = "Each node's log."
  value       = { for name, node in var.topology.nodes : name => "${local.folder}/${name}/log" }
  depends_on  = [terraform_data.ready]
}
