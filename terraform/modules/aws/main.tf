# A machine for each node, in private networks that are joined region by region.

locals {
  # As names of resources and in DNS.
  name    = trim(lower(replace(var.topology.name, "/[^A-Za-z0-9]+/", "-")), "-")
  tags    = merge(var.labels, { Name = "meridian-${local.name}", meridian = var.topology.name })
  regions = var.topology.regions
  kept = jsonencode([
    var.topology.identity, { for name, node in var.topology.nodes : name => [node.zone, node.host, node.port, node.health_port] if !node.joins }
  ])
  places = { for name, node in local.nodes : name => jsonencode([node.zone, node.host, local.regions[node.region].cidr]) }

  # Disks and certificates belong to a server. A machine keeps its name when another server takes its place.
  nodes    = { for name, node in var.topology.nodes : name => node if node.active }
  machines = { for name, node in local.nodes : coalesce(node.machine, name) => merge(node, { server = name }) }
  inside   = distinct(concat([for region in local.regions : region.cidr], var.clients)) # EC2 refuses a range twice in a rule

  subnets = merge([
    for region, r in local.regions : { for zone, cidr in r.zones : "${region}/${zone}" => { region = region, zone = zone, cidr = cidr } }
  ]...)

  pairs = merge([
    for i, a in keys(local.regions) : { for j, b in keys(local.regions) : "${a}/${b}" => { a = a, b = b } if i < j }
  ]...)

  # Each node's certificates and secrets, as files on this machine.
  certificates = merge([
    for name, node in local.nodes : {
      for file in concat(
        ["ca.crt", "node${node.id}.crt", "node${node.id}.key", "health.token"],
        var.topology.encrypt_storage ? ["storage${node.id}.secret"] : [],
        length(node.gateways) > 0 ? ["gateway${node.id}.crt", "gateway${node.id}.key"] : [],
        contains(keys(local.backup_nodes), name) ? ["backup.crt", "backup.key"] : [],
        contains(keys(local.backup_nodes), name) && try(var.backup.encrypt, false) ? ["backup.secret"] : [],
      ) : "${name}/${file}" => { node = name, file = file }
    } if var.topology.tls
  ]...)

  # Always an object, also before the first revocation: a machine fetches the files that it was created with.
  revocations = !var.topology.tls ? "" : fileexists("${var.certificates}/ca.crl") ? "${file("${var.certificates}/ca.crl")}\n" : "\n"
}

# ---- Networks ------------------------------------------------------------------------------------

resource "aws_vpc" "region" {
  for_each = local.regions

  region               = each.key
  cidr_block           = each.value.cidr
  enable_dns_hostnames = true
  tags                 = local.tags
}

# Left to itself, AWS may choose a zone that lacks the machine type.
data "aws_ec2_instance_type_offerings" "zones" {
  for_each = local.regions

  region        = each.key
  location_type = "availability-zone"

  filter {
    name   = "instance-type"
    values = [var.machine_type]
  }
}

locals {
  offered = { for region, found in data.aws_ec2_instance_type_offerings.zones : region => sort(found.locations) }

  # Not a Local Zone, such as us-west-2-lax-1a.
  default_zone = { for region, zones in local.offered : region => try([for zone in zones : zone if can(regex("^${region}[a-z]$", zone))][0], null) }
}

resource "aws_subnet" "zone" {
  for_each = local.subnets

  region            = each.value.region
  vpc_id            = aws_vpc.region[each.value.region].id
  cidr_block        = each.value.cidr
  availability_zone = each.value.zone == "" ? local.default_zone[each.value.region] : each.value.zone
  tags              = local.tags

  lifecycle {
    ignore_changes = [availability_zone] # disks cannot move

    precondition {
      condition     = each.value.zone != "" || local.default_zone[each.value.region] != null
      error_message = "No zone of ${each.value.region} offers ${var.machine_type}: choose another machine_type."
    }
  }
}

resource "aws_vpc_peering_connection" "pair" {
  for_each = local.pairs

  region      = each.value.a
  vpc_id      = aws_vpc.region[each.value.a].id
  peer_region = each.value.b
  peer_vpc_id = aws_vpc.region[each.value.b].id
  tags        = local.tags

  timeouts {
    create = "10m" # the default of 1 minute leaves little time for two regions to agree
  }
}

resource "aws_vpc_peering_connection_accepter" "pair" {
  for_each = local.pairs

  region                    = each.value.b
  vpc_peering_connection_id = aws_vpc_peering_connection.pair[each.key].id
  auto_accept               = true
  tags                      = local.tags

  timeouts {
    create = "10m"
  }
}

resource "aws_route" "there" {
  for_each = local.pairs

  region                    = each.value.a
  route_table_id            = aws_vpc.region[each.value.a].main_route_table_id
  destination_cidr_block    = local.regions[each.value.b].cidr
  vpc_peering_connection_id = aws_vpc_peering_connection_accepter.pair[each.key].vpc_peering_connection_id
}

resource "aws_route" "back" {
  for_each = local.pairs

  region                    = each.value.b
  route_table_id            = aws_vpc.region[each.value.b].main_route_table_id
  destination_cidr_block    = local.regions[each.value.a].cidr
  vpc_peering_connection_id = aws_vpc_peering_connection_accepter.pair[each.key].vpc_peering_connection_id
}

# The way to the buckets below. There is none to the internet.
resource "aws_vpc_endpoint" "s3" {
  for_each = local.regions

  region            = each.key
  vpc_id            = aws_vpc.region[each.key].id
  service_name      = "com.amazonaws.${each.key}.s3"
  vpc_endpoint_type = "Gateway"
  route_table_ids   = [aws_vpc.region[each.key].main_route_table_id]
  tags              = local.tags
}

resource "aws_security_group" "node" {
  for_each = local.regions

  region      = each.key
  name        = "meridian-${local.name}"
  description = "Nodes of Meridian: peers and clients may come in"
  vpc_id      = aws_vpc.region[each.key].id
  tags        = local.tags

  dynamic "ingress" {
    for_each = toset(flatten([for node in local.nodes : [node.port, node.health_port, values(node.gateways)]]))
    content {
      protocol    = "tcp"
      from_port   = ingress.value
      to_port     = ingress.value
      cidr_blocks = local.inside
    }
  }

  dynamic "egress" {
    for_each = toset([for node in local.nodes : node.port])
    content {
      protocol    = "tcp"
      from_port   = egress.value
      to_port     = egress.value
      cidr_blocks = [for region in local.regions : region.cidr]
    }
  }

  egress {
    protocol        = "tcp"
    from_port       = 443
    to_port         = 443
    prefix_list_ids = [aws_vpc_endpoint.s3[each.key].prefix_list_id]
  }

  dynamic "egress" {
    for_each = var.operator_access ? [each.value.cidr] : [] # to the endpoints in access.tf
    content {
      protocol    = "tcp"
      from_port   = 443
      to_port     = 443
      cidr_blocks = [egress.value]
    }
  }
}

# ---- What machines install -----------------------------------------------------------------------

# One in each region, because a network has a way to its own region's buckets only. A new bucket is
# private and encrypted.
resource "aws_s3_bucket" "release" {
  for_each = local.regions

  region        = each.key
  bucket_prefix = "meridian-"
  force_destroy = true
  tags          = local.tags
}

resource "aws_s3_object" "release" {
  for_each = local.regions

  region      = each.key
  bucket      = aws_s3_bucket.release[each.key].bucket
  key         = "meridian.tar.gz"
  source      = var.release
  source_hash = filemd5(var.release)
}

resource "aws_s3_object" "java" {
  for_each = local.regions

  region      = each.key
  bucket      = aws_s3_bucket.release[each.key].bucket
  key         = "java.tar.gz"
  source      = var.java
  source_hash = filemd5(var.java)
}

# The state has their names and hashes, not what is in them.
resource "aws_s3_object" "certificate" {
  for_each = local.certificates

  region      = local.nodes[each.value.node].region
  bucket      = aws_s3_bucket.release[local.nodes[each.value.node].region].bucket
  key         = each.key
  source      = "${var.certificates}/${each.value.file}"
  source_hash = filemd5("${var.certificates}/${each.value.file}")

  lifecycle {
    precondition {
      condition     = fileexists("${var.certificates}/${each.value.file}")
      error_message = "${var.certificates} lacks ${each.value.file}: apply the module certificates first. In a directory of your own, create a .token or .secret file with `openssl rand -hex 32`."
    }
  }
}

resource "aws_s3_object" "revocations" {
  for_each = { for name, node in local.nodes : name => node if var.topology.tls }

  region  = each.value.region
  bucket  = aws_s3_bucket.release[each.value.region].bucket
  key     = "${each.key}/ca.crl"
  content = local.revocations
}

# A role for each machine, so that none can read another's keys.
resource "aws_iam_role" "node" {
  for_each = local.machines

  name_prefix = "meridian-"
  tags        = local.tags
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ec2.amazonaws.com" } }]
  })
}

resource "aws_iam_role_policy" "node" {
  for_each = local.machines

  role = aws_iam_role.node[each.key].name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = ["s3:ListBucket"], Resource = [aws_s3_bucket.release[each.value.region].arn] },
      {
        Effect = "Allow"
        Action = ["s3:GetObject"]
        Resource = [
          for key in ["meridian.tar.gz", "java.tar.gz", "${each.value.server}/*"] : "${aws_s3_bucket.release[each.value.region].arn}/${key}"
        ]
      },
    ]
  })
}

resource "aws_iam_instance_profile" "node" {
  for_each = local.machines

  name_prefix = "meridian-"
  role        = aws_iam_role.node[each.key].name
  tags        = local.tags
}

# ---- Nodes ---------------------------------------------------------------------------------------

# What the cluster was made with. Data directories remember its identity, and refuse to serve another. In another
# place a node would want another disk, and with another port nobody would be let in until it is replaced.
resource "terraform_data" "cluster" {
  input = local.kept

  lifecycle {
    ignore_changes = [input]
  }
}

# Where each server was created. A change would replace its machine with one that the cluster cannot find, or replace
# all machines of a region at once.
resource "terraform_data" "place" {
  for_each = local.places

  input = each.value

  lifecycle {
    ignore_changes = [input]
  }
}

# Changes when a machine gets another server, which needs another configuration.
resource "terraform_data" "server" {
  for_each = local.machines

  input = each.value.server
}

# A disk outlives its machine, and Terraform never deletes one: another zone, say, would want a new disk.
resource "aws_ebs_volume" "data" {
  for_each = local.nodes

  region            = each.value.region
  availability_zone = aws_subnet.zone["${each.value.region}/${each.value.zone}"].availability_zone
  type              = "gp3"
  size              = var.disk_gb
  encrypted         = true
  tags              = merge(local.tags, { Name = "meridian-${local.name}-${each.key}" })

  lifecycle {
    prevent_destroy = true

    precondition {
      condition     = terraform_data.cluster.output == local.kept
      error_message = "A cluster's name, initial nodes, their zones and addresses, shards, replicas and encrypt_storage cannot be changed. To add nodes, give their numbers in the region: joins = [7]. Otherwise undo that change, or make another cluster."
    }
    precondition {
      condition     = terraform_data.place[each.key].output == local.places[each.key]
      error_message = "${each.key} must keep its zone, address and region's network, ${terraform_data.place[each.key].output}, but would get ${local.places[each.key]}. Undo that change: add numbers only at the end of joins, and leave retired nodes there."
    }
  }
}

data "aws_ami" "linux" {
  for_each = local.regions

  region      = each.key
  owners      = ["amazon"]
  most_recent = true

  filter {
    name   = "name"
    values = ["al2023-ami-2023.*-x86_64"]
  }
}

module "machine" {
  source = "../machine"

  topology = { cluster_file = var.topology.cluster_file, nodes = local.nodes }
  backup   = local.backup_services
  create   = local.create
  disks    = { for name, disk in aws_ebs_volume.data : name => "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${replace(disk.id, "-", "")}" }
  fetch = {
    for name, node in local.nodes : name =>
    ["aws", "s3", "cp", "--region", node.region, "--recursive", "--exclude", "*/*", "s3://${aws_s3_bucket.release[node.region].bucket}", "."]
  }
  certificates = {
    for name, node in local.nodes : name =>
    ["aws", "s3", "cp", "--region", node.region, "--recursive", "s3://${aws_s3_bucket.release[node.region].bucket}/${name}/", "."] if var.topology.tls
  }
}

resource "aws_instance" "node" {
  for_each = local.machines

  region                 = each.value.region
  ami                    = data.aws_ami.linux[each.value.region].id
  instance_type          = var.machine_type
  subnet_id              = aws_subnet.zone["${each.value.region}/${each.value.zone}"].id
  private_ip             = each.value.host
  vpc_security_group_ids = [aws_security_group.node[each.value.region].id]
  iam_instance_profile   = aws_iam_instance_profile.node[each.key].name
  user_data_base64       = base64gzip(module.machine.user_data[each.value.server])
  tags                   = merge(local.tags, { Name = "meridian-${local.name}-${each.key}" })

  metadata_options {
    http_tokens                 = "required"
    http_put_response_hop_limit = 1
  }

  root_block_device {
    encrypted = true
  }

  lifecycle {
    # Otherwise a new release, or a new image, would replace all nodes at once. One after the other gets
    # it by `terraform apply -replace`.
    ignore_changes       = [ami, instance_type, user_data_base64]
    replace_triggered_by = [terraform_data.server[each.key]]

    precondition {
      condition     = contains(local.offered[each.value.region], aws_subnet.zone["${each.value.region}/${each.value.zone}"].availability_zone)
      error_message = "The zone of ${each.key} does not offer ${var.machine_type}: choose another machine_type, or for a new node one of these zones: ${join(", ", local.offered[each.value.region])}."
    }
  }

  depends_on = [
    aws_s3_object.release, aws_s3_object.java, aws_s3_object.certificate, aws_s3_object.revocations, aws_iam_role_policy.node,
    # If the agent cannot reach Systems Manager when the machine boots, it waits up to 30 minutes before it retries.
    aws_vpc_endpoint.access, aws_iam_role_policy.access,
  ]
}

# Terraform attaches no disk until every machine exists. Machines wait for theirs without a time limit.
resource "aws_volume_attachment" "data" {
  for_each = local.machines

  region                         = each.value.region
  device_name                    = "/dev/sdf"
  volume_id                      = aws_ebs_volume.data[each.value.server].id
  instance_id                    = aws_instance.node[each.key].id
  stop_instance_before_detaching = true
}

# ---- A name in each region for clients -----------------------------------------------------------

resource "aws_route53_zone" "clients" {
  name = "${local.name}.internal"
  tags = local.tags

  dynamic "vpc" {
    for_each = aws_vpc.region
    content {
      vpc_id     = vpc.value.id
      vpc_region = vpc.key
    }
  }
}

resource "aws_route53_record" "region" {
  for_each = toset([for node in local.nodes : node.region]) # a record cannot be empty

  zone_id = aws_route53_zone.clients.zone_id
  name    = var.topology.names[each.key]
  type    = "A"
  ttl     = 30
  records = [for node in local.nodes : node.host if node.region == each.key]
}
