import { admin, ask, path, type Entries, type GroupInTopic, type Queue, type WaitingRecords } from "./api.js";
import { keyOf } from "./browse.js";
import { h, type Child, type Piece } from "./dom.js";
import { count, number } from "./format.js";
import { form, link, note, recordLink, type Frame } from "./page.js";
import { preview } from "./send.js";
import { scrolling, table } from "./table.js";

interface RetryStep {
    republished: number;
    missing: number;
    hosted_topic?: string;
    until?: number[] | null;
}

export const queueFacts = (queue: Queue): Piece =>
    h(
        "p",
        { class: queue.archiving > 0 ? "fair" : "facts" },
        `${number(queue.in_flight)} in flight, ${number(queue.retrying)} awaiting a retry`,
        queue.archiving > 0 && `, ${number(queue.archiving)} awaiting their dead letter`,
        queue.orders_by_key === true && ", ordered by key",
    );

const keysShown = 20;
const keysCachedMax = 1000;

/** Lists the records that delay their keys in an ordered queue. The keys come from the records, which needs read on the topic. */
export class BlockedKeys {
    readonly #keys = new Map<string, string>();

    constructor(private readonly frame: Frame) {}

    view(topic: string, waiting: WaitingRecords[]): Child {
        const rows = waiting.flatMap(({ partition, keys }) => keys.map(key => ({ ...key, partition })));
        const total = waiting.reduce((sum, one) => sum + one.records, 0);
        const full = waiting.filter(one => one.is_at_limit).map(one => one.partition);
        const keys = table(rows.sort((a, b) => b.waiting - a.waiting).slice(0, keysShown), keyOf, [
            ["Key", "name", row => link(recordLink(topic, row.partition, row.offset), null, this.#keyAt(topic, row.partition, row.offset))],
            ["Partition", "number", row => row.partition],
            ["Waiting", "", row => `${number(row.waiting)} behind offset ${row.offset} (delivery count ${row.delivery_count})`],
        ]);
        return (
            waiting.length > 0 && [
                h("h3", null, "Blocked keys"),
                note(`${count(total, "record waits", "records wait")} for an earlier one with the same key. These keys have the most.`),
                full.length > 0 && h("p", { class: "fair" }, `All keys wait in the partitions at the lock limit: ${full.join(", ")}.`),
                scrolling("Blocked keys", keys),
            ]
        );
    }

    #keyAt(topic: string, partition: number, offset: number): string {
        const address = path(["topics", topic, "entries"], { partition, from: offset, limit: 1, value_bytes: 100 });
        if (!this.#keys.has(address)) {
            if (this.#keys.size >= keysCachedMax) {
                this.#keys.clear();
            }

            this.#keys.set(address, "…");
            void ask<Entries>(address)
                .then(({ entries: [entry] }) => (entry?.offset === offset && entry.key ? preview(entry.key) || "(empty)" : "(deleted)"))
                .catch(() => "(not readable)")
                .then(key => {
                    this.#keys.set(address, key);
                    this.frame.refresh();
                });
        }

        return this.#keys.get(address)!;
    }
}

/** The dialog that sends a queue's dead letters back to its topic. */
export const retryForm = (frame: Frame, { topic, group }: GroupInTopic): Piece =>
    form(
        `Retry the dead letters of ${group}?`,
        h("p", null, `Their records are appended to ${topic} again. Other groups of that topic can see them too.`),
        "Republish",
        async () => {
            let total: RetryStep = { republished: 0, missing: 0 };
            do {
                const step: RetryStep = await admin<RetryStep>("retry-dead-letters", { topic, group, until: total.until });
                total = { ...step, republished: total.republished + step.republished, missing: total.missing + step.missing };
            } while (total.until);

            const done = `Republished ${count(total.republished, "record")}`;
            if (total.missing > 0) {
                throw new Error(`${done}. Skipped ${count(total.missing, "record")} that ${topic} no longer has.`);
            }

            if (total.hosted_topic) {
                throw new Error(`${done}. More letters are in ${total.hosted_topic}: run walrus-cli groups retry.`);
            }

            frame.tell(done);
        },
        frame,
    );
