variable "topology" {
  description = "All outputs of the module `topology`: topology = module.topology."
  type = object({
    cluster_file = string
    nodes        = map(object({ file = string }))
  })
  nullable = false
}

variable "disks" {
  description = "By node: the device path of its data disk. It may appear after the machine has started."
  type        = map(string)
  nullable    = false
}

variable "certificates" {
  description = "By node, if the cluster has TLS: a command and its arguments that put its latest ca.crt, node1.crt, node1.key and secrets into the current directory."
  type        = map(list(string))
  default     = {}
  nullable    = false
}

variable "fetch" {
  description = "By node: a command and its arguments that put meridian.tar.gz, a release, and java.tar.gz, a JDK, into the current directory."
  type        = map(list(string))
  nullable    = false
}

variable "create" {
  description = "For the one node that creates a new cluster: its client address, followed with TLS by the name of its certificate, such as node1."
  type        = map(list(string))
  default     = {}
  nullable    = false
}

variable "backup" {
  description = "By node that runs the backup service: the options of `meridian backup`, and the device path of a disk to mount at /var/backups/meridian."
  type        = map(object({ options = list(string), disk = optional(string) }))
  default     = {}
  nullable    = false
}
