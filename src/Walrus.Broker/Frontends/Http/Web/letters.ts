import { path } from "./api.js";
import { Browser, keyOf, type Row } from "./browse.js";
import { h, type Child } from "./dom.js";
import { queryOf } from "./filters.js";
import { count, time } from "./format.js";
import { link, note, recordLink, type Frame } from "./page.js";
import { preview } from "./send.js";
import { scrolling, table } from "./table.js";

const headerOf = (row: Row, name: string): string => row.headers.findLast(one => one.name === `__dlq.errors.${name}`)?.value?.text ?? "";

/** Lists a queue's newest dead letters. They are read on request, because a live update would read them every second. */
export class DeadLetters {
    #browser: Browser | null = null;
    #status: string | null = null;

    constructor(
        private readonly frame: Frame,
        private readonly group: string,
    ) {}

    view(topic: string): Child {
        const search = { topic, header: `__dlq.errors.group=${this.group}` };
        const { rows, scanned } = this.#browser?.query.topic === topic ? this.#browser : this.#load(search);
        const letters = table(rows.toReversed(), keyOf, [
            ["Time", "nowrap", row => link(recordLink(topic, row.partition, row.offset), null, time(row.time))],
            ["Key", "name", row => row.key && preview(row.key)],
            ["Reason", "name", row => headerOf(row, "message")],
            ["Origin", "name wide", row => `${headerOf(row, "topic")} ${headerOf(row, "partition")} · ${headerOf(row, "offset")}`],
            ["Deliveries", "number wide", row => headerOf(row, "delivery.count")],
        ]);
        return [
            h(
                "div",
                { class: "verdict" },
                note(this.#status ?? `${rows.length} among the newest ${count(scanned, "record")} of ${topic}, retried ones included.`),
                link(`/${path(["messages"], { ...search, from: "start" })}`, null, "Search all"),
                h("button", { onclick: () => this.#load(search) }, "Reload"),
            ),
            rows.length > 0 && scrolling("Dead letters", letters),
        ];
    }

    #load(search: Record<string, string>): Browser {
        this.#browser = new Browser(queryOf(new URLSearchParams(search)), this.frame.refresh);
        this.#status = "Reading…";
        void this.#browser
            .more(AbortSignal.timeout(30_000))
            .then(
                () => (this.#status = null),
                (problem: Error) => (this.#status = problem.message),
            )
            .then(this.frame.refresh);
        return this.#browser;
    }
}
