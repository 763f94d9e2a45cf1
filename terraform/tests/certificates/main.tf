# Files that are called as certificates are, for plans.

resource "terraform_data" "files" {
  provisioner "local-exec" {
    interpreter = ["sh", "-euc", "mkdir \"$0\"; cd \"$0\"; echo revoked >ca.crl; touch ca.crt health.token backup.crt backup.key backup.secret; for n in 1 2 3 4 5 6 7; do touch storage$n.secret node$n.crt node$n.key gateway$n.crt gateway$n.key; done"]
    command     = "/tmp/meridian-${self.id}"
  }

  provisioner "local-exec" {
    when        = destroy
    interpreter = ["rm", "-r"]
    command     = "/tmp/meridian-${self.id}"
  }
}

output "folder" {
  value = "/tmp/meridian-${terraform_data.files.id}"
}
