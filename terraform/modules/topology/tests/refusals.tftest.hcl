# What cannot work is refused before anything is made.

variables {
  name = "shop"
  regions = {
    oregon  = { nodes = 1, cidr = "10.1.0.0/16" }
    belgium = { nodes = 1, cidr = "10.2.0.0/16" }
    taiwan  = { nodes = 1, cidr = "10.3.0.0/16" }
  }
}

run "a_name_with_a_blank" {
  command = plan
  variables {
    name = "my shop"
  }
  expect_failures = [var.name]
}

run "two_regions_when_one_shall_be_survived" {
  command = plan
  variables {
    regions = { oregon = { nodes = 2 }, belgium = { nodes = 2 } }
  }
  expect_failures = [var.survive]
}

run "a_region_with_most_of_the_nodes" {
  command = plan
  variables {
    regions  = { oregon = { nodes = 3 }, belgium = { nodes = 1 }, taiwan = { nodes = 1 } }
    replicas = 5
  }
  expect_failures = [var.survive]
}

run "two_zones_when_one_shall_be_survived" {
  command = plan
  variables {
    regions = { oregon = { nodes = 4, zones = ["a", "b"] } }
    survive = "zone"
  }
  expect_failures = [var.survive]
}

# Some shard has two of its three replicas on the first and the last node, both in zone a.
run "a_zone_with_one_node_more" {
  command = plan
  variables {
    regions = { oregon = { nodes = 4, zones = ["a", "b", "c"] } }
    survive = "zone"
  }
  expect_failures = [var.survive]
}

run "something_else_to_survive" {
  command = plan
  variables {
    survive = "everything"
  }
  expect_failures = [var.survive]
}

run "an_even_number_of_replicas" {
  command = plan
  variables {
    replicas = 2
  }
  expect_failures = [var.replicas]
}

run "more_replicas_than_nodes" {
  command = plan
  variables {
    replicas = 5
  }
  expect_failures = [var.replicas]
}

run "no_region" {
  command = plan
  variables {
    regions = {}
  }
  expect_failures = [var.regions]
}

run "half_a_node" {
  command = plan
  variables {
    regions = { oregon = { nodes = 1.5 }, belgium = { nodes = 1 }, taiwan = { nodes = 1 } }
  }
  expect_failures = [var.regions]
}

run "two_nodes_with_one_id" {
  command = plan
  variables {
    regions = { oregon = { nodes = 1, ids = [1] }, belgium = { nodes = 1, ids = [2] }, taiwan = { nodes = 1, ids = [1] } }
  }
  expect_failures = [var.regions]
}

run "only_some_with_ids" {
  command = plan
  variables {
    regions = { oregon = { nodes = 1, ids = [1] }, belgium = { nodes = 1 }, taiwan = { nodes = 1 } }
  }
  expect_failures = [var.regions]
}

run "one_network_within_another" {
  command = plan
  variables {
    regions = {
      oregon  = { nodes = 1, cidr = "10.1.0.0/16" }
      belgium = { nodes = 1, cidr = "10.2.0.0/16" }
      taiwan  = { nodes = 1, cidr = "10.1.128.0/20" }
    }
  }
  expect_failures = [var.regions]
}

run "a_region_without_a_network" {
  command = plan
  variables {
    regions = { oregon = { nodes = 1, cidr = "10.1.0.0/16" }, belgium = { nodes = 1 }, taiwan = { nodes = 1 } }
  }
  expect_failures = [var.regions]
}

run "a_network_named_by_an_address_within" {
  command = plan
  variables {
    regions = {
      oregon  = { nodes = 1, cidr = "10.1.0.1/16" }
      belgium = { nodes = 1, cidr = "10.2.0.0/16" }
      taiwan  = { nodes = 1, cidr = "10.3.0.0/16" }
    }
  }
  expect_failures = [var.regions]
}

run "a_network_that_is_too_small" {
  command = plan
  variables {
    regions = {
      oregon  = { nodes = 30, cidr = "10.1.0.0/24" }
      belgium = { nodes = 1, cidr = "10.2.0.0/16" }
      taiwan  = { nodes = 1, cidr = "10.3.0.0/16" }
    }
  }
  expect_failures = [var.regions]
}

run "a_port_that_health_has_too" {
  command = plan
  variables {
    regions     = { oregon = { nodes = 1 }, belgium = { nodes = 1 }, taiwan = { nodes = 1 } }
    port        = 7101
    health_port = 7103
  }
  expect_failures = [var.health_port]
}

run "a_setting_that_follows_from_something_else" {
  command = plan
  variables {
    settings = { node = 7 }
  }
  expect_failures = [var.settings]
}

run "plain_text_between_machines_without_consent" {
  command = plan
  variables {
    tls = false
  }
  expect_failures = [var.insecure]
}

run "storage_keys_without_tls" {
  command = plan
  variables {
    tls             = false
    insecure        = true
    encrypt_storage = true
  }
  expect_failures = [var.encrypt_storage]
}

run "certificates_named_twice" {
  command = plan
  variables {
    tls      = true
    settings = { tls = "certs/mine" }
  }
  expect_failures = [var.settings]
}

run "two_nodes_at_one_host" {
  command = plan
  variables {
    regions = { oregon = { nodes = 1, hosts = ["a"] }, belgium = { nodes = 1, hosts = ["b"] }, taiwan = { nodes = 1, hosts = ["a"] } }
  }
  expect_failures = [var.regions]
}

run "hosts_for_some_regions_only" {
  command = plan
  variables {
    regions = { oregon = { nodes = 1, hosts = ["a"] }, belgium = { nodes = 1 }, taiwan = { nodes = 1, hosts = ["c"] } }
  }
  expect_failures = [var.regions]
}

run "leaders_without_keys" {
  command = plan
  variables {
    leaders = "n1"
  }
  expect_failures = [var.leaders]
}

run "a_node_that_joins_with_the_number_of_another" {
  command = plan

  variables {
    regions = { a = { nodes = 1 }, b = { nodes = 1 }, c = { nodes = 2, joins = [3] } }
  }

  expect_failures = [var.regions]
}

run "an_unknown_gateway" {
  command = plan
  variables {
    gateways = { postgresql = 5432 }
  }
  expect_failures = [var.gateways]
}

run "a_privileged_gateway_port" {
  command = plan
  variables {
    gateways = { http = 443 }
  }
  expect_failures = [var.gateways]
}

run "a_gateway_on_the_health_port" {
  command = plan
  variables {
    gateways = { http = 8101 }
  }
  expect_failures = [var.gateways]
}
