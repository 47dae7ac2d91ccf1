// The dialog that edits one dead letter's value and retries it.
import { admin, ask, path, Refusal, type Bytes, type Entries, type Entry } from "./api.js";
import type { Row } from "./browse.js";
import { h, type Piece } from "./dom.js";
import { encodingOf, findSubjects, schemaField } from "./encoding.js";
import { bytes } from "./format.js";
import { findLetter, lettersPath, type Letter, type LetterList, type QueueName, type RetryResult } from "./letter-api.js";
import { once, tellRetried } from "./letter-forms.js";
import { factList, field, form, note, type Frame } from "./page.js";
import { preview, sendForm } from "./send.js";

const valueBytesMax = 512 * 1024;
const onlyGroupHeader = "walrus-only-group";
const headerPrefixes = ["__dlq.errors.", "walrus-dead-"];

/** The queue of a dead letter, and the position and prefix of the headers that name it. */
export interface LetterOrigin {
    queue: QueueName;
    partition: number;
    prefix: string;
    start: number;
}

/** Returns null unless the record is a dead letter. A record can have several sets of headers, and the last one counts. */
export function originOf({ headers }: Entry): LetterOrigin | null {
    const start = headers.findLastIndex(({ name }) => name === onlyGroupHeader || headerPrefixes.some(one => name === `${one}topic`));
    const prefix = headerPrefixes.find(one => headers[start]?.name === `${one}topic`);
    if (prefix === undefined) {
        return null;
    }

    const text = (name: string): string => headers.slice(start).findLast(one => one.name === prefix + name)?.value?.text ?? "";
    const queue = { topic: text("topic"), group: text("group") };
    return queue.topic === "" || queue.group === "" ? null : { queue, partition: Number(text("partition")) || 0, prefix, start };
}

/** The dialog for “Send again” on a dead letter in `topic`. */
export async function resendForm(frame: Frame, topic: string, row: Row, origin: LetterOrigin): Promise<Piece> {
    const { queue, partition, prefix, start } = origin;
    const list = await findOrNull(queue, row);
    if (list?.topic === topic && list.letters[0] !== undefined) {
        return editForm(frame, queue, topic, list.letters[0], () => undefined);
    }

    const state = list?.topic === topic ? "was already retried or discarded" : `is not in the dead-letter topic of ${queue.group}`;
    if (row.tombstone && row.key === null) {
        throw new Error(`This letter ${state}, and has no copy of its record. Send the record again from ${queue.topic}.`);
    }

    const own = row.headers.filter(({ name }, index) => index < start || !name.startsWith(prefix));
    const headers = [...own, { name: onlyGroupHeader, value: { text: queue.group, base64: null, bytes: queue.group.length } }];
    const warning = `This letter ${state}. Sending its record to ${queue.topic} may run the job twice.`;
    return sendForm(frame, queue.topic, null, { entry: { ...row, headers }, partition, warning }, () => undefined);
}

/** `topic` is the dead-letter topic. A value that the user leaves unchanged is retried with its original bytes. */
export async function editForm(frame: Frame, queue: QueueName, topic: string, letter: Letter, onDone: () => void): Promise<Piece> {
    const [entry, subjects] = await Promise.all([findRecord(queue, topic, letter), findSubjects()]);
    const value = entry === null || entry.tombstone ? null : entry.value;
    if (value !== null && value.bytes > valueBytesMax) {
        throw new Error(`The value has ${bytes(value.bytes)}, and at most 512 KiB can be edited. Retry or discard the letter as it is.`);
    }

    const text = value === null ? "" : (value.decoded?.json ?? value.text);
    let isEdited = false;
    const markEdited = (): void => void (isEdited = true);
    const input = h("textarea", { name: "value", rows: 10, spellcheck: "false", value: text ?? value?.base64, oninput: markEdited });
    const submit = async (values: FormData): Promise<void> => {
        const request = isEdited
            ? retryEdited(queue, letter, editOf(values, text === null, value))
            : admin<RetryResult>("retry-dead-letters", { ...queue, filter: { letters: [letter.id] } });
        const result = await request;
        if (result.republished + result.missing === 0) {
            throw new Error("This letter was already retried or discarded.");
        }

        tellRetried(frame, queue, result);
    };
    return form(
        "Edit and retry a dead letter",
        [
            factList([
                ["Queue", `${queue.group} of ${queue.topic}`],
                ["Key", entry?.key ? preview(entry.key) : "—"],
                ["Reason", letter.reason],
            ]),
            !letter.has_copy && h("p", { class: "fair" }, sourceWarning(queue, letter, entry)),
            field(text === null ? "Value, as base64" : "Value", input),
            text !== null && schemaField("value", queue.topic, subjects, value, markEdited),
            note(`The record is appended to ${queue.topic} with its key and headers, and the letter is closed.`),
        ],
        "Retry",
        once(submit, onDone),
        frame,
    );
}

const retryEdited = (queue: QueueName, letter: Letter, edit: object): Promise<RetryResult> =>
    ask<RetryResult>(path(lettersPath(queue)), { method: "POST", body: { ...letter.id, ...edit } });

function editOf(values: FormData, isBinary: boolean, original: Bytes | null): object {
    const typed = String(values.get("value"));
    return isBinary ? { value_base64: typed } : { value: typed, ...encodingOf("value", values, original) };
}

function sourceWarning(queue: QueueName, letter: Letter, entry: Entry | null): string {
    if (entry === null) {
        return `The letter has no copy, and its record is not in ${queue.topic}. A value that you enter is sent without a key or headers.`;
    }

    return `The letter has no copy. Check that this record, at offset ${letter.source_offset} of ${queue.topic}, is the job that failed.`;
}

/** Returns null if the group has no dead-letter topic, or if its topic no longer exists. */
async function findOrNull(queue: QueueName, { partition, offset }: Row): Promise<LetterList | null> {
    try {
        return await findLetter(queue, { partition, offset });
    } catch (problem) {
        if (problem instanceof Refusal && (problem.status === 400 || problem.status === 404)) {
            return null;
        }

        throw problem;
    }
}

/** Reads the letter's copy, or else the record that it refers to. Unlike the list of letters, this decodes a value with a schema. */
async function findRecord(queue: QueueName, letterTopic: string, letter: Letter): Promise<Entry | null> {
    const source = { partition: letter.source_partition, offset: letter.source_offset };
    const { partition, offset } = letter.has_copy ? letter.id : source;
    if (offset === null) {
        return null;
    }

    const topic = letter.has_copy ? letterTopic : queue.topic;
    const query = { partition, from: offset, limit: 1, value_bytes: valueBytesMax };
    const { entries } = await ask<Entries>(path(["topics", topic, "entries"], query));
    return entries.find(entry => entry.offset === offset) ?? null;
}
