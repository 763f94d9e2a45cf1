package meridian.cert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import meridian.cert.Authority.Validity;
import meridian.tls.Own;
import meridian.tls.Pem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a certificate authority renews and revokes certificates.
@Tag("slow")
class AuthorityTest {
  private static final Validity DAY = Validity.ofDays(1);

  @TempDir private Path folder;

  private X509Certificate certificate(String name) {
    return Own.read(folder.resolve(name + ".crt"), folder.resolve(name + ".key"))
        .chain()
        .getFirst();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(Files::isRegularFile)
          .map(file -> String.valueOf(file.getFileName()))
          .sorted()
          .toList();
    }
  }

  @Test
  void renewsACertificateForTheSameHolderWithAnotherKey() throws Exception {
    Authority authority = Authority.create(folder, "shop", DAY);
    List<String> hosts = List.of("edge.example", "10.0.0.9", "fd00::9");
    authority.signNode("edge", "new york", Optional.of(7L), hosts, DAY);
    authority.signClient("ana", DAY);
    List<String> before = files();
    for (String name : List.of("edge", "ana")) {
      X509Certificate old = certificate(name);
      authority.renew(name, Validity.ofDays(9));
      X509Certificate now = certificate(name);
      assertEquals(
          List.copyOf(old.getSubjectAlternativeNames()),
          List.copyOf(now.getSubjectAlternativeNames()));
      assertEquals(old.getExtendedKeyUsage(), now.getExtendedKeyUsage());
      assertEquals(old.getSubjectX500Principal(), now.getSubjectX500Principal());
      assertNotEquals(old.getPublicKey(), now.getPublicKey());
      assertTrue(now.getNotAfter().toInstant().isAfter(old.getNotAfter().toInstant()));
      now.verify(certificate("ca").getPublicKey());
    }
    assertEquals(before, files());
  }

  @Test
  void aRenewalKeepsTheLifetimeAndNeedsNoOldKey() throws Exception {
    Authority authority = Authority.create(folder, "shop", DAY);
    authority.signUser("ada", Validity.ofDays(30));
    Files.delete(folder.resolve("ada.key"));
    authority.renew("ada");
    X509Certificate now = certificate("ada");
    assertEquals(
        Duration.ofDays(30),
        Duration.between(now.getNotBefore().toInstant(), now.getNotAfter().toInstant()));
  }

  @Test
  void anExpiredAuthoritySignsNothingAndCanBeReplaced() throws Exception {
    Authority.create(folder, "shop", DAY).signClient("ana", DAY);
    Path expired = folder.resolve("expired");
    Authority authority =
        Authority.create(expired, "shop", new Validity(DAY.from().minusSeconds(60), DAY.from()));
    Files.copy(folder.resolve("ana.crt"), expired.resolve("ana.crt"));
    refused("has expired at", () -> authority.renew("ana"));
    refused("has expired at", () -> authority.signClient("bob", DAY));
    new AuthorityRotation(expired).begin(DAY);
    new AuthorityRotation(expired).renew(name -> {}).signClient("bob", DAY);
  }

  @Test
  void aRevocationCoversTheCertificatesBeforeARenewal() throws Exception {
    Authority authority = Authority.create(folder, "shop", DAY);
    authority.signClient("ana", DAY);
    authority.signClient("bob", DAY);
    X509Certificate ana = certificate("ana");
    X509Certificate bob = certificate("bob");
    authority.renew("ana");
    authority.renew("bob");
    authority.revoke("ana");
    authority.revoke(folder.resolve("superseded/bob.crt").toString());
    assertEquals(
        List.of(true, true, true, false),
        Stream.of(ana, certificate("ana"), bob, certificate("bob"))
            .map(authority::isRevoked)
            .toList());
    Pem.revocationLists(folder.resolve("ca.crl"))
        .getFirst()
        .verify(certificate("ca").getPublicKey());
    refused("is an authority", () -> authority.revoke("ca"));
  }

  @Test
  void aRotationRunsInOrderCanBeRepeatedAndRenewsNothingRevoked() throws Exception {
    Authority old = Authority.create(folder, "shop", DAY);
    old.signClient("ana", DAY);
    old.signClient("eve", DAY);
    old.revoke("eve");
    Files.copy(folder.resolve("ana.crt"), folder.resolve("ana.old"));
    AuthorityRotation rotation = new AuthorityRotation(folder);
    refused("rotate begin", () -> rotation.renew(name -> {}));
    refused("rotate begin", rotation::finish);

    X509Certificate next = rotation.begin(DAY).certificate();
    assertEquals(next, rotation.begin(DAY).certificate());
    assertEquals(List.of(old.certificate(), next), Pem.certificates(folder.resolve("ca.crt")));
    assertEquals(old.certificate(), Authority.open(folder).certificate());
    refused("still signs", rotation::finish);

    List<String> renewed = new ArrayList<>();
    rotation.renew(renewed::add);
    rotation.renew(renewed::add);
    assertEquals(List.of("ana"), renewed);
    certificate("ana").verify(next.getPublicKey());
    Files.move(folder.resolve("ana.old"), folder.resolve("late.crt"));
    refused("late would stop working", rotation::finish);
    Files.delete(folder.resolve("late.crt"));

    rotation.finish();
    assertEquals(List.of(next), Pem.certificates(folder.resolve("ca.crt")));
    assertTrue(Files.notExists(folder.resolve("ca-next")));
  }

  @Test
  void aRevocationDuringARotationCoversTheCertificatesOfBothAuthorities() throws Exception {
    Authority old = Authority.create(folder, "shop", DAY);
    old.signClient("ana", DAY);
    X509Certificate stolen = certificate("ana");
    AuthorityRotation rotation = new AuthorityRotation(folder);
    rotation.begin(DAY);
    rotation.renew(name -> {});
    Authority signer = rotation.renew(name -> {}); // a repetition keeps the old key
    X509Certificate renewed = certificate("ana");

    assertEquals(Set.of(stolen, renewed), Set.copyOf(signer.revoke("ana")));
    assertTrue(signer.isRevoked(stolen) && signer.isRevoked(renewed));

    rotation.finish();
    assertTrue(Files.notExists(folder.resolve("ca-next")));
    assertEquals(List.of(renewed), Authority.open(folder).revoke("ana"));
  }

  @Test
  void aRevocationIsRefusedIfItWouldMissACertificateThatIsStillTrusted() throws Exception {
    Authority.create(folder, "shop", DAY).signClient("ana", DAY);
    AuthorityRotation rotation = new AuthorityRotation(folder);
    rotation.begin(DAY);
    Authority signer = rotation.renew(name -> {});
    Files.delete(AuthorityRotation.previousKeyFile(folder)); // as if the keys were swapped by hand

    refused("ca.crt still trusts", () -> signer.revoke("ana"));
    assertTrue(Files.notExists(folder.resolve("ca.crl")));
    assertEquals(List.of(certificate("ana")), rotation.finish().revoke("ana"));
  }

  @Test
  void concurrentRevocationsAreAllKept() throws Exception {
    Authority authority = Authority.create(folder, "shop", DAY);
    List<String> names = List.of("a", "b", "c", "d", "e", "f");
    List<Callable<Object>> revocations = new ArrayList<>();
    for (String name : names) {
      authority.signClient(name, DAY);
      revocations.add(() -> authority.revoke(name));
    }
    try (var threads = Executors.newFixedThreadPool(names.size())) {
      for (var revocation : threads.invokeAll(revocations)) {
        revocation.get();
      }
    }
    assertEquals(
        names, names.stream().filter(name -> authority.isRevoked(certificate(name))).toList());
  }

  @Test
  void aRotationRemovesWhatAnInterruptedStepHasLeft() throws Exception {
    Authority.create(folder, "shop", DAY);
    AuthorityRotation rotation = new AuthorityRotation(folder);
    rotation.begin(DAY);
    Files.copy(folder.resolve("ca.key"), folder.resolve("ca-next/.new-interrupted"));
    rotation.renew(name -> {});
    rotation.finish();
    assertTrue(Files.notExists(folder.resolve("ca-next")));
  }

  private static void refused(String why, Executable attempt) {
    String said = assertThrows(IllegalArgumentException.class, attempt).getMessage();
    assertTrue(said.contains(why), said);
  }

  @Test
  void renewsNothingThatItHasNotSigned() throws Exception {
    Authority authority = Authority.create(folder, "shop", DAY);
    Path elsewhere = folder.resolve("elsewhere");
    Authority.create(elsewhere, "other", DAY).signClient("eve", DAY);
    for (String kind : List.of("eve.crt", "eve.key")) {
      Files.move(elsewhere.resolve(kind), folder.resolve(kind));
    }
    List<String> before = files();
    for (String name : List.of("ca", "eve", "nobody")) {
      assertThrows(IllegalArgumentException.class, () -> authority.renew(name, DAY), name);
    }
    assertEquals(before, files());
  }
}
