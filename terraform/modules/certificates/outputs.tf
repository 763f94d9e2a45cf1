output "folder" {
  description = "The certificate directory: ca.crt and ca.key, node1.crt and node1.key for node 1, and so on."
  value       = terraform_data.made.output
}
