package meridian.gateway.pg;

import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.Local;
import org.postgresql.PGConnection;

/// Generates tables with the shape and the proportions of TPC-H's, with 60,000 line items.
final class WarehouseData {

  private static final int SUPPLIERS = 100;
  private static final int PARTS = 2_000;
  private static final int CUSTOMERS = 1_500;
  private static final int ORDERS = 15_000;
  private static final LocalDate TODAY = LocalDate.of(1995, 6, 17);

  private static final String SCHEMA =
      """
      create table region(r_id int primary key, r_name text not null);
      create table nation(n_id int primary key, n_name text not null, n_region int not null);
      create table supplier(s_id int primary key, s_name text, s_nation int not null, s_phone text,
        s_balance numeric(15, 2), s_comment text);
      create table part(p_id int primary key, p_name text, p_maker text, p_brand text, p_type text,
        p_size int, p_container text, p_comment text);
      create table partsupp(ps_part int, ps_supplier int, ps_stock int, ps_cost numeric(15, 2),
        ps_comment text, primary key(ps_part, ps_supplier));
      create table customer(c_id int primary key, c_name text, c_nation int not null, c_phone text,
        c_balance numeric(15, 2), c_segment text, c_comment text);
      create table orders(o_id int primary key, o_customer int not null, o_status char(1),
        o_total numeric(15, 2), o_date date, o_priority text, o_shippriority int, o_comment text);
      create table lineitem(l_order int, l_line int, l_part int not null, l_supplier int not null,
        l_quantity numeric(15, 2), l_price numeric(15, 2), l_discount numeric(15, 2),
        l_tax numeric(15, 2), l_returnflag char(1), l_linestatus char(1), l_shipped date,
        l_promised date, l_received date, l_instruction text, l_mode text, l_comment text,
        primary key(l_order, l_line));
      create index on nation(n_region);
      create index on supplier(s_nation);
      create index on partsupp(ps_supplier);
      create index on customer(c_nation);
      create index on orders(o_customer);
      create index on lineitem(l_part, l_supplier);
      create index on lineitem(l_supplier)""";

  private final SplittableRandom random = new SplittableRandom(1);

  /// The rows of each table, in COPY's text format.
  private final Map<String, StringBuilder> tables = new LinkedHashMap<>();

  WarehouseData() {
    IntStream.range(0, 5).forEach(id -> add("region", id, "region " + id));
    IntStream.range(0, 25).forEach(id -> add("nation", id, "nation " + id, id % 5));
    for (int id = 1; id <= SUPPLIERS; id++) {
      add("supplier", id, "supplier " + id, id % 25, phone(id % 25), balance(), comment(9));
    }
    IntStream.rangeClosed(1, PARTS).forEach(this::addPart);
    for (int id = 1; id <= CUSTOMERS; id++) {
      int nation = random.nextInt(25);
      String segment = any("segment", 5);
      add("customer", id, "customer " + id, nation, phone(nation), balance(), segment, comment(10));
    }
    IntStream.rangeClosed(1, ORDERS).forEach(this::addOrder);
  }

  void load(Connection database) throws SQLException, IOException {
    Local.each(database, SCHEMA.split(";", -1));
    for (var table : tables.entrySet()) {
      // The store in memory has no stages.
      for (List<String> rows :
          table.getValue().toString().lines().gather(Gatherers.windowFixed(5_000)).toList()) {
        database
            .unwrap(PGConnection.class)
            .getCopyAPI()
            .copyIn(
                "copy " + table.getKey() + " from stdin",
                new StringReader(String.join("\n", rows)));
      }
      Local.each(database, "analyze " + table.getKey());
    }
  }

  private void addPart(int id) {
    String type =
        String.join(
            " ",
            oneOf("STANDARD", "SMALL", "MEDIUM", "LARGE", "ECONOMY", "PROMO"),
            oneOf("ANODIZED", "BURNISHED", "PLATED", "POLISHED", "BRUSHED"),
            oneOf("TIN", "NICKEL", "BRASS", "STEEL", "COPPER"));
    String container =
        oneOf("SM ", "LG ", "MED ", "JUMBO ", "WRAP ")
            + oneOf("CASE", "BOX", "BAG", "JAR", "PKG", "PACK", "CAN", "DRUM");
    String name = words("color", 92, 5);
    int size = random.nextInt(1, 51);
    add("part", id, name, any("maker", 5), any("brand", 25), type, size, container, comment(2));
    for (int i = 0; i < 4; i++) {
      int stock = random.nextInt(1, 10_000);
      add("partsupp", id, supplier(id, i), stock, cents(100, 100_000), comment(17));
    }
  }

  private static int supplier(int part, int choice) {
    return (part + choice * (SUPPLIERS / 4)) % SUPPLIERS + 1;
  }

  private void addOrder(int id) {
    LocalDate date = LocalDate.of(1992, 1, 1).plusDays(random.nextInt(2_406));
    for (int line = 1; line <= 1 + (id + 2) % 7; line++) {
      int part = random.nextInt(1, PARTS + 1);
      int quantity = random.nextInt(1, 51);
      LocalDate shipped = date.plusDays(random.nextInt(1, 122));
      LocalDate received = shipped.plusDays(random.nextInt(1, 31));
      add(
          "lineitem",
          id,
          line,
          part,
          supplier(part, random.nextInt(4)),
          quantity,
          BigDecimal.valueOf(quantity * (90_000L + part * 53L), 2),
          cents(0, 10),
          cents(0, 8),
          received.isAfter(TODAY) ? "N" : oneOf("R", "A"),
          shipped.isAfter(TODAY) ? "O" : "F",
          shipped,
          date.plusDays(random.nextInt(30, 91)),
          received,
          any("instruction", 4),
          oneOf("REG AIR", "AIR", "RAIL", "SHIP", "TRUCK", "MAIL", "FOB"),
          comment(4));
    }
    // A third of the customers order nothing.
    int customer = 3 * random.nextInt(CUSTOMERS / 3) + random.nextInt(1, 3);
    String status = date.plusDays(60).isAfter(TODAY) ? "O" : "F";
    BigDecimal total = cents(100_000, 50_000_000);
    add("orders", id, customer, status, total, date, any("priority", 5), 0, comment(7));
  }

  private void add(String table, Object... values) {
    tables
        .computeIfAbsent(table, any -> new StringBuilder())
        .append(Stream.of(values).map(String::valueOf).collect(Collectors.joining("\t", "", "\n")));
  }

  private String phone(int nation) {
    return (10 + nation) + "-" + random.nextInt(100_000_000, 1_000_000_000);
  }

  private BigDecimal balance() {
    return cents(-99_999, 999_999);
  }

  private BigDecimal cents(int least, int most) {
    return BigDecimal.valueOf(random.nextInt(least, most + 1), 2);
  }

  private String any(String kind, int count) {
    return kind + " " + random.nextInt(count);
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private String comment(int words) {
    return words("word", 40, words);
  }

  private String words(String stem, int different, int count) {
    return Stream.generate(() -> stem + random.nextInt(different) + " ")
        .limit(count)
        .collect(Collectors.joining());
  }
}
