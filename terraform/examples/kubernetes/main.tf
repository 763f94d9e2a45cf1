# Deprecated: only for clusters that were created with it. New clusters use the chart in terraform/helm.
#
# Three nodes in a Kubernetes cluster with three zones, as text for kubectl:
#
#   terraform apply
#   terraform output -raw manifest | kubectl apply -f -

terraform {
  required_version = ">= 1.9"
}

variable "image" {
  description = "The container image, in a registry that the cluster can pull from; terraform/image/build builds it."
  type        = string
  default     = "meridian:0.5.0"
}

variable "namespace" {
  type    = string
  default = "default"
}

variable "disk_gb" {
  description = "The size of each node's data disk in GB."
  type        = number
  default     = 100
}

variable "memory" {
  description = "Each node's memory, which determines its heap."
  type        = string
  default     = "4Gi"
}

variable "gateways" {
  description = "The ports of a gateway beside each node, as in { postgres = 5432, http = 6101 }."
  type        = map(number)
  default     = {}
}

locals {
  labels = { app = "meridian" }
  nodes  = 3

  service      = "meridian-clients.${var.namespace}.svc.cluster.local"
  client_ports = concat([{ name = "grpc", port = 7101 }], [for name, port in var.gateways : { name = name, port = port }])
  ports        = concat(local.client_ports, [{ name = "health", port = 8101 }])

  # Pods are told which zone they are in only when they are placed. There is one in each.
  hosts = [for i in range(1, local.nodes + 1) : "meridian-${i}.meridian.${var.namespace}.svc.cluster.local"]
}

module "topology" {
  source = "../../modules/topology"

  name     = "shop"
  gateways = var.gateways
  survive  = "zone"
  regions = {
    home = { nodes = local.nodes, hosts = local.hosts, zones = ["first", "second", "third"] }
  }
}

locals {
  config = {
    apiVersion = "v1"
    kind       = "ConfigMap"
    metadata   = { name = "meridian", namespace = var.namespace, labels = local.labels }
    data       = { "cluster.yaml" = module.topology.cluster_file }
  }

  # Gives each pod a name. Nodes look for each other before they are ready.
  peers = {
    apiVersion = "v1"
    kind       = "Service"
    metadata   = { name = "meridian", namespace = var.namespace, labels = local.labels }
    spec = {
      clusterIP                = "None"
      publishNotReadyAddresses = true
      selector                 = local.labels
      ports                    = [{ name = "grpc", port = 7101 }, { name = "health", port = 8101 }]
    }
  }

  clients = {
    apiVersion = "v1"
    kind       = "Service"
    metadata   = { name = "meridian-clients", namespace = var.namespace, labels = local.labels }
    spec = {
      selector = local.labels
      ports    = local.client_ports
    }
  }

  # It sets up no TLS: only nodes, and pods that are labelled as clients, get in.
  guard = {
    apiVersion = "networking.k8s.io/v1"
    kind       = "NetworkPolicy"
    metadata   = { name = "meridian", namespace = var.namespace, labels = local.labels }
    spec = {
      podSelector = { matchLabels = local.labels }
      policyTypes = ["Ingress"]
      ingress = [{
        from  = [{ podSelector = { matchLabels = local.labels } }, { podSelector = { matchLabels = { meridian-client = "true" } } }]
        ports = [for open in local.ports : { port = open.port }]
      }]
    }
  }

  # One node at a time may be away for maintenance.
  budget = {
    apiVersion = "policy/v1"
    kind       = "PodDisruptionBudget"
    metadata   = { name = "meridian", namespace = var.namespace, labels = local.labels }
    spec       = { maxUnavailable = 1, selector = { matchLabels = local.labels } }
  }

  server = {
    apiVersion = "apps/v1"
    kind       = "StatefulSet"
    metadata   = { name = "meridian", namespace = var.namespace, labels = local.labels }
    spec = {
      serviceName = "meridian"
      replicas    = local.nodes
      ordinals    = { start = 1 } # as nodes are numbered
      # A new cluster begins when all its servers are up. Later they are replaced one after the other.
      podManagementPolicy = "Parallel"
      minReadySeconds     = 30 # a healthy server may still be catching up
      selector            = { matchLabels = local.labels }
      template = {
        metadata = { labels = local.labels }
        spec = {
          automountServiceAccountToken  = false # a server never calls the Kubernetes API
          enableServiceLinks            = false
          terminationGracePeriodSeconds = 30
          securityContext = {
            runAsNonRoot   = true
            runAsUser      = 10001
            runAsGroup     = 10001
            fsGroup        = 10001
            seccompProfile = { type = "RuntimeDefault" }
            # Otherwise every restart makes the server's private files accessible to the group.
            fsGroupChangePolicy = "OnRootMismatch"
          }
          topologySpreadConstraints = [{
            maxSkew           = 1
            minDomains        = local.nodes # or two pods share a zone while a third has no machine, and their volumes keep them there
            topologyKey       = "topology.kubernetes.io/zone"
            whenUnsatisfiable = "DoNotSchedule"
            labelSelector     = { matchLabels = local.labels }
          }]
          containers = [{
            name  = "server"
            image = var.image
            args  = ["server"]
            env = concat([
              { name = "MERIDIAN_NODE", valueFrom = { fieldRef = { fieldPath = "metadata.labels['apps.kubernetes.io/pod-index']" } } },
              { name = "MERIDIAN_CLUSTER", value = "/etc/meridian/cluster.yaml" },
              { name = "MERIDIAN_DATA", value = "/var/lib/meridian/data" },
              { name = "MERIDIAN_LISTEN", value = "0.0.0.0:7101" },
              { name = "MERIDIAN_HEALTH", value = "0.0.0.0:8101" },
              { name = "MERIDIAN_INSECURE", value = "true" },
              { name = "MERIDIAN_REPLACES", value = "auto" }, # after the loss of its volume, a pod takes its own place
            ], [for name, port in var.gateways : { name = "MERIDIAN_${upper(name)}", value = "0.0.0.0:${port}" }])
            ports          = [for open in local.ports : { name = open.name, containerPort = open.port }]
            readinessProbe = { httpGet = { path = "/healthz", port = "health" }, periodSeconds = 2 }
            resources      = { requests = { cpu = "1", memory = var.memory }, limits = { memory = var.memory } }
            securityContext = {
              allowPrivilegeEscalation = false
              readOnlyRootFilesystem   = true
              capabilities             = { drop = ["ALL"] }
            }
            volumeMounts = [
              { name = "config", mountPath = "/etc/meridian" },
              { name = "data", mountPath = "/var/lib/meridian" },
              { name = "tmp", mountPath = "/tmp" },
            ]
          }]
          volumes = [{ name = "config", configMap = { name = "meridian" } }, { name = "tmp", emptyDir = {} }]
        }
      }
      volumeClaimTemplates = [{
        metadata = { name = "data" }
        spec = {
          accessModes = ["ReadWriteOnce"]
          resources   = { requests = { storage = "${var.disk_gb}Gi" } }
        }
      }]
    }
  }
}

output "manifest" {
  description = "All manifests, for kubectl apply -f -."
  value = join("---\n", [
    for object in [local.config, local.peers, local.clients, local.guard, local.budget, local.server] : yamlencode(object)
  ])
}

output "clients" {
  description = "The addresses that pods with the label meridian-client=true connect to."
  value       = "meridian://${local.service}:7101"
}

output "postgres" {
  description = "With a PostgreSQL gateway: the connection URI for those pods."
  value       = try("postgresql://${local.service}:${var.gateways["postgres"]}/meridian", null)
}

output "http" {
  description = "With an HTTP gateway: the URL for those pods."
  value       = try("http://${local.service}:${var.gateways["http"]}", null)
}
