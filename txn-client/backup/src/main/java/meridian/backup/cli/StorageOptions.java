package meridian.backup.cli;

import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.backup.BackupException;
import meridian.backup.store.BackupLocation;
import meridian.backup.store.Encryption;
import meridian.backup.store.LocalStorage;
import meridian.backup.store.S3Clients;
import meridian.backup.store.S3Storage;
import meridian.backup.store.Storage;
import meridian.exit.ExitCode;
import picocli.CommandLine.Option;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/// The command-line options for S3 access and backup encryption.
public final class StorageOptions {
  private static final Pattern S3 = Pattern.compile("s3://([a-z0-9][a-z0-9._-]{2,62})(/.*)?");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");

  /// The timeout of an S3 request: long enough to transfer a data file at 100 kB/s.
  private static final Duration S3_TIMEOUT = Duration.ofMinutes(15);

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description =
          "The file with the backup's encryption key, as written by `openssl rand -hex"
              + " 32` (default: MERIDIAN_BACKUP_KEY_FILE, or no encryption).",
      defaultValue = "${env:MERIDIAN_BACKUP_KEY_FILE}")
  private Optional<Path> keyFile = Optional.empty();

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description =
          "The address of an S3-compatible service (default: AWS_ENDPOINT_URL, or Amazon" + " S3).")
  private Optional<URI> endpoint = Optional.empty();

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      description =
          "The bucket's region (default: AWS_REGION, or that of the AWS profile, or"
              + " us-east-1).",
      defaultValue = "${env:AWS_REGION}")
  private Optional<String> region = Optional.empty();

  @Option(
      names = "--s3-machine-role",
      description = "Log in to S3 with the role of this pod, container or EC2 instance.")
  private boolean usesMachineRole;

  /// @param location a directory, or `s3://BUCKET/PREFIX`
  public BackupLocation folder(String location) {
    Optional<Encryption> encryption = keyFile.map(Encryption::withKeyIn);
    return new BackupLocation(
        location.contains("://") ? s3(location) : new LocalStorage(Path.of(location)), encryption);
  }

  private Storage s3(String location) {
    Matcher url = S3.matcher(location);
    if (!url.matches()) {
      throw new BackupException(
          ExitCode.USAGE,
          "'%s' is not a location: expected a directory or s3://BUCKET/PREFIX".formatted(location));
    }
    Path prefix = Path.of(Objects.requireNonNullElse(url.group(2), "/")).normalize();
    try {
      return new S3Storage(client(), url.group(1), prefix, S3_TIMEOUT);
    } catch (SdkException | IllegalArgumentException | UncheckedIOException invalid) {
      throw new BackupException(
          ExitCode.USAGE, "the AWS configuration is invalid: " + invalid.getMessage());
    }
  }

  private S3Client client() {
    String name = region.orElseGet(S3Clients::profileRegion);
    if (!name.matches("[\\w-]+")) {
      throw new BackupException(ExitCode.USAGE, "--s3-region expects a name such as eu-west-1");
    }
    Optional<URI> service = endpoint.or(S3Clients::configuredEndpoint);
    service.ifPresent(this::check);
    return S3Clients.create(service, name, usesMachineRole);
  }

  private void check(URI url) {
    boolean isPlain = "http".equals(url.getScheme());
    if (url.getHost() == null || !(isPlain || "https".equals(url.getScheme()))) {
      throw new BackupException(ExitCode.USAGE, "--s3-endpoint expects https://HOST[:PORT]");
    }
    if (isPlain && keyFile.isEmpty() && !LOOPBACK.matcher(url.getHost()).matches()) {
      throw new BackupException(
          ExitCode.USAGE,
          "the backup would cross the network unencrypted: use an https endpoint, or --key-file");
    }
  }
}
