# The backup service, and a bucket in its machine's region: a network reaches only its own region's buckets.

locals {
  backup_nodes    = { for name, node in local.machines : node.server => node if name == try(var.backup.machine, null) }
  backup_location = one([for bucket in aws_s3_bucket.backup : "s3://${bucket.bucket}/${local.name}"])

  backup_services = {
    for name, node in local.backup_nodes : name => {
      options = concat(
        ["--connect", var.topology.clients[node.region], "--to", local.backup_location],
        ["--every", var.backup.every, "--retain", var.backup.retain],
        ["--s3-region", node.region, "--s3-machine-role"],
        var.topology.tls ? ["--tls", "/etc/meridian/certs/backup"] : [],
        var.backup.encrypt ? ["--key-file", "/etc/meridian/certs/backup.secret"] : [],
      )
    }
  }
}

# A new bucket is private and encrypted.
resource "aws_s3_bucket" "backup" {
  count = length(local.backup_nodes)

  region        = one(values(local.backup_nodes)).region
  bucket_prefix = "meridian-backup-"
  tags          = local.tags

  lifecycle {
    prevent_destroy = true
  }
}

# The machine cannot delete versions, so whatever it deletes or overwrites is recoverable for a week.
resource "aws_s3_bucket_versioning" "backup" {
  count = length(local.backup_nodes)

  region = aws_s3_bucket.backup[0].region
  bucket = aws_s3_bucket.backup[0].bucket

  versioning_configuration {
    status = "Enabled"
  }
}

# Current objects never expire: only the service knows which of them a restore needs.
resource "aws_s3_bucket_lifecycle_configuration" "backup" {
  count = length(local.backup_nodes)

  region = aws_s3_bucket.backup[0].region
  bucket = aws_s3_bucket_versioning.backup[0].bucket

  rule {
    id     = "deleted-versions"
    status = "Enabled"

    filter {}

    noncurrent_version_expiration {
      noncurrent_days = 7
    }

    expiration {
      expired_object_delete_marker = true
    }
  }
}

resource "aws_iam_role_policy" "backup" {
  count = length(local.backup_nodes)

  role = aws_iam_role.node[var.backup.machine].name
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Action = ["s3:ListBucket"], Resource = aws_s3_bucket.backup[0].arn },
      {
        Effect   = "Allow"
        Action   = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"]
        Resource = "${aws_s3_bucket.backup[0].arn}/${local.name}/*"
      },
    ]
  })
}
