package meridian.sql.engine.functions;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// The terms under which a `gin` index lists a value, and those that a search needs.
///
/// A term is a hash of one part: an element of an array, a key of a document, or one of its scalars
/// with the keys above it. A value that passes a search has all its terms, but others can have them
/// too, so each row must still be tested. The hashes are stored, and must never change.
///
/// A set of terms is a `bytea` that has them in ascending order.
public final class GinTerms {
  private static final int TERM_BYTES = Long.BYTES;

  /// The most entries of one row, which bounds its writes.
  public static final int TERMS_MAX = 1_000;

  /// The only term of a value that would have more. Every search also reads its entries.
  public static final long OVERFLOW = 0;

  private static final long OF_KEYS = 1;
  private static final long OF_SCALARS = 2;

  private static final Overload STORED = form("gin_terms", call -> stored(call, true));
  private static final Overload STORED_PATHS = form("gin_path_terms", call -> stored(call, false));
  private static final Overload ALL_PARTS = form("terms_of", call -> encoded(parts(call)));
  private static final Overload ALL_KEYS = form("terms_of_keys", call -> encoded(keys(call)));
  private static final Overload ANY_PART = form("each_term_of", call -> each(parts(call)));
  private static final Overload ANY_KEY = form("each_term_of_keys", call -> each(keys(call)));

  private GinTerms() {}

  private static Overload form(String name, Body.General<?> body) {
    return Forms.form(name, Overload.Volatility.IMMUTABLE, true, body);
  }

  /// Returns the function that gives the terms of a stored value, if its type and class have any.
  ///
  /// @param operatorClass empty for the type's default
  public static Optional<Overload> ofStored(Type<?> type, String operatorClass) {
    if (type.base().equals(JSONB)) {
      return switch (operatorClass) {
        case "" -> Optional.of(STORED);
        case "jsonb_path_ops" -> Optional.of(STORED_PATHS);
        default -> Optional.empty();
      };
    }

    return Optional.of(STORED)
        .filter(
            _ ->
                operatorClass.isEmpty()
                    && type.base() instanceof ArrayType array
                    && array.element().isComparable()
                    && array.element().category() != Category.COMPOSITE);
  }

  public static boolean isOfStored(Overload function) {
    return function.equals(STORED) || function.equals(STORED_PATHS);
  }

  /// Returns the function that turns an operator's right side into what an index must be searched
  /// for: one set of terms, or if it [has alternatives][#hasAlternatives], an array of them.
  public static Optional<Overload> ofSearch(String operator, Overload stored) {
    boolean hasKeys = stored.equals(STORED);
    return Optional.ofNullable(
        switch (operator) {
          case "@>" -> ALL_PARTS;
          case "&&" -> ANY_PART;
          case "?", "?&" -> hasKeys ? ALL_KEYS : null;
          case "?|" -> hasKeys ? ANY_KEY : null;
          default -> null;
        });
  }

  public static boolean hasAlternatives(Overload search) {
    return search.equals(ANY_PART) || search.equals(ANY_KEY);
  }

  public static long[] decoded(byte[] set) {
    var terms = new long[set.length / TERM_BYTES];
    ByteBuffer.wrap(set).asLongBuffer().get(terms);
    return terms;
  }

  public static byte[] encoded(long term) {
    return encoded(List.of(term));
  }

  private static byte[] encoded(Collection<Long> terms) {
    var out = ByteBuffer.allocate(terms.size() * TERM_BYTES);
    terms.forEach(out::putLong);
    return out.array();
  }

  private static ArrayValue each(SortedSet<Long> terms) {
    return ArrayValue.of(terms.stream().map(GinTerms::encoded).toList());
  }

  private static byte[] stored(Call call, boolean hasKeys) {
    SortedSet<Long> terms = parts(call);
    if (hasKeys && call.value(0) instanceof Jsonb json) {
      // These are the texts that the operator `?` finds.
      json.members().forEach(member -> terms.add(keyTerm(member.key())));
      Stream.concat(Stream.of(json), json.elements().stream())
          .filter(Jsonb.Text.class::isInstance)
          .forEach(text -> terms.add(keyTerm(requireNonNull(text.asText()))));
    }

    return terms.size() > TERMS_MAX ? encoded(OVERFLOW) : encoded(terms);
  }

  private static SortedSet<Long> keys(Call call) {
    var terms = new TreeSet<Long>();
    (call.value(0) instanceof ArrayValue array
            ? JsonFunctions.texts(array)
            : List.of(call.get(0, TEXT)))
        .forEach(key -> terms.add(keyTerm(key)));
    return terms;
  }

  private static long keyTerm(String key) {
    return hash(OF_KEYS, new TupleWriter().text(key));
  }

  private static SortedSet<Long> parts(Call call) {
    var terms = new TreeSet<Long>();
    if (call.value(0) instanceof Jsonb json) {
      addScalars(json, OF_SCALARS, terms, call.context());
      return terms;
    }

    Type<Object> type = ArrayShapes.elementType(call, 0).base();
    for (Object element : call.get(0, ANYARRAY).elements()) {
      call.context().checkCanceled();
      if (element != null) {
        terms.add(term(OF_SCALARS, type, element));
      }
    }

    return terms;
  }

  /// Arrays are no part of a path, because `[1]` contains `1`, and positions do not matter.
  private static void addScalars(Jsonb json, long path, Set<Long> terms, Context context) {
    context.checkCanceled();
    if (json.kind().isScalar()) {
      terms.add(term(path, JSONB.erased(), json));
    }

    json.elements().forEach(element -> addScalars(element, path, terms, context));
    json.members()
        .forEach(
            member ->
                addScalars(
                    member.value(),
                    hash(path, new TupleWriter().text(member.key())),
                    terms,
                    context));
  }

  /// Equal values have the same bytes in a key. Those that no key can hold share one term.
  private static long term(long path, Type<Object> type, Object value) {
    var key = new TupleWriter();
    try {
      type.storeKey(key, value, NO_MODIFIER);
    } catch (SqlError cannotBeStored) {
      return path;
    }

    return hash(path, key);
  }

  private static long hash(long parent, TupleWriter part) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(encoded(parent));
      return ByteBuffer.wrap(digest.digest(part.toBytes())).getLong();
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing);
    }
  }
}
