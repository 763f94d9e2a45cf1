# What is particular to this cloud; tests/clouds/common.tftest.hcl has the rest. The provider is mocked.

mock_provider "google" {
  source = "../../tests/clouds/google"
}

run "topology" {
  module {
    source = "../topology"
  }

  variables {
    name     = "Shop_1"
    tls      = false
    insecure = true
    gateways = { postgres = 5432, http = 6101, etcd = 2379 }
    regions = {
      us-west1      = { nodes = 2, cidr = "10.1.0.0/16", zones = ["us-west1-a", "us-west1-b"] }
      europe-west1  = { nodes = 1, cidr = "10.2.0.0/16" }
      asia-east1    = { nodes = 1, cidr = "10.3.0.0/16", zones = ["asia-east1-c"] }
      africa-south1 = { nodes = 1, cidr = "10.4.0.0/16", joins = [5] }
    }
  }
}

run "planned" {
  command = plan

  variables {
    topology = run.topology
    release  = "main.tf"
    java     = "main.tf"
    clients  = ["10.9.0.0/16"]
    backup   = { machine = "n2", encrypt = false }
  }

  assert {
    condition = (
      google_compute_disk.backup[0].zone == "europe-west1-b"
      && [for name, machine in google_compute_instance.node : name if length(machine.attached_disk) == 2] == ["n2"]
    )
    error_message = "Only the service's machine has the backup disk."
  }
  assert {
    condition = alltrue([
      for name, node in run.topology.nodes : google_compute_instance.node[name].network_interface[0].network_ip == node.host
      && length(google_compute_instance.node[name].network_interface[0].access_config) == 0
    ])
    error_message = "A machine has its node's address, and none outside."
  }
  assert {
    condition     = google_compute_disk.data["n2"].zone == "europe-west1-b"
    error_message = "A region without zones has its nodes in one that every region has."
  }
  assert {
    condition     = google_compute_firewall.node.source_ranges == toset(["10.1.0.0/16", "10.2.0.0/16", "10.3.0.0/16", "10.4.0.0/16", "10.9.0.0/16"])
    error_message = "Peers and clients get in, and nobody else."
  }
  assert {
    condition     = toset(one(google_compute_firewall.node.allow).ports) == toset(["2379", "5432", "6101", "7101", "8101"])
    error_message = "Only the ports of nodes and gateways are open."
  }
  assert {
    condition     = length(setintersection([for disk in google_compute_disk.data : disk.name], [for machine in google_compute_instance.node : machine.name])) == 0
    error_message = "A boot disk has its machine's name, so a data disk needs another."
  }
  assert {
    condition     = lower(google_storage_bucket.release.location) == "asia-east1"
    error_message = "A region that joins does not move the bucket."
  }
  assert {
    condition     = google_compute_firewall.access[0].source_ranges == toset(["35.235.240.0/20"])
    error_message = "Only Identity-Aware Proxy reaches SSH."
  }
}

run "without_the_machine_type_nothing_is_created" {
  command = plan

  variables {
    topology        = run.topology
    release         = "main.tf"
    java            = "main.tf"
    operator_access = false
  }

  override_data {
    target = data.google_compute_machine_types.offered
    values = { machine_types = [] }
  }

  expect_failures = [google_compute_instance.node]
}

run "a_long_name_with_google_in_it" {
  command = plan

  variables {
    topology = merge(run.topology, { name = "payments-at-google-production-eu1" })
    release  = "main.tf"
    java     = "main.tf"
    labels   = { team = "payments", cost_center = "" }
  }

  override_resource {
    target          = google_compute_network.cluster
    override_during = plan
    values          = { project = "shop" }
  }

  assert {
    condition     = can(regex("^meridian-[0-9a-f]{40}$", google_storage_bucket.release.name))
    error_message = "Google refuses a bucket whose name contains its own."
  }
  assert {
    condition     = google_service_account.machine["n1"].account_id == "meridian-${substr(sha1("meridian-payments-at-google-production-eu1"), 0, 12)}-n1"
    error_message = "An account's id has at most 30 characters, and depends on the whole name."
  }
  assert {
    condition = keys(google_service_account.machine) == keys(google_compute_instance.node) && alltrue([
      for name, grant in google_storage_bucket_iam_member.machine :
      flatten(regexall("/objects/([^\"]*)", grant.condition[0].expression)) == ["meridian.tar.gz", "java.tar.gz", "ca.crl", "${name}/"]
    ])
    error_message = "A machine has an account of its own, which reads no other machine's keys."
  }
}

run "labels_that_google_refuses" {
  command = plan

  variables {
    topology = run.topology
    release  = "main.tf"
    java     = "main.tf"
    labels   = { Team = "Payments" }
  }

  expect_failures = [var.labels]
}

run "certificates" {
  module {
    source = "../../tests/certificates"
  }
}

run "with_tls" {
  command = plan

  variables {
    topology     = merge(run.topology, { tls = true })
    release      = "main.tf"
    java         = "main.tf"
    certificates = run.certificates.folder
  }

  assert {
    condition     = google_storage_bucket_object.revocations[0].source_md5hash == md5("revoked\n\n")
    error_message = "The provider needs a hash of content that may be unknown during a plan."
  }
}
