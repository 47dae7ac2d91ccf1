import { chart } from "./chart.js";
import { h, type Piece } from "./dom.js";
import { count, number } from "./format.js";

type Figure = "rate" | "latency_ms" | "disk_percent" | "lag";

export interface Trends {
    points: ({ at: number } & Record<Figure, number | null>)[];
}

const rounded = (value: number): string => number(Number(value.toFixed(value < 10 ? 1 : 0)));

const figures: [Figure, title: string, format: (value: number) => string][] = [
    ["rate", "Throughput", value => `${rounded(value)} records/s`],
    ["latency_ms", "Produce latency, p99", value => `${rounded(value)} ms`],
    ["disk_percent", "Fullest disk", value => `${rounded(value)} %`],
    ["lag", "Lag of all groups", value => count(value, "record")],
];

/** The cluster's load over the last hour. */
export function trendCharts({ points }: Trends): Piece {
    const times = points.map(point => point.at);
    return h(
        "div",
        { class: "trends", key: "trends" },
        figures.map(([name, title, format]) => {
            const values = points.map(point => point[name]);
            const last = values.at(-1) ?? null;
            return h(
                "figure",
                { class: "card" },
                h("figcaption", null, h("small", null, title), h("strong", null, last === null ? "—" : format(last))),
                chart(`${title}, over the last hour`, times, [{ name, values }], true),
            );
        }),
    );
}
