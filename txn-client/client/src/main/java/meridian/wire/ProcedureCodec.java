package meridian.wire;

import java.util.Optional;
import meridian.model.Complaint;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.program.Parameter;
import meridian.program.Procedure;
import meridian.program.Signature;
import meridian.txn.ClientMessage.CreateProcedure;
import meridian.txn.ClientMessage.FindProcedure;
import meridian.txn.ClientMessage.ListProcedures;
import meridian.txn.ClientMessage.ProcedureFound;
import meridian.txn.ClientMessage.ProceduresListed;
import meridian.txn.ClientMessage.RemoveProcedure;

/// Encodes and decodes procedures, for transmission and storage, and the messages that manage them.
public final class ProcedureCodec {
  private static final Parameter.Type[] TYPES = Parameter.Type.values();

  private ProcedureCodec() {}

  /// @throws IllegalArgumentException if its program is nested too deep
  public static Value encode(Procedure procedure) {
    WireWriter out = new WireWriter();
    procedure(out, procedure);
    return Value.wrap(out.toByteArray());
  }

  public static Procedure decode(Value bytes) throws BadMessage {
    return WireReader.readAll(bytes.unsafeBytes(), ProcedureCodec::procedure);
  }

  public static Value encode(Signature signature) {
    WireWriter out = new WireWriter();
    signature(out, signature);
    return Value.wrap(out.toByteArray());
  }

  public static Signature decodeSignature(Value bytes) throws BadMessage {
    return WireReader.readAll(bytes.unsafeBytes(), ProcedureCodec::signature);
  }

  private static void procedure(WireWriter out, Procedure procedure) {
    out.message(1, procedure.signature(), ProcedureCodec::signature);
    ProgramCodec.write(out, 2, procedure.program());
  }

  private static Procedure procedure(WireReader in) throws BadMessage {
    return new Procedure(in.message(1, ProcedureCodec::signature), ProgramCodec.read(in, 2));
  }

  private static void signature(WireWriter out, Signature signature) {
    out.text(1, signature.name());
    out.number(2, signature.version());
    out.list(3, signature.parameters(), ProcedureCodec::parameter);
  }

  private static Signature signature(WireReader in) throws BadMessage {
    return new Signature(in.text(1), in.smallNatural(2), in.list(3, ProcedureCodec::parameter));
  }

  private static void parameter(WireWriter out, Parameter parameter) {
    out.text(1, parameter.name());
    out.choice(2, parameter.type());
  }

  private static Parameter parameter(WireReader in) throws BadMessage {
    return new Parameter(in.text(1), in.choice(2, TYPES));
  }

  // --- messages ---

  static void find(WireWriter out, FindProcedure find) {
    out.number(1, find.id());
    out.text(2, find.name());
    out.number(3, find.version());
    // Without these flags, a server of release 0.5.0 withholds some procedures.
    out.flag(4, true);
    out.flag(5, true);
  }

  static FindProcedure find(WireReader in) throws BadMessage {
    return new FindProcedure(in.number(1), in.text(2), in.smallNatural(3));
  }

  static void list(WireWriter out, ListProcedures list) {
    out.number(1, list.id());
  }

  static ListProcedures list(WireReader in) throws BadMessage {
    return new ListProcedures(in.number(1));
  }

  static void create(WireWriter out, CreateProcedure create) {
    out.number(1, create.id());
    out.message(2, create.procedure(), ProcedureCodec::procedure);
  }

  static CreateProcedure create(WireReader in) throws BadMessage {
    return new CreateProcedure(in.number(1), in.message(2, ProcedureCodec::procedure));
  }

  static void remove(WireWriter out, RemoveProcedure remove) {
    out.number(1, remove.id());
    out.text(2, remove.name());
    out.number(3, remove.version());
  }

  static RemoveProcedure remove(WireReader in) throws BadMessage {
    return new RemoveProcedure(in.number(1), in.text(2), in.smallNatural(3));
  }

  static void found(WireWriter out, ProcedureFound found) {
    out.number(1, found.id());
    out.message(2, found.procedure(), ProcedureCodec::procedure);
  }

  static ProcedureFound found(WireReader in) throws BadMessage {
    return new ProcedureFound(in.number(1), in.message(2, ProcedureCodec::procedure));
  }

  static void listed(WireWriter out, ProceduresListed listed) {
    out.number(1, listed.id());
    out.list(2, listed.signatures(), ProcedureCodec::signature);
  }

  static ProceduresListed listed(WireReader in) throws BadMessage {
    return new ProceduresListed(in.number(1), in.list(2, ProcedureCodec::signature));
  }

  /// Why a procedure cannot be stored, if it cannot.
  public static Optional<Complaint> complaint(Procedure procedure) {
    try {
      int bytes = encode(procedure).size();
      return procedure
          .complaint(bytes)
          .map(bytes > Limits.PROCEDURE_BYTES_MAX ? Complaint::overLimit : Complaint::invalid);
    } catch (IllegalArgumentException tooDeep) {
      return Optional.of(Complaint.overLimit(String.valueOf(tooDeep.getMessage())));
    }
  }
}
