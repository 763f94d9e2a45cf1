package meridian.backup;

import java.net.URI;
import java.util.Optional;
import meridian.exit.ExitCode;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Configures the AWS SDK. The region, the defaults mode and the sources of credentials are
/// explicit, because the SDK would otherwise ask the instance metadata service for each.
final class S3Clients {
  private static final int ATTEMPTS_MAX = 8;

  private S3Clients() {}

  /// The client holds no threads or connections of its own, so it need not be closed.
  static S3Client create(Optional<URI> endpoint, String region) {
    var builder =
        S3Client.builder()
            .httpClientBuilder(UrlConnectionHttpClient.builder())
            .defaultsMode(DefaultsMode.STANDARD)
            .region(Region.of(region))
            .credentialsProvider(credentials())
            .overrideConfiguration(
                all ->
                    all.retryStrategy(
                        retry ->
                            retry
                                .maxAttempts(ATTEMPTS_MAX)
                                .retryOnException(S3Clients::isConflict)));
    // Some compatible services reject a checksum that follows a chunked body.
    endpoint.ifPresent(
        url ->
            builder
                .endpointOverride(url)
                .serviceConfiguration(
                    s3 -> s3.pathStyleAccessEnabled(true).chunkedEncodingEnabled(false)));
    return builder.build();
  }

  /// A repeated conditional write can overlap with its own earlier attempt.
  private static boolean isConflict(Throwable failure) {
    return failure instanceof S3Exception refused
        && "ConditionalRequestConflict".equals(refused.awsErrorDetails().errorCode());
  }

  private static AwsCredentialsProvider credentials() {
    AwsCredentialsProvider chain =
        AwsCredentialsProviderChain.of(
            SystemPropertyCredentialsProvider.create(),
            EnvironmentVariableCredentialsProvider.create(),
            ProfileCredentialsProvider.create());
    try {
      chain.resolveCredentials();
      return chain;
    } catch (SdkException none) {
      throw new BackupException(
          ExitCode.USAGE,
          "no S3 credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE");
    }
  }
}
