// @ts-expect-error The server takes this file from a WebJar.
import uPlot from "./uPlot.esm.js";
import { byId } from "./dom.js";
import { number, time } from "./format.js";

const COLORS = ["#2f7de1", "#d97a1a", "#1fa187"];
const HEIGHT = 160;

/**
 * The width of a vertical axis: 20 pixels for its ticks, and 8 for each character of its longest label.
 * @type {(plot: unknown, labels: (string | null)[] | null) => number}
 */
const axisWidth = (_, labels) => Math.max(50, ...(labels ?? []).map((label) => 20 + 8 * (label?.length ?? 0)));

/**
 * Creates a line chart, and returns the function that redraws it.
 * @param {string} id
 * @param {Record<string, (samples: Sample[]) => number | undefined>} lines
 * @returns {(intervals: Interval[]) => void}
 */
export function chart(id, lines) {
  const parent = byId(id);
  const grid = { stroke: "#8494a733", width: 1 };
  const axis = { stroke: () => getComputedStyle(parent).color, grid, ticks: grid };
  /**
   * Shows the value under the cursor, or else the latest.
   * @type {(format: (value: number) => string) =>
   *   (plot: { data: (number | null)[][] }, value: number | null, series: number, index: number | null) => string}
   */
  const legend = (format) => (plot, value, series, index) => {
    const shown = index == null ? plot.data[series]?.at(-1) : value;
    return shown == null ? "" : format(shown);
  };
  /** @type {(plot: unknown, ticks: number[]) => string[]} */
  const values = (_, ticks) => ticks.map(time);
  const options = {
    width: 0,
    height: HEIGHT,
    ms: 1,
    padding: [10, 30, 0, 0],
    cursor: { drag: { x: false } },
    scales: { y: { range: [0, null] } },
    axes: [{ ...axis, values, space: 90, size: 30 }, { ...axis, size: axisWidth }],
    series: [
      { value: legend(time) },
      ...Object.keys(lines).map((label, i) => ({ label, stroke: COLORS[i], width: 2, value: legend(number) })),
    ],
  };
  const plot = new uPlot(options, [], parent);
  new ResizeObserver(() => plot.setSize({ width: parent.clientWidth, height: HEIGHT })).observe(parent);
  return (intervals) =>
    plot.setData([
      intervals.map(({ endMillis }) => endMillis),
      ...Object.values(lines).map((line) =>
        intervals.map(({ samples }) => (samples.length > 0 ? (line(samples) ?? null) : null)),
      ),
    ]);
}
