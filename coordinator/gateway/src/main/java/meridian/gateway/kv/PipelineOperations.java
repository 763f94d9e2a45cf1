package meridian.gateway.kv;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.meridian.v1.PipelineRequest.Operation;
import dev.meridian.v1.PipelineResponse.Result;

/// Converts between the operations of a pipeline and the messages of ordinary calls. A call's
/// request and response have the same field number in `Operation` and `Result`.
final class PipelineOperations {
  private PipelineOperations() {}

  static Message request(Operation operation) {
    if (operation.getRequestCase() == Operation.RequestCase.REQUEST_NOT_SET) {
      throw CallFailure.invalid("the operation is empty: give a request, such as get or put");
    }
    return (Message) operation.getField(field(Operation.getDescriptor(), operation));
  }

  static Result succeeded(Operation operation, Message response) {
    return Result.newBuilder()
        .setId(operation.getId())
        .setField(field(Result.getDescriptor(), operation), response)
        .build();
  }

  static Result failed(Operation operation, CallFailure failure) {
    return Result.newBuilder().setId(operation.getId()).setError(failure.toMessage()).build();
  }

  private static FieldDescriptor field(Descriptor type, Operation operation) {
    return type.findFieldByNumber(operation.getRequestCase().getNumber());
  }
}
