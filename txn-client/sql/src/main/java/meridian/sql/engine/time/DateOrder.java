package meridian.sql.engine.time;

import meridian.sql.engine.types.Context;

/// How an ambiguous date such as `01/02/03` is read: the second half of the setting `DateStyle`.
enum DateOrder {
  MDY,
  DMY,
  YMD;

  static DateOrder of(Context context) {
    String style = context.setting("datestyle").orElse("");
    return style.endsWith("DMY") ? DMY : style.endsWith("YMD") ? YMD : MDY;
  }
}
