import type { Topic } from "./api.js";
import type { Query } from "./browse.js";
import { h, type Child, type Piece } from "./dom.js";
import { localTime } from "./format.js";
import { field, select } from "./page.js";

const valueOf = (event: Event): string => (event.target as HTMLInputElement).value;
const timeOf = (event: Event): number | null => new Date(valueOf(event)).getTime() || null;
const initialFrom = (place: string): string => ({ offset: "0", time: `t${Date.now() - 3_600_000}` })[place] ?? place;

/** Reads the message filters from a URL. */
export function queryOf(url: URLSearchParams): Query {
    const from = url.get("from") ?? "newest";
    const text = (name: string): string => url.get(name) ?? "";
    return {
        topic: url.get("topic") ?? "",
        partition: url.get("partition") ? Number(url.get("partition")) : null,
        from: /^(start|t?\d+)$/u.test(from) ? from : "newest",
        contains: text("contains"),
        in: text("in"),
        key: text("key"),
        header: text("header"),
        field: text("field"),
        until: url.get("until") ? Number(url.get("until")) : null,
    };
}

/** The controls that choose which records to read. */
export function filters(query: Query, topics: Topic[], partitions: number, change: (part: Partial<Query>) => void): Child {
    const place = /^\d/u.test(query.from) ? "offset" : query.from.startsWith("t") ? "time" : query.from;
    const numbers = Array.from({ length: Math.max(partitions, (query.partition ?? 0) + 1) }, (_, index) => String(index));
    const time = (key: string, value: number | null, onchange: (event: Event) => void): Piece =>
        h("input", { key, type: "datetime-local", step: "1", value: value === null ? "" : localTime(value), onchange });
    return [
        field(
            "Topic",
            h("input", {
                list: "topics",
                value: query.topic,
                spellcheck: "false",
                autocomplete: "off",
                class: "topic",
                onchange: (event: Event) => change({ topic: valueOf(event).trim(), partition: null }),
            }),
        ),
        h(
            "datalist",
            { id: "topics" },
            topics.map(topic => h("option", { key: topic.id, value: topic.name })),
        ),
        field(
            "Partition",
            select(
                {
                    value: String(query.partition ?? ""),
                    onchange: (event: Event) => change({ partition: valueOf(event) === "" ? null : Number(valueOf(event)) }),
                },
                { "": "all" },
                numbers,
            ),
        ),
        field(
            "From",
            select(
                {
                    value: place,
                    onchange: (event: Event) => change({ from: initialFrom(valueOf(event)), until: null }),
                },
                { newest: "the newest", start: "the oldest", offset: "an offset", time: "a time" },
            ),
        ),
        place === "offset" &&
            field(
                "Offset",
                h("input", {
                    key: "offset",
                    inputmode: "numeric",
                    pattern: String.raw`\s*(\d+|\d{1,3}(,\d{3})+)\s*`,
                    title: "A whole number, such as 1200 or 1,200",
                    class: "short",
                    value: query.from,
                    onchange: (event: Event) => {
                        if ((event.target as HTMLInputElement).reportValidity()) {
                            change({ from: valueOf(event).replace(/\D/gu, "") || "0" });
                        }
                    },
                }),
            ),
        place === "time" && [
            field(
                "Time",
                time("time", Number(query.from.slice(1)), event => change({ from: `t${timeOf(event) ?? 0}` })),
            ),
            field(
                "Until",
                time("until", query.until, event => change({ until: timeOf(event) })),
            ),
        ],
    ];
}

/** The search boxes, which all must match. */
export function searchFilters(query: Query, type: (part: Partial<Query>) => void): Piece {
    const box = (label: string, name: "contains" | "key" | "header" | "field", placeholder = ""): Piece => {
        const oninput = (event: Event): void => type({ [name]: valueOf(event) });
        return field(label, h("input", { type: "search", value: query[name], placeholder, spellcheck: "false", oninput }));
    };
    const parts = { "": "any field", key: "key", header: "headers", value: "value" };
    return h(
        "div",
        { class: "searches", key: "searches" },
        box("Contains", "contains"),
        field("In", select({ value: query.in, onchange: (event: Event) => type({ in: valueOf(event) }) }, parts)),
        box("Key equals", "key"),
        box("Header", "header", "name=value"),
        box("Field of the value", "field", "customer.id=7"),
    );
}
