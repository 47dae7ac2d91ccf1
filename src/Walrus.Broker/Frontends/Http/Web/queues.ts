import { admin, type Group, type Queue, type WaitingRecords } from "./api.js";
import { h, type Piece } from "./dom.js";
import { count, number } from "./format.js";
import { form, type Frame } from "./page.js";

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

export const waitingFacts = (waiting: WaitingRecords): Piece =>
    h(
        "p",
        { class: waiting.is_at_limit ? "fair" : "facts" },
        `Partition ${waiting.partition} has ${count(waiting.records, "record")} waiting for an earlier one with the same key: `,
        waiting.keys.map(key => `${number(key.waiting)} behind offset ${key.offset} (delivery count ${key.delivery_count})`).join(", "),
        ".",
        waiting.is_at_limit && " It is at the lock limit, so the later records of all keys wait too.",
    );

/** The dialog that sends a queue's dead letters back to its topic. */
export const retryForm = (frame: Frame, { topic, group }: Group): Piece =>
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
