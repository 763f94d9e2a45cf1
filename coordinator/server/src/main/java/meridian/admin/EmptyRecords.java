package meridian.admin;

import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;

/// Makes Jackson read a missing record like `{}`. Otherwise it knows an empty value only for a
/// class with a constructor without parameters.
final class EmptyRecords extends DelegatingDeserializer {
  private EmptyRecords(ValueDeserializer<?> record) {
    super(record);
  }

  static JacksonModule module() {
    return new SimpleModule()
        .setDeserializerModifier(
            new ValueDeserializerModifier() {
              @Override
              public ValueDeserializer<?> modifyDeserializer(
                  DeserializationConfig config,
                  BeanDescription.Supplier type,
                  ValueDeserializer<?> standard) {
                return type.getBeanClass().isRecord() ? new EmptyRecords(standard) : standard;
              }
            });
  }

  @Override
  protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> record) {
    return new EmptyRecords(record);
  }

  @Override
  public Object getEmptyValue(DeserializationContext context) {
    return context.readTreeAsValue(context.getNodeFactory().objectNode(), handledType());
  }
}
