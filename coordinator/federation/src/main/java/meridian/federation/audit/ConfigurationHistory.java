package meridian.federation.audit;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.block.CommitProof;
import meridian.federation.block.Header;
import meridian.federation.entry.ProvenConfiguration;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Committee;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.SigningDomain;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;

/// A federation's verified configurations, from the first on.
public final class ConfigurationHistory {
  /// The size limit of a file that contains a configuration history and entries of maximum size.
  public static final int FILE_BYTES_MAX = 64 * 1024 * 1024;

  private final SigningDomain domain;
  private final Configuration first;
  private final List<ProvenConfiguration> changes = new ArrayList<>();

  public ConfigurationHistory(Configuration first, SignatureScheme scheme) {
    this.domain = new SigningDomain(first.hash(), scheme);
    this.first = first;
  }

  /// Reads and verifies another configuration history of the same federation.
  public ConfigurationHistory read(Decoder in) {
    CodecSupport.require(
        Hash.read(in).equals(domain.federation()),
        "it belongs to another federation: --cluster must be the original cluster file");
    var read = new ConfigurationHistory(first, domain.scheme());
    for (int left = in.count(Integer.MAX_VALUE); left > 0; left--) {
      ProvenConfiguration next = ProvenConfiguration.readFields(in);
      CodecSupport.require(
          next.follows(domain, read.get(read.changes.size())),
          "a configuration is not certified by its predecessor");
      read.changes.add(next);
    }
    return read;
  }

  public void write(Encoder out) {
    out.raw(encode(domain.federation(), changes));
  }

  public static byte[] encode(Hash federation, List<ProvenConfiguration> changes) {
    return new Encoder().hash(federation).list(changes, ProvenConfiguration::writeFields).toBytes();
  }

  public SigningDomain domain() {
    return domain;
  }

  public Configuration first() {
    return first;
  }

  public Configuration latest() {
    return get(changes.size());
  }

  public boolean has(int number) {
    return 0 <= number && number <= changes.size();
  }

  public Configuration get(int number) {
    CodecSupport.require(has(number), "configuration " + number + " is not proven");
    return number == 0 ? first : changes.get(number - 1).configuration();
  }

  /// @throws InvalidChain unless one configuration history is a prefix of the other
  public void requireConsistent(ConfigurationHistory trusted) {
    for (int number = 1; has(number) && trusted.has(number); number++) {
      CodecSupport.require(
          get(number).equals(trusted.get(number)),
          "configuration " + number + " differs from that of the trusted head");
    }
  }

  /// @throws InvalidChain unless a quorum has committed the block
  public void verify(CommitProof proof) {
    Header header = proof.header();
    if (!has(proof.configuration())
        || !first.shards().contains(header.shard())
        || proof.configuration() < header.view().configuration()
        || !proof.isValid(new Committee(domain, get(proof.configuration()), header.shard()))) {
      throw new InvalidChain(header.shard(), header.height(), "its certificate is not valid");
    }
  }
}
