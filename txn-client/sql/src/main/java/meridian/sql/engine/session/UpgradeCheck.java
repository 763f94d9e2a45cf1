package meridian.sql.engine.session;

import java.util.List;
import java.util.Optional;
import meridian.client.ReadOptions;
import meridian.sql.catalog.Catalog;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.upgrade.UpgradeReport;

/// CHECK UPGRADE, which returns the [UpgradeReport] of the committed definitions.
record UpgradeCheck() implements Request.Action {
  @Override
  public Optional<List<Field>> fields() {
    return Utilities.texts("object", "finding", "remedy");
  }

  @Override
  public StatementResult run(Utilities.Host host) {
    Catalog stored =
        host.database().reading(ReadOptions.STRICT, host.environment().options.database()::catalog);
    return Utilities.table(
        "CHECK UPGRADE",
        fields(),
        UpgradeReport.of(stored).stream()
            .map(one -> List.of(one.object(), one.finding(), one.remedy()))
            .toList());
  }
}
