package meridian.bench.suite;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Generates the rows of the reports' tables, as COPY statements for psql. They depend only on the
/// scale.
///
/// The sizes and distributions are derived from TPC-H. The texts are ours, the orders have no gaps
/// in their numbers, and every nation has as many suppliers as any other.
final class ReportData {
  private static final List<String> REGIONS = list("AFRICA,AMERICA,ASIA,EUROPE,MIDDLE EAST");

  /// Five for each region, in the order of the regions.
  private static final List<String> NATIONS =
      list(
          "ALGERIA,ETHIOPIA,KENYA,MOROCCO,MOZAMBIQUE,ARGENTINA,BRAZIL,CANADA,PERU,UNITED STATES,"
              + "CHINA,INDIA,INDONESIA,JAPAN,VIETNAM,FRANCE,GERMANY,ROMANIA,RUSSIA,UNITED KINGDOM,"
              + "EGYPT,IRAN,IRAQ,JORDAN,SAUDI ARABIA");

  private static final List<String> SEGMENTS =
      list("AUTOMOBILE,BUILDING,FURNITURE,HOUSEHOLD,MACHINERY");
  private static final List<String> GRADES = list("ECONOMY,LARGE,MEDIUM,PROMO,SMALL,STANDARD");
  private static final List<String> FINISHES = list("ANODIZED,BRUSHED,BURNISHED,PLATED,POLISHED");
  private static final List<String> METALS = list("BRASS,COPPER,NICKEL,STEEL,TIN");
  private static final List<String> SIZES = list("JUMBO,LG,MED,SM,WRAP");
  private static final List<String> CONTAINERS = list("BAG,BOX,CAN,CASE,DRUM,JAR,PACK,PKG");
  private static final List<String> PRIORITIES =
      list("1-URGENT,2-HIGH,3-MEDIUM,4-NOT SPECIFIED,5-LOW");
  private static final List<String> INSTRUCTIONS =
      list("COLLECT COD,DELIVER IN PERSON,NONE,TAKE BACK RETURN");
  private static final List<String> MODES = list("AIR,FOB,MAIL,RAIL,REG AIR,SHIP,TRUCK");
  private static final List<String> WORDS =
      list(
          "a,about,after,again,before,boxes,call,check,crates,dock,door,early,fragile,gate,heavy,"
              + "invoice,keep,label,late,leave,morning,near,pallets,please,requests,return,send,"
              + "sign,special,stack,the,truck,upright,usual,weigh,with");

  private static final int COLORS = 92;
  private static final int OFFERS_PER_PART = 4;
  private static final LocalDate FIRST_DAY = LocalDate.of(1992, 1, 1);
  private static final int ORDER_DAYS = 2_406;

  /// The day on which the statuses are taken.
  private static final LocalDate TODAY = LocalDate.of(1995, 6, 17);

  /// Its algorithm is specified, so every JDK gives the same rows.
  private final Random random = new Random(1);

  private final Appendable out;
  private final int suppliers;
  private final int customers;
  private final int parts;

  /// @param charge the price with discount and tax, in cents
  private record Item(String row, long charge, boolean isOpen) {}

  private record Order(String row, List<Item> items) {}

  private ReportData(double scale, Appendable out) {
    this.out = out;
    this.suppliers = (int) Math.round(10_000 * scale);
    this.customers = 15 * suppliers;
    this.parts = 20 * suppliers;
  }

  static void write(double scale, Appendable out) throws IOException {
    new ReportData(scale, out).write();
  }

  private void write() throws IOException {
    copy("region", REGIONS.size(), id -> row(id, REGIONS.get(id - 1), text(31, 115)));
    copy("nation", NATIONS.size(), this::nation);
    copy("supplier", suppliers, this::supplier);
    copy("customer", customers, this::customer);
    copy("part", parts, this::part);
    copy("offer", parts, this::offers);
    // An order sums up its items, so both tables replay the same draws.
    long seed = random.nextLong();
    random.setSeed(seed);
    copy("orders", 10 * customers, id -> order(id).row);
    random.setSeed(seed);
    copy("item", 10 * customers, id -> order(id).items.stream().map(Item::row).collect(joining()));
  }

  private void copy(String table, int count, IntFunction<String> rows) throws IOException {
    out.append("COPY " + table + " FROM STDIN;\n");
    for (int id = 1; id <= count; id++) {
      out.append(rows.apply(id));
    }
    out.append("\\.\n");
  }

  private String nation(int id) {
    return row(id, NATIONS.get(id - 1), Math.ceilDiv(id, 5), text(31, 114));
  }

  private String supplier(int id) {
    int nation = 1 + id % NATIONS.size();
    String note = id % 2_000 == 7 ? "Customer has Complaints" : text(25, 100);
    return row(id, name("Supplier", id), text(10, 40), nation, phone(nation), balance(), note);
  }

  private String customer(int id) {
    int nation = between(1, NATIONS.size());
    return row(
        id,
        name("Customer", id),
        text(10, 40),
        nation,
        phone(nation),
        balance(),
        pick(SEGMENTS),
        text(29, 116));
  }

  private String part(int id) {
    int maker = between(1, 5);
    return row(
        id,
        Stream.generate(this::color).distinct().limit(5).collect(joining(" ")),
        "Manufacturer#" + maker,
        "Brand#" + maker + between(1, 5),
        pick(GRADES) + " " + pick(FINISHES) + " " + pick(METALS),
        between(1, 50),
        pick(SIZES) + " " + pick(CONTAINERS),
        hundredths(priceCents(id)),
        text(5, 22));
  }

  /// Only the colors that a query searches for need a name.
  private String color() {
    int number = random.nextInt(COLORS);
    return switch (number) {
      case 0 -> "forest";
      case 1 -> "green";
      default -> "shade" + number;
    };
  }

  private String offers(int part) {
    return IntStream.range(0, OFFERS_PER_PART)
        .mapToObj(offer -> offer(part, offer))
        .collect(joining());
  }

  private String offer(int part, int offer) {
    BigDecimal cost = hundredths(between(100, 100_000));
    return row(part, supplierOf(part, offer), between(1, 9_999), cost, text(49, 198));
  }

  /// The stride is at most a quarter of the suppliers, so those of one part differ.
  private int supplierOf(int part, int offer) {
    int stride = 1 + part % (suppliers / OFFERS_PER_PART);
    return 1 + (part + offer * stride) % suppliers;
  }

  private Order order(int id) {
    // Every third customer has no orders.
    int customer = 3 * random.nextInt(customers / 3) + between(1, 2);
    LocalDate placed = FIRST_DAY.plusDays(random.nextInt(ORDER_DAYS));
    var items = new ArrayList<Item>();
    for (int count = between(1, 7); items.size() < count; ) {
      items.add(item(id, items.size() + 1, placed));
    }
    long open = items.stream().filter(Item::isOpen).count();
    String row =
        row(
            id,
            customer,
            open == 0 ? "F" : open == items.size() ? "O" : "P",
            hundredths(items.stream().mapToLong(Item::charge).sum()),
            placed,
            pick(PRIORITIES),
            name("Clerk", between(1, suppliers / 10)),
            0,
            text(19, 78));
    return new Order(row, items);
  }

  private Item item(int order, int position, LocalDate placed) {
    int part = between(1, parts);
    int quantity = between(1, 50);
    long price = quantity * priceCents(part);
    int discount = between(0, 10);
    int tax = between(0, 8);
    LocalDate shipped = placed.plusDays(between(1, 121));
    LocalDate received = shipped.plusDays(between(1, 30));
    boolean isOpen = shipped.isAfter(TODAY);
    String row =
        row(
            order,
            position,
            part,
            supplierOf(part, random.nextInt(OFFERS_PER_PART)),
            quantity,
            hundredths(price),
            hundredths(discount),
            hundredths(tax),
            received.isAfter(TODAY) ? "N" : random.nextBoolean() ? "R" : "A",
            isOpen ? "O" : "F",
            shipped,
            placed.plusDays(between(30, 90)),
            received,
            pick(INSTRUCTIONS),
            pick(MODES),
            text(10, 43));
    return new Item(row, price * (100 - discount) * (100 + tax) / 10_000, isOpen);
  }

  private static long priceCents(int part) {
    return 90_000 + part / 10 % 20_001 + 100L * (part % 1_000);
  }

  private String phone(int nation) {
    return (9 + nation)
        + "-"
        + between(100, 999)
        + "-"
        + between(100, 999)
        + "-"
        + between(1_000, 9_999);
  }

  private BigDecimal balance() {
    return hundredths(between(-99_999, 999_999));
  }

  private String text(int lengthMin, int lengthMax) {
    int length = between(lengthMin, lengthMax);
    var text = new StringBuilder();
    while (text.length() < length) {
      text.append(pick(WORDS)).append(' ');
    }
    return text.substring(0, length);
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private int between(int min, int max) {
    return min + random.nextInt(max - min + 1);
  }

  private static String name(String kind, int id) {
    return String.format(Locale.ROOT, "%s#%09d", kind, id);
  }

  private static BigDecimal hundredths(long count) {
    return BigDecimal.valueOf(count, 2);
  }

  private static String row(Object... values) {
    return Arrays.stream(values).map(String::valueOf).collect(joining("\t", "", "\n"));
  }

  private static List<String> list(String names) {
    return List.of(names.split(",", -1));
  }
}
