# A federation on this machine: one server per organization, with TLS.

variable "members" {
  description = "The organizations' names."
  type        = list(string)
  default     = ["org1", "org2", "org3", "org4"]

  validation {
    condition = (
      length(var.members) >= 4 && length(var.members) <= 16 && length(distinct(var.members)) == length(var.members) &&
      alltrue([for name in var.members : can(regex("^[a-z][a-z0-9-]{0,62}$", name))])
    )
    error_message = "Expected 4 to 16 different names, of lowercase letters, digits and hyphens."
  }
}

variable "first_port" {
  description = "The client port of the first server. Each peer port is 2000 above its client port."
  type        = number
  default     = 7101
}

variable "meridian" {
  description = "The path of the launcher; by default, that of this checkout."
  type        = string
  default     = null
}

locals {
  folder    = abspath("${path.root}/cluster")
  meridian  = abspath(coalesce(var.meridian, "${path.module}/../../../meridian"))
  addresses = { for i, name in var.members : name => "127.0.0.1:${var.first_port + i}" }
  identity  = { path = local.folder, members = join(" ", var.members), first_port = var.first_port }

  # After a restart of the machine there are no processes, and Terraform would not notice.
  boot = try(file("/proc/sys/kernel/random/boot_id"), "")
}

# Its creation cannot fail, so its cleanup always runs.
resource "terraform_data" "folder" {
  input = local.identity

  lifecycle {
    ignore_changes = [input]
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["bash", "${path.module}/../../modules/local/server.sh", "remove"]
    command     = self.output.path
    environment = { OWNER = self.id }
  }
}

resource "terraform_data" "files" {
  triggers_replace = terraform_data.folder.id

  lifecycle {
    precondition {
      condition     = terraform_data.folder.output == local.identity
      error_message = "The members, ports and folder cannot be changed. Undo that change, or run `terraform destroy` first, which deletes the data."
    }
  }

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/init.sh"]
    command     = local.folder
    environment = {
      OWNER      = terraform_data.folder.id
      MERIDIAN   = local.meridian
      MEMBERS    = local.identity.members
      FIRST_PORT = var.first_port
    }
  }
}

resource "terraform_data" "server" {
  count = length(var.members)

  input            = "${local.folder}/n${count.index + 1}"
  triggers_replace = [terraform_data.files.id, local.meridian, local.boot]

  provisioner "local-exec" {
    interpreter = ["bash", "${path.module}/../../modules/local/server.sh", "start"]
    command     = self.output
    environment = { MERIDIAN = local.meridian, DELAYS = false, REPLACED = false }
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["bash", "${path.module}/../../modules/local/server.sh", "stop"]
    command     = self.output
  }
}

output "shell" {
  description = "For each member, the command that opens a shell with its rights."
  value = {
    for name, address in local.addresses :
    name => "'${local.meridian}' shell --connect ${address} --tls '${local.folder}/certs/${name}/admin'"
  }
}
