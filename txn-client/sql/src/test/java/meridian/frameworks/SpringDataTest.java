package meridian.frameworks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.sql.SQLException;
import java.util.List;
import meridian.sql.Local;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.data.annotation.Id;
import org.springframework.data.jdbc.core.JdbcAggregateTemplate;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.data.relational.core.mapping.Sequence;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

class SpringDataTest extends Served {
  record Item(String name) {}

  record Cart(@Id @Sequence("cart_ids") Long id, List<Item> items) {}

  static class Application extends AbstractJdbcConfiguration {
    @Override
    protected List<String> getMappingBasePackages() {
      return List.of();
    }
  }

  @Test
  void springDataJdbcFindsADialectAndStoresAnAggregate() throws SQLException {
    Local.each(
        c,
        "create sequence cart_ids start with 7",
        "create table cart(id bigint primary key)",
        "create table item(cart bigint references cart, cart_key int, name text)");
    try (var context = new AnnotationConfigApplicationContext()) {
      context.registerBean(
          NamedParameterJdbcTemplate.class,
          () -> new NamedParameterJdbcTemplate(new SingleConnectionDataSource(c, true)));
      context.register(Application.class);
      context.refresh();
      var carts = context.getBean(JdbcAggregateTemplate.class);
      List<Item> items = List.of(new Item("tea"), new Item("milk"));
      carts.save(new Cart(null, items));
      assertEquals(new Cart(7L, items), carts.findById(7L, Cart.class));
      carts.deleteById(7L, Cart.class); // locks the cart first
    }
    assertEquals("0", Local.rows(c, "select count(*) from item"));
  }
}
