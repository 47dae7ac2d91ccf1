// What a group has left to do in one topic: its oldest record, its open letters, and what retention endangers or has deleted.
import type { Group, QueueStatus } from "./api.js";
import { h, type Child } from "./dom.js";
import { age, count } from "./format.js";
import type { QueueName } from "./letter-api.js";
import { lettersLink, link } from "./page.js";

export function backlogView(group: Group): Child {
    const oldest = group.lag > 0 ? group.oldest_record_time : null;
    return [
        oldest !== null && h("p", null, `The oldest unfinished record is ${age(oldest)} old.`),
        group.nears_retention &&
            h("p", { class: "fair" }, "Retention will soon delete unfinished records. Add consumers, or raise the retention."),
        group.lost_records > 0 &&
            h("p", { class: "bad" }, `${count(group.lost_records, "record was", "records were")} deleted before being processed.`),
    ];
}

export function openLettersView(queue: QueueName, letters: NonNullable<QueueStatus["dead_letters"]>): Child {
    const amount = `${letters.is_complete ? "" : "At least "}${count(letters.count, "open dead letter")}`;
    return [
        h(
            "p",
            null,
            link(lettersLink(queue), { class: letters.count > 0 ? "strong" : "" }, amount),
            letters.oldest_time === null ? "." : `. The oldest is ${age(letters.oldest_time)} old.`,
        ),
        !letters.is_kept && h("p", { class: "fair" }, `${letters.topic} has a retention limit, which deletes open letters too.`),
    ];
}
