package meridian.cli.federation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.server.KeyFile;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import picocli.CommandLine.Option;

/// The key with which an organization signs changes of the configuration.
final class MemberKeyOption {
  @Option(
      names = "--key",
      required = true,
      paramLabel = "FILE",
      description = "Your organization's member.key. It is not sent or copied.")
  private Path file = Path.of("");

  Signer signer() throws IOException {
    if (Files.notExists(file)) {
      throw new IllegalArgumentException("--key: no such file: " + file);
    }
    return KeyFile.read(file);
  }

  Member ownerIn(Configuration configuration) throws IOException {
    PublicKey key = signer().publicKey();
    return configuration.members().stream()
        .filter(member -> member.key().equals(key))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "--key: %s is not the key of a voting member: expected that of one of %s"
                        .formatted(
                            file, configuration.members().stream().map(Member::name).toList())));
  }
}
