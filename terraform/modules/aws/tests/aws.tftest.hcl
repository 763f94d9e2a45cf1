# What is particular to this cloud; tests/clouds/common.tftest.hcl has the rest. The provider is mocked.

mock_provider "aws" {
  source = "../../tests/clouds/aws"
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
      us-west-2      = { nodes = 2, cidr = "10.1.0.0/16", zones = ["us-west-2c", "us-west-2b"] }
      eu-west-1      = { nodes = 1, cidr = "10.2.0.0/16" }
      ap-northeast-1 = { nodes = 1, cidr = "10.3.0.0/16" }
    }
  }
}

run "planned" {
  command = plan

  variables {
    topology = run.topology
    release  = "main.tf"
    java     = "main.tf"
    clients  = ["10.9.0.0/16", "10.1.0.0/16"] # the second is also a region's
    backup   = { machine = "n2", encrypt = false }
  }

  override_resource {
    target          = aws_s3_bucket.backup
    override_during = plan
    values          = { bucket = "kept", arn = "arn:aws:s3:::kept" }
  }

  override_resource {
    target          = aws_s3_bucket.release
    override_during = plan
    values          = { bucket = "files", arn = "arn:aws:s3:::files" }
  }

  assert {
    condition = keys(aws_iam_role.node) == keys(aws_instance.node) && alltrue([
      for name, policy in aws_iam_role_policy.node : jsondecode(policy.policy).Statement[1].Resource == [
        "arn:aws:s3:::files/meridian.tar.gz", "arn:aws:s3:::files/java.tar.gz", "arn:aws:s3:::files/${name}/*"
      ]
    ])
    error_message = "A machine has a role of its own, which reads no other machine's keys."
  }
  assert {
    condition = (
      output.backup == "s3://kept/shop-1" && aws_s3_bucket.backup[0].region == "eu-west-1"
      && jsondecode(aws_iam_role_policy.backup[0].policy).Statement[*].Resource == ["arn:aws:s3:::kept", "arn:aws:s3:::kept/shop-1/*"]
    )
    error_message = "The backup service may write its location, in a bucket that its network reaches."
  }
  assert {
    condition = alltrue([
      for name, node in run.topology.nodes : aws_instance.node[name].private_ip == node.host
      && aws_instance.node[name].metadata_options[0].http_tokens == "required"
      && aws_instance.node[name].root_block_device[0].encrypted
    ])
    error_message = "A machine has its node's address, metadata of version 2, and an encrypted disk."
  }
  assert {
    condition     = alltrue([for disk in aws_ebs_volume.data : disk.encrypted])
    error_message = "Data disks are encrypted."
  }
  assert {
    condition = alltrue([
      for group in aws_security_group.node : toset([for rule in group.ingress : rule.from_port]) == toset([2379, 5432, 6101, 7101, 8101])
      && alltrue([for rule in group.ingress : sort(rule.cidr_blocks) == tolist(["10.1.0.0/16", "10.2.0.0/16", "10.3.0.0/16", "10.9.0.0/16"])])
    ])
    error_message = "Peers and clients get in, and nobody else."
  }
  assert {
    condition     = keys(aws_vpc_peering_connection.pair) == ["ap-northeast-1/eu-west-1", "ap-northeast-1/us-west-2", "eu-west-1/us-west-2"]
    error_message = "Each two networks are joined."
  }
  assert {
    condition = alltrue([
      for pair in keys(local.pairs) :
      aws_vpc_peering_connection.pair[pair].timeouts.create == "10m" && aws_vpc_peering_connection_accepter.pair[pair].timeouts.create == "10m"
    ])
    error_message = "Peering between regions has more than the default minute."
  }
  assert {
    condition     = strcontains(terraform_data.place["n2"].input, "10.2.0.0/16")
    error_message = "A node keeps its region's network: another size would replace all machines in it at once."
  }
  assert {
    condition     = aws_subnet.zone["eu-west-1/"].availability_zone == "eu-west-1b"
    error_message = "A region without zones has its nodes in one that offers the machine type."
  }
  assert {
    condition = (
      local.endpoints["us-west-2/ssm"].subnet == "us-west-2/us-west-2c"
      && [for service in ["ssm", "ssmmessages"] : local.endpoints["us-west-2/${service}"].address] == ["10.1.0.4", "10.1.0.5"]
    )
    error_message = "Session Manager's endpoints have addresses in their subnet that no node will get."
  }
}

run "unencrypted_backups_need_consent" {
  command = plan

  variables {
    topology = run.topology
    release  = "main.tf"
    java     = "main.tf"
    backup   = { machine = "n2" }
  }

  expect_failures = [var.backup]
}

run "in_a_zone_without_the_machine_type" {
  module {
    source = "../topology"
  }

  variables {
    name     = "one"
    tls      = false
    insecure = true
    survive  = "zone"
    regions  = { us-west-2 = { nodes = 3, cidr = "10.1.0.0/16", zones = ["us-west-2a", "us-west-2b", "us-west-2c"] } }
  }
}

run "nothing_is_created" {
  command = plan

  variables {
    topology        = run.in_a_zone_without_the_machine_type
    release         = "main.tf"
    java            = "main.tf"
    operator_access = false
  }

  expect_failures = [aws_instance.node]
}
