/// Encodes and decodes messages as protobuf. [ClientFrame] batches a client stream's messages, and
/// [ClientCodec] converts each with [WireWriter] and [WireReader]. The contract is in
/// `meridian/wire/*.proto`. Input is untrusted: any bytes yield either a message or [BadMessage].
///
/// The codecs are handwritten, and tests check them against the contract. Every operation passes
/// through them, and generated classes would add a copy of each message: `meridian.codec` gives the
/// measured cost. They would also add protobuf's runtime of 1.8 MB to the client's jar.
///
/// **Internal**: not part of the public API.
package meridian.wire;
