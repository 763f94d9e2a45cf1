# What topologies work, and what their files say. The server itself reads them.

variables {
  name = "shop"
  regions = {
    oregon  = { nodes = 1 }
    belgium = { nodes = 1 }
    taiwan  = { nodes = 1 }
  }
}

run "three_regions_on_one_machine" {
  command = plan

  assert {
    condition     = output.cluster_file == <<-EOT
      cluster: "shop"
      nodes:
        - {"host":"127.0.0.1","id":1,"port":7101,"region":"belgium"}
        - {"host":"127.0.0.1","id":2,"port":7102,"region":"oregon"}
        - {"host":"127.0.0.1","id":3,"port":7103,"region":"taiwan"}
      shards: {"replicas":3,"spread":6}
    EOT
    error_message = output.cluster_file
  }
  assert {
    condition     = output.nodes.n2.file == "cluster: cluster.yaml\nnode: 2\nhealth: \"127.0.0.1:8102\"\nrequire-init: true\ntls: certs/node2\nhealth-tls: true\nhealth-token-file: certs/health.token\n"
    error_message = output.nodes.n2.file
  }
}

run "machines_have_fixed_addresses_in_the_part_of_their_zone" {
  command = plan

  variables {
    regions = {
      oregon  = { nodes = 3, cidr = "10.1.0.0/16", zones = ["a", "b"] }
      belgium = { nodes = 2, cidr = "10.2.0.0/16", zones = ["b", "c", "d"] }
      taiwan  = { nodes = 2, cidr = "10.3.0.0/24" }
    }
    replicas = 5
    tls      = false
    insecure = true
  }

  assert {
    condition = { for name, node in output.nodes : name => "${node.region} ${coalesce(node.zone, "-")} ${node.host}:${node.port}" } == {
      n1 = "belgium b 10.2.0.10:7101"
      n2 = "belgium c 10.2.32.10:7101"
      n3 = "oregon a 10.1.0.10:7101"
      n4 = "oregon b 10.1.32.10:7101"
      n5 = "oregon a 10.1.0.11:7101"
      n6 = "taiwan - 10.3.0.10:7101"
      n7 = "taiwan - 10.3.0.11:7101"
    }
    error_message = jsonencode(output.nodes)
  }
  assert {
    condition     = strcontains(output.nodes.n1.file, "\ninsecure: true\n")
    error_message = "Without this no server listens beyond loopback."
  }
}

run "with_tls_each_node_names_its_certificate" {
  command = plan

  variables {
    name            = "Shop_1"
    encrypt_storage = true
    regions = {
      oregon  = { nodes = 1, cidr = "10.1.0.0/16" }
      belgium = { nodes = 1, cidr = "10.2.0.0/16" }
      taiwan  = { nodes = 1, cidr = "10.3.0.0/16" }
    }
  }

  assert {
    condition     = endswith(output.nodes.n2.file, "\ntls: certs/node2\nhealth-tls: true\nhealth-token-file: certs/health.token\nstorage-key-file: certs/storage2.secret\n")
    error_message = output.nodes.n2.file
  }
  assert {
    condition     = output.health.n2 == "https://10.1.0.10:8101/healthz" && output.names.oregon == "oregon.shop-1.internal"
    error_message = "${output.health.n2} ${output.names.oregon}"
  }
}

run "machines_that_are_there_already" {
  command = plan

  variables {
    regions = {
      oregon  = { nodes = 1, hosts = ["db1.example.com"] }
      belgium = { nodes = 1, hosts = ["fd00::7"] }
      taiwan  = { nodes = 1, hosts = ["10.3.0.9"] }
    }
    tls      = false
    insecure = true
  }

  assert {
    condition     = output.clients.oregon == "meridian://db1.example.com:7101,[fd00::7]:7101,10.3.0.9:7101"
    error_message = output.clients.oregon
  }
}

run "the_server_reads_hosts" {
  module {
    source = "./tests/server"
  }

  variables {
    cluster_file = run.machines_that_are_there_already.cluster_file
    nodes        = run.machines_that_are_there_already.nodes
  }
}

run "one_region_survives_the_loss_of_a_zone" {
  command = plan

  variables {
    regions = { oregon = { nodes = 6, zones = ["a", "b", "c"] } }
    survive = "zone"
  }
}

run "nodes_keep_their_numbers_when_a_region_comes_before_theirs" {
  command = plan

  variables {
    regions = {
      oregon  = { nodes = 1, ids = [1] }
      belgium = { nodes = 1, ids = [2] }
      taiwan  = { nodes = 1, ids = [3] }
      iowa    = { nodes = 2, ids = [4, 9] }
    }
  }

  assert {
    condition     = { for name, node in output.nodes : name => node.region } == { n1 = "oregon", n2 = "belgium", n3 = "taiwan", n4 = "iowa", n9 = "iowa" }
    error_message = jsonencode(output.nodes)
  }
}

run "whatever_a_name_says" {
  command = plan

  variables {
    regions = {
      "no"                         = { nodes = 1, cidr = "10.1.0.0/16" }
      "Zürich: #1 \"$(id)\" <&> %" = { nodes = 1, cidr = "10.2.0.0/16" }
      "{a: 1}"                     = { nodes = 1, cidr = "10.3.0.0/16" }
    }
    tls      = false
    insecure = true
    leaders  = { follow-load = true, pin = ["s1=n2"] }
    clocks   = { bound = "10ms" }
    gateways = { postgres = 5432, http = 6101, etcd = 2379 }
    settings = { tuning = { snapshots = "10m", in-flight = 100 } }
  }
}

run "the_server_reads_it" {
  module {
    source = "./tests/server"
  }

  variables {
    cluster_file = run.whatever_a_name_says.cluster_file
    nodes        = run.whatever_a_name_says.nodes
  }
}

run "nodes_that_join_change_nothing_for_the_first" {
  command = plan

  variables {
    regions = {
      oregon  = { nodes = 2, joins = [5] }
      belgium = { nodes = 1 }
      taiwan  = { nodes = 1 }
      iowa    = { nodes = 1, joins = [4] }
    }
  }

  assert {
    condition = alltrue([
      output.cluster_file == run.three_regions_on_one_machine.cluster_file,
      output.identity == run.three_regions_on_one_machine.identity,
      output.shards == run.three_regions_on_one_machine.shards,
      output.nodes.n2.file == run.three_regions_on_one_machine.nodes.n2.file,
    ])
    error_message = output.cluster_file
  }
  assert {
    condition     = output.nodes.n5.region == "oregon" && strcontains(output.nodes.n4.file, "join: \"127.0.0.1:7101,127.0.0.1:7102,127.0.0.1:7103\"")
    error_message = jsonencode(output.nodes)
  }
}

run "gateways_on_one_machine" {
  command = plan

  variables {
    regions  = { oregon = { nodes = 1 }, belgium = { nodes = 1 }, taiwan = { nodes = 1 } }
    gateways = { postgres = 5101, etcd = 2379 }
  }

  assert {
    condition     = output.postgres.oregon == "postgresql://127.0.0.1:5102,127.0.0.1:5101,127.0.0.1:5103/meridian?connect_timeout=5&sslmode=verify-full"
    error_message = jsonencode(output.postgres)
  }
  assert {
    condition     = strcontains(output.nodes.n2.file, "postgres: \"127.0.0.1:5102\"\ngateway-tls: certs/gateway2\n")
    error_message = output.nodes.n2.file
  }
  assert {
    condition     = output.etcd.oregon == ["https://127.0.0.1:2380", "https://127.0.0.1:2379", "https://127.0.0.1:2381"] && strcontains(output.nodes.n2.file, "etcd: \"127.0.0.1:2380\"\n")
    error_message = jsonencode(output.etcd)
  }
  assert {
    condition     = length(output.http) == 0 && length(run.three_regions_on_one_machine.nodes.n1.gateways) == 0
    error_message = "A protocol is off unless it has a port."
  }
}
