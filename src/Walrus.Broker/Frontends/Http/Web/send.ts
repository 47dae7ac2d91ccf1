import { ask, path, type Bytes, type Entry, type Topic } from "./api.js";
import { h, type Piece } from "./dom.js";
import { encodingOf, findSubjects, schemaField } from "./encoding.js";
import { count, number } from "./format.js";
import { field, form, type Frame } from "./page.js";
import { partitionerOf } from "./settings.js";

type Sent = (topic: string) => void;
type Header = Entry["headers"][number];

/** An existing record that prefills the form. Its fields must not be truncated. */
export interface Original {
    entry: Entry;
    partition: number;
    warning?: string;
}

/**
 * The dialog that produces a record. Form controls cannot hold binary data, null or every kind of line break, so when a record is resent,
 * each field that the user leaves unchanged is sent with its original bytes.
 */
export async function sendForm(frame: Frame, topic: string, known: Topic | null, original: Original | null, onSent: Sent): Promise<Piece> {
    const subjects = await findSubjects();
    const entry = original?.entry;
    const edited = new Set<string>();
    const control = (tag: string, name: string, value: Bytes | null | undefined, props: Record<string, unknown>): Piece =>
        h(tag, {
            ...props,
            name,
            value: value?.decoded?.json ?? value?.text ?? "",
            placeholder: value?.text === null && !value.decoded?.json ? `${preview(value)}, sent unchanged` : null,
            spellcheck: "false",
            oninput: () => edited.add(name),
        });

    return form(
        entry === undefined ? "New record" : "Send again",
        [
            original?.warning && h("p", { class: "fair" }, original.warning),
            field("Topic", h("input", { name: "topic", list: "topics", required: true, value: topic, spellcheck: "false" })),
            field(
                "Partition",
                h("input", { name: "partition", type: "number", min: "0", value: String(original?.partition ?? "") }),
                `leave empty to hash the key with the topic's partitioner${known ? `: ${partitionerOf(known)}` : ""}`,
            ),
            field("Key", control("input", "key", entry?.key, { autocomplete: "off" }), "records of one key stay in order"),
            schemaField("key", topic, subjects, entry?.key, () => edited.add("key")),
            field("Value", control("textarea", "value", entry?.value, { rows: 8 })),
            schemaField("value", topic, subjects, entry?.tombstone ? null : entry?.value, () => edited.add("value")),
            h(
                "label",
                { class: "check" },
                h("input", { name: "tombstone", type: "checkbox", checked: entry?.tombstone ?? false }),
                "Tombstone: send a null value",
            ),
            field(
                "Headers",
                h("textarea", { name: "headers", rows: 2, spellcheck: "false", value: entry?.headers.map(lineOf).join("\n") ?? "" }),
                "one per line, as name: value",
            ),
        ],
        "Send",
        async values => {
            const text = (name: string): string => String(values.get(name));
            const isKept = (name: string): boolean => entry !== undefined && !edited.has(name);
            const typed = (name: "key" | "value"): object => ({ [name]: text(name), ...encodingOf(name, values, entry?.[name]) });
            const key = isKept("key") ? exact("key", entry!.key) : text("key") === "" ? {} : typed("key");
            const value = isKept("value") ? exact("value", entry!.value) : typed("value");
            const place = await ask<{ partition: number; offset: number }>(path(["topics", text("topic"), "entries"]), {
                method: "POST",
                body: {
                    ...key,
                    ...(values.has("tombstone") ? { tombstone: true } : value),
                    ...(text("partition") === "" ? {} : { partition: Number(text("partition")) }),
                    headers: parseHeaders(text("headers"), entry?.headers ?? []),
                },
            });
            const sent = place.offset < 0 ? "Sent" : `Sent: partition ${place.partition}, offset ${number(place.offset)}`;
            const warnings = await review(values, Object.keys(key).length > 0);
            const subject = `${text("topic")}-value`;
            if (!isKept("value") && !values.has("tombstone") && !values.get("value_schema") && subjects.includes(subject)) {
                warnings.push(`The value was not encoded with ${subject}, so deserializers cannot read it`);
            }

            frame.tell([sent, ...warnings].join(". "), warnings.length > 0);
            onSent(text("topic"));
        },
        frame,
    );
}

/** Returns the reasons why a sent record may not have the intended effect. */
async function review(values: FormData, hasKey: boolean): Promise<string[]> {
    const warnings: string[] = [];
    if (values.has("tombstone") && !hasKey) {
        warnings.push("A tombstone without a key deletes nothing");
    }

    if (values.has("tombstone") && values.get("value") !== "") {
        warnings.push("The value was not sent");
    }

    if (hasKey && values.get("partition") === "") {
        const topic = await ask<Topic>(path(["topics", String(values.get("topic"))])).catch(() => null);
        const isDefault = (topic?.settings?.["partitioner"] ?? "crc32c") === "crc32c" && !topic?.own_settings?.["partitioner"];
        if (topic !== null && topic.partition_count > 1 && isDefault) {
            warnings.push("Kafka clients may put this key in another partition: set the topic's partitioner to match your producers");
        }
    }

    return warnings;
}

export const preview = (value: Bytes): string => value.decoded?.json ?? value.text ?? `${count(value.bytes, "byte")} of binary data`;

/** Encodes bytes as the request field `name` (text) or `name_base64`. Returns no field for null. */
const exact = (name: string, value: Bytes | null): Record<string, string | null> =>
    value === null ? {} : value.text !== null ? { [name]: value.text } : { [`${name}_base64`]: value.base64 };

const lineOf = (header: Header): string =>
    `${header.name}: ${header.value === null ? "null" : preview(header.value)}`.replace(/[\r\n]/gu, "↵");

/** Parses one header per line. An unedited line keeps the exact bytes of its original header. */
function parseHeaders(text: string, originals: Header[]): object[] {
    const unused = [...originals];
    return text
        .split(/\r?\n/u)
        .filter(line => line.trim() !== "")
        .map(line => {
            const index = unused.findIndex(header => lineOf(header) === line);
            if (index >= 0) {
                const header = unused.splice(index, 1)[0]!;
                return { name: header.name, ...exact("value", header.value) };
            }

            const colon = line.indexOf(":");
            if (colon < 0) {
                throw new Error(`The header "${line}" has no colon. Write it as name: value.`);
            }

            return { name: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim() };
        });
}
