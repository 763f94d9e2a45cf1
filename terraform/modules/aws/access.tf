# Session Manager. The agent in the image connects to these endpoints, so machines open no port for operators.

locals {
  access_regions = { for name, region in local.regions : name => region if var.operator_access }

  endpoints = merge([
    for name, region in local.access_regions : {
      for i, service in ["ssm", "ssmmessages"] : "${name}/${service}" => {
        region  = name
        service = service
        # The zone that has the first part of the region's network, which stays when zones are added.
        subnet = "${name}/${one([for zone, cidr in region.zones : zone if cidrhost(cidr, 0) == cidrhost(region.cidr, 0)])}"
        # AWS would otherwise pick any free address, perhaps a future node's. It reserves 0 to 3; nodes start at 10.
        address = cidrhost(region.cidr, 4 + i)
      }
    }
  ]...)
}

resource "aws_security_group" "access" {
  for_each = local.access_regions

  region      = each.key
  name        = "meridian-${local.name}-access"
  description = "Endpoints of Systems Manager for the nodes of Meridian"
  vpc_id      = aws_vpc.region[each.key].id
  tags        = local.tags

  ingress {
    protocol    = "tcp"
    from_port   = 443
    to_port     = 443
    cidr_blocks = [each.value.cidr]
  }
}

resource "aws_vpc_endpoint" "access" {
  for_each = local.endpoints

  region              = each.value.region
  vpc_id              = aws_vpc.region[each.value.region].id
  service_name        = "com.amazonaws.${each.value.region}.${each.value.service}"
  vpc_endpoint_type   = "Interface"
  private_dns_enabled = true
  subnet_ids          = [aws_subnet.zone[each.value.subnet].id]
  security_group_ids  = [aws_security_group.access[each.value.region].id]
  tags                = local.tags

  subnet_configuration {
    subnet_id = aws_subnet.zone[each.value.subnet].id
    ipv4      = each.value.address
  }
}

# Less than AmazonSSMManagedInstanceCore, which would also let machines read every parameter of the account.
resource "aws_iam_role_policy" "access" {
  for_each = { for name, machine in local.machines : name => machine if var.operator_access }

  role = aws_iam_role.node[each.key].name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect = "Allow"
      Action = [
        "ssm:UpdateInstanceInformation",
        "ssmmessages:CreateControlChannel", "ssmmessages:OpenControlChannel",
        "ssmmessages:CreateDataChannel", "ssmmessages:OpenDataChannel",
      ]
      Resource = "*"
    }]
  })
}
