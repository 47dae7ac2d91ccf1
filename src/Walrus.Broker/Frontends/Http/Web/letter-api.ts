// The requests that list, retry and discard a queue's open dead letters.
import { admin, ask, path } from "./api.js";

export interface QueueName {
    topic: string;
    group: string;
}
export interface LetterId {
    partition: number;
    offset: number;
}
export interface LetterFilter {
    letters?: LetterId[];
    reason?: string;
    pattern?: string;
    key?: string;
    /** As `name=value`. */
    header?: string;
    from_time?: number;
    to_time?: number;
}
export interface Letter {
    id: LetterId;
    time: number;
    reason: string;
    error_type?: string;
    delivery_count: number;
    source_partition: number;
    source_offset: number | null;
    has_copy: boolean;
    /** The first bytes, base64-encoded. */
    key: string | null;
    value: string | null;
    value_bytes: number;
}
export interface Reason {
    pattern: string | null;
    count: number;
    first_time: number;
    last_time: number;
}
export interface LetterList {
    /** The dead-letter topic. */
    topic: string;
    total: number;
    reasons: Reason[];
    letters: Letter[];
    ends: number[];
    until: number[] | null;
}

/** The letters that a retry or a discard affects. None at or after `until` is affected. */
export interface LetterChoice {
    filter: LetterFilter;
    count: number;
    until: number[];
}

export interface RetryResult {
    republished: number;
    missing: number;
    hosted_topic?: string;
    until?: number[] | null;
}

export const lettersPath = ({ topic, group }: QueueName): string[] => ["topics", topic, "groups", group, "letters"];

/** Converts a filter to the form of an admin request. */
function requestOf({ header, ...filter }: LetterFilter): object {
    if (header === undefined) {
        return filter;
    }

    const [name = "", ...value] = header.split("=");
    return { ...filter, headers: { [name]: value.join("=") } };
}

/** Retries the letters in as many requests as that takes. */
export async function retryLetters(queue: QueueName, { filter, until }: LetterChoice): Promise<RetryResult> {
    let total: RetryResult = { republished: 0, missing: 0, until };
    while (total.until) {
        const body: object = { ...queue, filter: requestOf(filter), until: total.until };
        const step: RetryResult = await admin<RetryResult>("retry-dead-letters", body);
        total = { ...step, republished: total.republished + step.republished, missing: total.missing + step.missing };
    }

    return total;
}

/** Discards the letters in as many requests as that takes, and returns their number. */
export async function discardLetters(queue: QueueName, choice: LetterChoice): Promise<number> {
    let total = 0;
    let until: number[] | null = choice.until;
    while (until) {
        const body: object = { ...queue, filter: requestOf(choice.filter), until };
        const step = await admin<{ discarded: number; until: number[] | null }>("discard-dead-letters", body);
        total += step.discarded;
        until = step.until;
    }

    return total;
}

/** Lists one letter. The list is empty if the letter is closed. */
export const findLetter = (queue: QueueName, id: LetterId): Promise<LetterList> => ask<LetterList>(path(lettersPath(queue), { ...id }));
