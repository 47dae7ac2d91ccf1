import type { Groups, Topic } from "./api.js";
import { h, type Piece } from "./dom.js";
import { count } from "./format.js";

/** Lists the unfinished work that is lost with a topic. `readers` are its groups, and `writers` have their dead letters in it. */
export function deletionWarnings(topic: Topic, readers: Groups | undefined, writers: Groups | undefined): Piece[] {
    const warnings: string[] = [];
    const { schedule } = topic;
    if (schedule && (schedule.pending > 0 || !schedule.is_complete)) {
        const pending = `${schedule.is_complete ? "" : "At least "}${count(schedule.pending, "scheduled record")}`;
        warnings.push(`${pending} will never be delivered to ${schedule.target}.`);
    }

    if (writers !== undefined && writers.open_letters > 0) {
        warnings.push(`${count(writers.open_letters, "open dead letter")} will be lost.`);
    }

    if (topic.dead_letter_groups) {
        warnings.push(
            `This is the dead-letter topic of ${count(topic.dead_letter_groups, "group")}. ` +
                "The letters can no longer be retried. Unless the topic has its default name, a queue stops once records fail.",
        );
    } else if (topic.name.endsWith(".dead") && topic.entries > 0) {
        warnings.push("This topic has the name of a dead-letter topic. Its records can no longer be retried.");
    }

    if (readers !== undefined && readers.open_letters > 0) {
        warnings.push(`Its queues have ${count(readers.open_letters, "open dead letter")}, which can no longer be retried.`);
    }

    return warnings.map(text => h("p", { class: "fair" }, text));
}
