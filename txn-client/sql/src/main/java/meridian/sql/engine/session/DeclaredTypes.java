package meridian.sql.engine.session;

import java.util.List;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;
import meridian.sql.syntax.TypeName;

/// Finds the types that a client declares by their oids.
final class DeclaredTypes {
  private DeclaredTypes() {}

  static List<Type<?>> of(List<Integer> oids, Transactions transactions) {
    return oids.stream()
        .<Type<?>>map(
            oid ->
                oid == 0
                    ? PseudoType.UNKNOWN
                    : Types.withOid(oid)
                        .orElseGet(() -> transactions.bind(context -> ofUser(oid, context))))
        .toList();
  }

  private static Type<?> ofUser(int oid, Planning context) {
    String name =
        context
            .objects()
            .name(SystemObjects.Kind.TYPE, oid, context)
            .orElseThrow(
                () ->
                    SqlError.unsupported(
                        "a parameter of the type with oid " + Integer.toUnsignedString(oid),
                        "send it as text"));
    TypeName written = TypeName.parse(new Tokens(Lexer.tokens(name)));
    return new Binder(context.catalog(), context, List.of()).type(written).type();
  }
}
