package meridian.wire;

import meridian.model.Limits;
import meridian.model.Value;
import meridian.txn.ClientMessage.EtcdReply;
import meridian.txn.ClientMessage.EtcdRequest;
import meridian.txn.ClientMessage.Tickets;

/// Encodes and decodes the messages that only gateways of etcd's API need.
final class EtcdCodec {
  private EtcdCodec() {}

  static void tickets(WireWriter out, Tickets tickets) {
    out.number(1, tickets.id());
    out.text(2, tickets.brief());
    out.text(3, tickets.lasting());
    out.number(4, tickets.millisLeft());
  }

  static Tickets tickets(WireReader in) throws BadMessage {
    return new Tickets(in.number(1), in.text(2), in.text(3), in.number(4));
  }

  static void request(WireWriter out, EtcdRequest request) {
    out.number(1, request.id());
    out.choice(2, request.action());
    out.list(3, request.ids(), (one, id) -> one.number(1, id));
    out.number(4, request.seconds());
    out.bytes(5, request.data().unsafeBytes());
  }

  static EtcdRequest request(WireReader in) throws BadMessage {
    return new EtcdRequest(
        in.number(1),
        in.choice(2, EtcdRequest.Action.values()),
        in.list(3, one -> one.number(1)),
        in.number(4),
        Value.wrap(in.bytes(5, Limits.KEY_BYTES_MAX, "the data")));
  }

  static void reply(WireWriter out, EtcdReply reply) {
    out.number(1, reply.id());
    out.number(2, reply.revision());
    out.list(3, reply.seconds(), (one, seconds) -> one.number(1, seconds));
    out.list(4, reply.keys(), (one, key) -> one.bytes(1, key.unsafeBytes()));
  }

  static EtcdReply reply(WireReader in) throws BadMessage {
    return new EtcdReply(
        in.number(1),
        in.number(2),
        in.list(3, one -> one.number(1)),
        in.list(4, one -> ModelCodec.key(one, 1)));
  }
}
