"""Selects measurements, and formats them as the cells of Markdown tables."""

from statistics import median

ROUNDS = 3
NOT_MEASURED = "not measured"


class Rows(list):
    """Measurements in the order of their rounds. Each maps names to values."""

    def where(self, **wanted):
        """The rows with these values. None selects the rows without a value."""
        return Rows(row for row in self if all(row.get(name) == value for name, value in wanted.items()))

    def values(self, name, scale=1):
        return [row[name] * scale for row in self if name in row]

    def distinct(self, name):
        return list(dict.fromkeys(row[name] for row in self if name in row))

    def cell(self, name, scale=1):
        return spread(self.values(name, scale))

    def median(self, name, scale=1):
        """A cell without a range, which is empty if the store does not report this figure."""
        values = self.values(name, scale)
        return number(median(values)) if values else ""


def number(value):
    decimals = 0 if value >= 99.95 or value == 0 else 1 if value >= 9.995 else 2
    return f"{value:,.{decimals}f}"


def spread(values):
    """The median and the range. A cell with too few rounds says so."""
    if not values:
        return NOT_MEASURED
    if len(values) == 1:
        return f"{number(values[0])} (one round)"
    shortfall = f"; {len(values)} rounds" if len(values) < ROUNDS else ""
    return f"{number(median(values))} ({number(min(values))}–{number(max(values))}{shortfall})"


def ratio(ours, theirs):
    """The median and range of the ratios between rounds of the same number."""
    return spread([one / other for one, other in zip(ours, theirs, strict=False) if other > 0])


def table(head, rows):
    lines = ["|" + "|".join(map(str, row)) + "|" for row in [head, *rows]]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])
