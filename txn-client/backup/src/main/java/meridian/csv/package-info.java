/// CSV as people and spreadsheets write it, for `meridian import` and the SQL shell.
@NullMarked
package meridian.csv;

import org.jspecify.annotations.NullMarked;
