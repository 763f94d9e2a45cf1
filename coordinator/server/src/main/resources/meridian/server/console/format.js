/** @param {number} value */
export const number = (value) => value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 });

/** @param {number | undefined} micros */
export const duration = (micros) => (micros === undefined ? "–" : `${number(micros / 1000)}\u00a0ms`);

/** @param {number} millis since the epoch */
export const time = (millis) => new Date(millis).toLocaleTimeString("en-GB");

/** @param {number} count */
export function bytes(count) {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, count)) / 3));
  return `${number(count / 1000 ** power)}\u00a0${["B", "KB", "MB", "GB", "TB"][power]}`;
}

/** @param {number} millis since the epoch */
export const instant = (millis) => new Date(millis).toISOString();

/** @param {number} millis */
export function age(millis) {
  const units = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000 });
  const [name, size] = units.find(([, size]) => millis >= 2 * size) ?? ["s", 1000];
  return `${number(millis / size)}\u00a0${name}`;
}
