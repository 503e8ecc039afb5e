// Numbers, times and JSON as text.

export const listed = (...parts) => parts.filter(Boolean).join(", ");

export const sum = (rows, field) => rows.reduce((total, row) => total + (row[field] || 0), 0);

const two_digits = new Intl.NumberFormat("en", { maximumSignificantDigits: 2 });
const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export const rounded = (value) => (value < 100 ? two_digits : whole).format(value);

const units = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"], [1e-3, "ms"], [1e-6, "µs"]];

export function duration_text(seconds) {
  const [size, name] = units.find(([unit]) => seconds >= unit) || [Infinity, "s"];
  return `${rounded(Math.abs(seconds) / size)} ${name}`;
}

export const time_text = (unix_ms) => new Date(unix_ms).toLocaleString();

// JSON.parse rounds integers beyond 53 bits, so they pass through it as strings with this prefix, which no content can guess.
const big = `big${crypto.getRandomValues(new Uint32Array(2)).join("")}:`;

// Returns long integers as BigInt.
export const parse_exactly = (text) => JSON.parse(
  text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => (/^-?\d{16,}$/.test(token) ? `"${big}${token}"` : token)),
  (_, value) => (typeof value === "string" && value.startsWith(big) ? BigInt(value.slice(big.length)) : value));

// With an `indent`, a value that is too long for one line gets a line for each element.
export function json_text(json, indent) {
  if (json === null || typeof json !== "object") return typeof json === "bigint" ? String(json) : JSON.stringify(json);
  const is_array = Array.isArray(json);
  const [open, close] = is_array ? "[]" : "{}";
  const inner = indent === undefined ? undefined : `${indent}  `;
  const parts = Object.entries(json).map(([key, value]) => (is_array ? "" : `${JSON.stringify(key)}: `) + json_text(value, inner));
  const line = open + parts.join(", ") + close;
  return !inner || line.length <= 60 ? line : `${open}\n${inner}${parts.join(`,\n${inner}`)}\n${indent}${close}`;
}
