variable "topology" {
  description = "All outputs of the module `topology`: topology = module.topology. Its regions and zones have the cloud's own names, and every region has a network."
  type = object({
    name            = string
    cluster_file    = string
    identity        = string
    clients         = map(string)
    postgres        = optional(map(string), {})
    http            = optional(map(list(string)), {})
    etcd            = optional(map(list(string)), {})
    health          = map(string)
    names           = map(string)
    tls             = bool
    encrypt_storage = optional(bool, false)
    nodes = map(object({
      id          = number
      region      = string
      zone        = string
      host        = string
      port        = number
      health_port = number
      file        = string
      joins       = optional(bool, false)
      machine     = optional(string)
      active      = optional(bool, true)
      gateways    = optional(map(number), {})
    }))
    regions = map(object({
      cidr  = string
      zones = map(string)
    }))
  })
  nullable = false

  validation {
    condition     = alltrue([for region in var.topology.regions : region.cidr != null])
    error_message = "Machines need a network: give each region of the topology its cidr."
  }
  validation {
    condition     = length(var.topology.name) <= 40
    error_message = "Resources are named after the cluster, and clouds limit their names: give it a name of 40 characters or fewer."
  }
}

variable "release" {
  description = "The release archive of Meridian, a file on this machine such as meridian-0.6.0.tar.gz."
  type        = string
  nullable    = false

  validation {
    condition     = fileexists(var.release)
    error_message = "There is no such file: download a release of Meridian, or build it with `mvn verify`."
  }
}

variable "java" {
  description = "A JDK 25 or newer for Linux on x86-64, a .tar.gz file on this machine."
  type        = string
  nullable    = false

  validation {
    condition     = fileexists(var.java)
    error_message = "There is no such file: download a JDK 25 or newer for Linux on x86-64, as .tar.gz."
  }
}

variable "certificates" {
  description = "With TLS: the local directory that contains ca.crt, health.token, and node1.crt and node1.key for node 1 and so on, such as module.certificates.folder."
  type        = string
  default     = null

  validation {
    condition     = var.topology.tls == (var.certificates != null)
    error_message = "A topology uses TLS by default, and then needs certificates = module.certificates.folder. To keep a cluster without TLS, set tls = false and insecure = true in its topology, and omit certificates."
  }
}

variable "machine_type" {
  description = "An x86-64 machine type that supports pd-ssd disks."
  type        = string
  default     = "n2-standard-2"
  nullable    = false
}

variable "disk_gb" {
  description = "The size of each node's data disk in GB."
  type        = number
  default     = 100
  nullable    = false

  validation {
    condition     = var.disk_gb >= 10 && floor(var.disk_gb) == var.disk_gb
    error_message = "The size of a data disk must be a whole number of GB, at least 10."
  }
}

variable "backup" {
  description = "Runs the backup service on one machine, as in { machine = \"n1\" }, with a disk of its own and snapshots of that disk."
  type = object({
    machine = string
    every   = optional(string, "1d")
    retain  = optional(string, "7d")
    encrypt = optional(bool, true)
    disk_gb = optional(number, 500)
  })
  default = null

  validation {
    condition     = var.backup == null ? true : contains([for name, node in var.topology.nodes : coalesce(node.machine, name) if node.active], var.backup.machine)
    error_message = "The backup service needs a machine of the topology that is not retired, such as \"n1\"."
  }
  validation {
    condition = var.backup == null ? true : try([
      for minutes in [[
        for time in [var.backup.every, var.backup.retain] :
        regex("^([1-9][0-9]*)[mhd]$", time)[0] * { m = 1, h = 60, d = 1440 }[substr(time, -1, 1)]
      ]] : minutes[0] <= minutes[1] && minutes[1] <= 3650 * 1440
    ][0], false)
    error_message = "Write every and retain like 30m, 12h or 7d, with retain from every to 3650d."
  }
  validation {
    condition     = var.topology.tls || !try(var.backup.encrypt, false)
    error_message = "The key of the backups reaches its machine with the certificates: use TLS, or confirm unencrypted backups with encrypt = false."
  }
}

variable "clients" {
  description = "Networks of clients outside of the cluster's own, such as 10.9.0.0/16. You must create the routes to and from them. Without TLS, any client in these networks can read and write everything."
  type        = list(string)
  default     = []
  nullable    = false

  validation {
    condition = alltrue([
      for cidr in var.clients : can(cidrhost(cidr, 0)) && anytrue([
        for private in ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"] :
        try(tonumber(split("/", cidr)[1]) >= tonumber(split("/", private)[1]) &&
        cidrhost("${split("/", cidr)[0]}/${split("/", private)[1]}", 0) == cidrhost(private, 0), false)
      ])
    ])
    error_message = "Clients must be in private networks, such as 10.9.0.0/16: the machines have no public address."
  }
}

variable "operator_access" {
  description = "Whether operators whom the cloud authorizes can open a shell on the machines, through Identity-Aware Proxy."
  type        = bool
  default     = true
  nullable    = false
}

variable "labels" {
  description = "Labels for machines, disks and the bucket, besides the cluster's name."
  type        = map(string)
  default     = {}
  nullable    = false

  validation {
    condition = length(var.labels) < 63 && alltrue([
      for key, value in var.labels :
      can(regex("^[\\p{Ll}\\p{Lo}][\\p{Ll}\\p{Lo}\\p{N}_-]{0,62}$", key)) && can(regex("^[\\p{Ll}\\p{Lo}\\p{N}_-]{0,63}$", value))
    ])
    error_message = "Google accepts up to 62 labels here. Keys and values have up to 63 lowercase letters, digits, '_' and '-', and a key begins with a letter."
  }
}
