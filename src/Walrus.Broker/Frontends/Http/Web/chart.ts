import { h, type Piece } from "./dom.js";

export interface Line {
    name: string;
    values: (number | null)[];
}

const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumFractionDigits: 1 });
const left = 48;
const bottom = 26;
const top = 10;

/** A time series chart with a grid. The lines use the CSS classes line-0, line-1 and so on. */
export function chart(label: string, times: number[], lines: Line[], isSmall = false): Piece {
    // Close to the displayed size, so that labels are not scaled much.
    const [width, height] = isSmall ? [280, 110] : [innerWidth < 700 ? 370 : 1120, 200];
    const first = times[0] ?? 0;
    const last = times.at(-1) ?? 1;
    const most = Math.max(1, ...lines.flatMap(line => line.values.map(value => value ?? 0)));
    const step = niceStep(most / (isSmall ? 2 : 4));
    const ceiling = Math.ceil(most / step) * step;
    const x = (at: number): number => left + (width - left - 8) * (last === first ? 1 : (at - first) / (last - first));
    const y = (value: number): number => top + (height - top - bottom) * (1 - value / ceiling);
    const rows = Array.from({ length: Math.round(ceiling / step) + 1 }, (_, index) => index * step);
    const minutes = [1, 2, 5, 10, 15].find(size => (last - first) / (size * 60_000) <= width / 140) ?? 15;
    const columns: number[] = [];
    for (let at = Math.ceil(first / (minutes * 60_000)) * minutes * 60_000; at <= last; at += minutes * 60_000) {
        columns.push(at);
    }

    return h(
        "svg",
        { class: "chart", viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": label },
        rows.map(value => [
            h("line", { class: "grid", x1: left, x2: width - 8, y1: y(value), y2: y(value) }),
            h("text", { x: left - 10, y: y(value) + 4, "text-anchor": "end" }, compact.format(value)),
        ]),
        columns
            .filter(at => x(at) < width - 24)
            .map(at => h("text", { x: x(at), y: height - 6, "text-anchor": "middle" }, new Date(at).toTimeString().slice(0, 5))),
        lines.map((line, index) => [
            h("path", { key: line.name, class: `line line-${index}`, d: route(times, line.values, x, y) }),
            end(times, line.values, x, y, index),
        ]),
    );
}

/** A sparkline: a chart without labels, one text line high. */
export function spark(values: (number | null)[]): Piece {
    const most = Math.max(1, ...values.map(value => value ?? 0));
    const times = values.map((_, index) => index);
    return h(
        "svg",
        { class: "spark", viewBox: "0 0 100 24", preserveAspectRatio: "none", "aria-hidden": "true" },
        h("path", {
            class: "line",
            d: route(
                times,
                values,
                at => 1 + (98 * at) / Math.max(1, values.length - 1),
                value => 22 - (20 * value) / most,
            ),
        }),
    );
}

function end(
    times: number[],
    values: (number | null)[],
    x: (at: number) => number,
    y: (value: number) => number,
    index: number,
): Piece | null {
    const value = values.at(-1);
    return value === null || value === undefined
        ? null
        : h("circle", { class: `dot line-${index}`, cx: x(times.at(-1)!), cy: y(value), r: 4 });
}

/** Builds an SVG path, with gaps for missing values. */
function route(times: number[], values: (number | null)[], x: (at: number) => number, y: (value: number) => number): string {
    let path = "";
    let isDrawing = false;
    values.forEach((value, index) => {
        if (value !== null) {
            const point = `${x(times[index]!).toFixed(1)} ${y(value).toFixed(1)}`;
            path += isDrawing ? `L${point}` : `M${point}h0`; // The empty line makes a lone value visible.
        }

        isDrawing = value !== null;
    });
    return path;
}

function niceStep(least: number): number {
    const power = 10 ** Math.floor(Math.log10(Math.max(1, least)));
    return Math.max(1, [1, 2, 2.5, 5, 10].map(size => size * power).find(size => size >= least) ?? 10 * power);
}
