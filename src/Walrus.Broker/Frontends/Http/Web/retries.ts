// The actions on a queue's failed records, and its pause.
import { admin, type RetryingRecord } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { duration, time } from "./format.js";
import type { QueueName } from "./letter-api.js";
import { form, type Frame } from "./page.js";

export const pausedConfig = "walrus.share.paused";

export function nextAttemptOf({ next_attempt_time: at }: RetryingRecord): Child {
    return at === null ? "when a consumer is ready" : [time(at), " ", h("small", null, `in ${duration(Math.max(0, at - Date.now()))}`)];
}

export function retryNowButton(frame: Frame, queue: QueueName, { partition, offset }: RetryingRecord): Piece {
    const retry = (): void => {
        admin("unblock-record", { ...queue, partition, offset }).then(
            () => frame.tell(`Offset ${offset} of partition ${partition} is due now`),
            (problem: Error) => frame.tell(problem.message, true),
        );
    };
    return h("button", { onclick: retry }, "Retry now");
}

export function deadLetterButton(frame: Frame, queue: QueueName, { partition, offset }: { partition: number; offset: number }): Piece {
    const dialog = (): Piece =>
        form(
            `Dead-letter offset ${offset} of partition ${partition}?`,
            h("p", null, `${queue.group} makes no further attempt, and continues with the key's next record. You can retry the letter.`),
            "Dead-letter",
            async () => {
                await admin("unblock-record", { ...queue, partition, offset, dead_letter: true });
                frame.tell(`Offset ${offset} of partition ${partition} becomes a dead letter`);
            },
            frame,
            true,
        );
    return h("button", { class: "danger quiet", onclick: () => frame.ask(dialog()) }, "Dead-letter now…");
}

export function pauseForm(frame: Frame, group: string, isPaused: boolean): Piece {
    const action = isPaused ? "Resume" : "Pause";
    const effect = isPaused
        ? "Its consumers receive records again, in all of its topics."
        : "Its consumers receive no further records, in any of its topics. Producers continue, and so does retention.";
    return form(
        `${action} ${group}?`,
        h("p", null, effect),
        action,
        async () => {
            await admin("configure-group", { group, configs: { [pausedConfig]: isPaused ? null : "true" } });
            frame.tell(`${group} is ${isPaused ? "resumed" : "paused"}`);
        },
        frame,
    );
}
