// The confirmations of a retry and of a discard.
import { h, type Child, type Piece } from "./dom.js";
import { count, number, time } from "./format.js";
import { discardLetters, retryLetters, type LetterChoice, type LetterFilter, type QueueName, type RetryResult } from "./letter-api.js";
import { factList, form, type Frame } from "./page.js";

export function retryForm(frame: Frame, queue: QueueName, choice: LetterChoice, onDone: () => void): Piece {
    return form(
        `Retry ${count(choice.count, "dead letter")}?`,
        [
            filterFacts(choice.filter),
            h("p", null, `Their records are appended to ${queue.topic} again, for ${queue.group}. Kafka consumers see them too.`),
            h("p", null, "Letters that arrived after this list was loaded stay open."),
        ],
        `Retry ${number(choice.count)}`,
        once(async () => tellRetried(frame, queue, await retryLetters(queue, choice)), onDone),
        frame,
    );
}

export function discardForm(frame: Frame, queue: QueueName, choice: LetterChoice, onDone: () => void): Piece {
    return form(
        `Discard ${count(choice.count, "dead letter")}?`,
        [
            filterFacts(choice.filter),
            h("p", null, `${queue.group} will not process their records. A discarded letter cannot be opened again.`),
            h("p", null, "Letters that arrived after this list was loaded stay open."),
        ],
        `Discard ${number(choice.count)}`,
        once(async () => frame.tell(`Discarded ${count(await discardLetters(queue, choice), "letter")}`), onDone),
        frame,
        true,
    );
}

export function tellRetried(frame: Frame, queue: QueueName, result: RetryResult): void {
    const warnings: string[] = [];
    if (result.missing > 0) {
        warnings.push(`Skipped ${count(result.missing, "letter")} whose record is not in ${queue.topic}: edit or discard them`);
    }

    if (result.hosted_topic) {
        warnings.push(`More letters are in ${result.hosted_topic}: run walrus-cli groups retry`);
    }

    frame.tell([`Republished ${count(result.republished, "record")}`, ...warnings].join(". "), warnings.length > 0);
}

/** Ignores a second click while the action runs, because two concurrent retries can both republish a letter. */
export function once(action: (values: FormData) => Promise<void>, onDone: () => void): (values: FormData) => Promise<void> {
    let running: Promise<void> | null = null;
    const finish = (): void => {
        running = null;
        onDone(); // A failed request may have closed some letters too.
    };
    return values => (running ??= action(values).finally(finish));
}

function filterFacts({ reason, pattern, key, from_time: from, to_time: to }: LetterFilter): Child {
    const all: [string, string | undefined][] = [
        ["Reason", pattern],
        ["Reason contains", reason],
        ["Key", key],
        ["From", from === undefined ? undefined : time(from)],
        ["Before", to === undefined ? undefined : time(to)],
    ];
    const facts = all.filter(([, value]) => value !== undefined);
    return facts.length > 0 && factList(facts);
}
