package meridian.federation.entry;

import java.util.List;
import java.util.stream.IntStream;
import meridian.federation.membership.CachedMerkleTree;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.membership.SigningDomain;
import meridian.federation.membership.Statement;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Value;

/// A request with its Merkle path in a batch that a server has signed. One signature thus covers
/// many requests, and a leader can still order them separately.
///
/// @param bytes the request as it was signed
public record SignedRequest(Request request, Value bytes, int index, List<Hash> path, Batch batch)
    implements Submission {
  public static final int BATCH_MAX = 32;
  private static final String PURPOSE = "requests";

  /// The signed root of a tree of requests.
  public record Batch(Hash root, int size, ReplicaSignature signature) {
    /// Stands for a server's batch that is stated elsewhere. It contains no request.
    static Batch omitted(NodeId server) {
      return new Batch(Hash.ZERO, 0, new ReplicaSignature(server, Value.wrap(new byte[64])));
    }

    public boolean isSigned(Committee committee) {
      return committee.verifies(PURPOSE, root.bytes(), signature);
    }

    /// Each request looks its batch up several times, and must not visit the signature's path.
    @Override
    public int hashCode() {
      return root.hashCode();
    }
  }

  /// From 1 to [#BATCH_MAX] requests that await their signature.
  public static final class Unsigned {
    private final List<byte[]> encoded;
    private final MerkleTree tree;
    private final Hash root;

    public Unsigned(List<Request> requests) {
      encoded = requests.stream().map(request -> Encoder.encode(request::write)).toList();
      tree = new CachedMerkleTree(encoded.stream().map(MerkleTree::leaf).toList());
      root = tree.root(0, encoded.size());
    }

    public Statement statement(Committee committee) {
      return new Statement(committee, PURPOSE, Value.wrap(root.bytes()));
    }

    /// Decodes the requests again from the signed bytes, so that the sender sees exactly the same
    /// requests as its peers.
    public List<SignedRequest> with(ReplicaSignature signature) {
      int size = encoded.size();
      var batch = new Batch(root, size, signature);
      return IntStream.range(0, size)
          .mapToObj(
              i ->
                  new SignedRequest(
                      Decoder.decode(encoded.get(i), Request::read),
                      Value.wrap(encoded.get(i)),
                      i,
                      tree.inclusionProof(i, size),
                      batch))
          .toList();
    }
  }

  /// Signs from 1 to [#BATCH_MAX] requests.
  public static List<SignedRequest> sign(
      List<Request> requests, Committee committee, NodeId server, Signer signer) {
    var batch = new Unsigned(requests);
    return batch.with(batch.statement(committee).signAlone(server, signer));
  }

  public NodeId server() {
    return batch.signature.server();
  }

  public boolean isInBatch(SigningDomain domain) {
    return MerkleTree.isIncluded(
        MerkleTree.leaf(bytes.unsafeBytes()), index, batch.size, path, batch.root, domain.nodes());
  }

  static SignedRequest readFields(Decoder in) {
    byte[] bytes = in.bytes(BYTES_MAX);
    return new SignedRequest(
        Decoder.decode(bytes, Request::read),
        Value.wrap(bytes),
        in.u8(),
        in.list(MerkleTree.PATH_MAX, Hash::read),
        new Batch(Hash.read(in), in.u8(), ReplicaSignature.read(in)));
  }

  void writeFields(Encoder out) {
    out.value(bytes).u8(index).list(path, Hash::write).hash(batch.root).u8(batch.size);
    batch.signature.write(out);
  }
}
