import type { Topic } from "./api.js";
import type { Query } from "./browse.js";
import { h, type Child, type Piece } from "./dom.js";
import { localTime } from "./format.js";
import { field, select } from "./page.js";

const valueOf = (event: Event): string => (event.target as HTMLInputElement).value;
const timeOf = (event: Event): number | null => new Date(valueOf(event)).getTime() || null;
const initialFrom = (place: string): string => ({ offset: "0", time: `t${Date.now() - 3_600_000}` })[place] ?? place;

/** The labels of the search box for the exact searches. */
const exactModes: Record<string, string> = {
    "exact-key": "Key equals",
    "exact-header": "Header, as name=value",
    "exact-field": "Field, as customer.id=7",
};

/** Reads the message filters from a URL. */
export function queryOf(url: URLSearchParams): Query {
    const from = url.get("from") ?? "newest";
    return {
        topic: url.get("topic") ?? "",
        partition: url.get("partition") ? Number(url.get("partition")) : null,
        from: /^(start|t?\d+)$/u.test(from) ? from : "newest",
        contains: url.get("contains") ?? "",
        field: url.get("in") ?? "",
        until: url.get("until") ? Number(url.get("until")) : null,
    };
}

/** The controls of the message filters. `change` applies a change at once, and `type` after a pause in typing. */
export function filters(
    query: Query,
    topics: Topic[],
    partitions: number,
    change: (part: Partial<Query>) => void,
    type: (contains: string) => void,
): Child {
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
        h(
            "label",
            { class: "field search", key: "contains" },
            h("span", null, exactModes[query.field] ?? "Contains"),
            h("input", { type: "search", value: query.contains, spellcheck: "false", oninput: (event: Event) => type(valueOf(event)) }),
        ),
        field(
            "In",
            select(
                { value: query.field, onchange: (event: Event) => change({ field: valueOf(event) }) },
                {
                    "": "any field",
                    key: "key",
                    header: "headers",
                    value: "value",
                    "exact-key": "exact key",
                    "exact-header": "exact header",
                    "exact-field": "exact field of the value",
                },
            ),
        ),
    ];
}
