output "clients" {
  description = "What a client in each region connects to, the nodes of its own region first. Addresses stay when machines are replaced."
  value       = var.topology.clients
}

output "names" {
  description = "A name in each region that stands for all its nodes."
  value       = { for region, record in aws_route53_record.region : region => trimsuffix(record.name, ".") }
}

output "health" {
  description = "Where each node tells how it is."
  value       = var.topology.health
}

output "metrics" {
  description = "What Prometheus scrapes, by region."
  value = {
    for region in keys(local.regions) : region =>
    [for node in local.nodes : "${node.host}:${node.health_port}" if node.region == region]
  }
}

output "machines" {
  description = "What the cloud calls each machine."
  value       = { for name, machine in aws_instance.node : name => machine.id }
}

output "login" {
  description = "With operator_access: by machine, the command that opens a shell on it."
  value = {
    for name, machine in aws_instance.node : name =>
    "aws ssm start-session --region ${local.machines[name].region} --target ${machine.id}" if var.operator_access
  }
}
