// Display formatting for numbers, times and record values.

const whole = new Intl.NumberFormat("en-US");
const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const day = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit", second: "2-digit" });

export const number = (value: number): string => whole.format(value);

export const count = (value: number, one: string, many = `${one}s`): string => `${number(value)} ${value === 1 ? one : many}`;

export function rate(value: number | null): string {
    return value === null ? "" : value === 0 ? "quiet" : `${value < 10 ? value.toFixed(1) : number(Math.round(value))}/s`;
}

export function bytes(value: number | null): string {
    if (value === null) {
        return "unknown size";
    }

    const units = ["bytes", "KB", "MB", "GB", "TB", "PB"];
    let unit = 0;
    while (value >= 1000 && unit < units.length - 1) {
        value /= 1000;
        unit++;
    }

    return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}

/** Formats a duration such as "3 min". It is rounded so that the text does not change at every refresh. */
export function duration(milliseconds: number): string {
    const seconds = Math.round(milliseconds / 1000);
    const steps: [number, string][] = [
        [86_400, "d"],
        [3_600, "h"],
        [60, "min"],
        [1, "s"],
    ];
    const [size, unit] = steps.find(([size]) => seconds >= size) ?? [1, "s"];
    return `${Math.floor(seconds / size)} ${unit}`;
}

/** Formats the time since a Unix time in milliseconds. */
export const age = (since: number): string => duration(Math.max(0, Date.now() - since));

export function time(milliseconds: number): string {
    const at = new Date(milliseconds);
    return Number.isNaN(at.getTime()) ? String(milliseconds) : (at.toDateString() === new Date().toDateString() ? clock : day).format(at);
}

/** Formats a time for a datetime-local input. */
export const localTime = (at: number): string => new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);

export interface Token {
    kind: string;
    text: string;
}

/**
 * Indents JSON and splits it into tokens for highlighting. Returns null for other text. Numbers keep all their digits.
 */
export function json(text: string): Token[] | null {
    try {
        if (typeof JSON.parse(text) !== "object") {
            return null;
        }
    } catch {
        return null;
    }

    const tokens: Token[] = [];
    const pattern = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/gsu;
    const words = text.match(pattern) ?? [];
    let depth = 0;
    const line = (): void => {
        tokens.push({ kind: "", text: `\n${"  ".repeat(depth)}` });
    };
    words.forEach((word, index) => {
        const next = words[index + 1];
        if (word === "{" || word === "[") {
            depth++;
            tokens.push({ kind: "", text: word });
            if (next !== "}" && next !== "]") {
                line();
            }
        } else if (word === "}" || word === "]") {
            depth--;
            if (words[index - 1] !== "{" && words[index - 1] !== "[") {
                line();
            }

            tokens.push({ kind: "", text: word });
        } else if (word === ",") {
            tokens.push({ kind: "", text: word });
            line();
        } else if (word === ":") {
            tokens.push({ kind: "", text: ": " });
        } else {
            tokens.push({ kind: word.startsWith('"') ? (next === ":" ? "name" : "string") : "number", text: word });
        }
    });
    return tokens;
}

/** Formats a hex dump with 16 bytes per line. */
export function hex(data: Uint8Array): string {
    const lines: string[] = [];
    for (let at = 0; at < data.length; at += 16) {
        const part = [...data.subarray(at, at + 16)];
        const numbers = part
            .map(byte => byte.toString(16).padStart(2, "0"))
            .join(" ")
            .padEnd(47);
        lines.push(
            `${at.toString(16).padStart(6, "0")}  ${numbers}  ` +
                `${part.map(byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "·")).join("")}`,
        );
    }

    return lines.join("\n");
}
