/// Encodes and decodes the messages of `node.proto` and the stored records of `record.proto`. The
/// entry classes are [MessageCodec], which dispatches to one codec per message family, and
/// [RecordCodec], which both stores and messages use.
///
/// The codecs are handwritten: they convert directly between records and bytes, with the classes of
/// `meridian.wire`. The protocol works on records, so protobuf's generated classes would add a copy
/// of each message. Encoding and decoding one message costs this much CPU time and allocation, with
/// protobuf 4.37 on Java 25:
///
/// | Message | Handwritten | Generated, and copied to records |
/// |---|---|---|
/// | `Accepted` | 0.10 µs, 176 bytes | 0.12 µs, 464 bytes |
/// | `PrepareTxn` with 2 reads and 2 writes | 0.86 µs, 1.9 kB | 1.5 µs, 4.8 kB |
/// | `PrepareTxn` with 50 of each | 12 µs, 31 kB | 16 µs, 72 kB |
///
/// Rare messages are handwritten too. A codec needs one line per field and direction, and so would
/// the copy between a generated class and a record.
package meridian.codec;
