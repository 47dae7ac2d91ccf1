import type { Bytes } from "./api.js";
import type { Row } from "./browse.js";
import { h, type Piece } from "./dom.js";
import { count, hex, json, number } from "./format.js";
import { schemaLink } from "./schemas.js";

/** The detail view truncates keys, values and headers to this many bytes. */
export const shownBytes = 1_000_000;
const colouredChars = 200_000;

export type Form = "json" | "text" | "hex";

export interface RecordActions {
    close(): void;
    showAs(form: Form): void;
    copy(text: string, what: string): void;
    link: string;
    /** Null if the user may not produce. */
    sendAgain: (() => void) | null;
}

const data = (value: Bytes): Uint8Array =>
    value.text !== null ? new TextEncoder().encode(value.text) : Uint8Array.from(atob(value.base64 ?? ""), char => char.charCodeAt(0));

/** The decoded JSON if there is a schema, and otherwise the text. Null for other bytes. */
const readable = (value: Bytes): string | null => value.decoded?.json ?? value.text;

const shown = (value: Bytes, as: Form): string => (as === "hex" ? null : readable(value)) ?? hex(data(value));

function schemaRow(name: string, { decoded }: Bytes): Piece | undefined {
    const schema = decoded?.schema_id != null && schemaLink(decoded.schema_id, `${decoded.type ?? "schema"} ${decoded.schema_id}`);
    return decoded && h("div", null, h("dt", null, name), h("dd", null, schema, decoded.problem && ` not decoded: ${decoded.problem}`));
}

/** Decodes 4 or 8 bytes that are not printable text as a big-endian integer, as Kafka's serializers write them. Otherwise null. */
export function integer(value: Bytes): string | null {
    if (value.decoded?.json) {
        return null;
    }

    if ((value.bytes !== 4 && value.bytes !== 8) || (value.text !== null && !/[^\P{Cc}\t\r\n]/u.test(value.text))) {
        return null;
    }

    const view = new DataView(data(value).buffer);
    return String(value.bytes === 4 ? view.getInt32(0) : view.getBigInt64(0));
}

/** The detail view of a record. */
export function recordView(row: Row, form: Form, actions: RecordActions): Piece {
    const forms: Form[] = ["json", "text", "hex"];
    const text = readable(row.value);
    const tokens = form === "json" && text !== null && text.length <= colouredChars ? json(text) : null;
    const isCut = [row.key, row.value, ...row.headers.map(header => header.value)].some(part => (part?.bytes ?? 0) > shownBytes);
    const size = row.tombstone ? "tombstone" : count(row.value.bytes, "byte");
    const keyNumber = row.key && form !== "hex" ? integer(row.key) : null;
    const time = Number.isNaN(new Date(row.time).getTime()) ? row.time : new Date(row.time).toISOString();
    return h(
        "article",
        { class: "card detail", "aria-label": `Record ${row.offset}` },
        h(
            "header",
            null,
            h("button", { class: "quiet back", onclick: actions.close }, "‹ Records"),
            h("h2", null, `offset ${number(row.offset)}`),
            h("span", { class: "facts" }, `partition ${row.partition}, ${size}`),
            h(
                "div",
                { class: "choice", role: "group", "aria-label": "Shown as" },
                forms.map(one => h("button", { "aria-pressed": String(form === one), onclick: () => actions.showAs(one) }, one)),
            ),
        ),
        h(
            "dl",
            null,
            h("div", null, h("dt", null, "time"), h("dd", null, time)),
            row.key &&
                h(
                    "div",
                    null,
                    h("dt", null, "key"),
                    h("dd", null, keyNumber === null ? shown(row.key, form) : `${keyNumber} (int${8 * row.key.bytes})`),
                ),
            row.key && keyNumber === null && schemaRow("key schema", row.key),
            schemaRow("value schema", row.value),
            row.headers.map((header, index) =>
                h(
                    "div",
                    { key: `header ${index}` },
                    h("dt", null, header.name),
                    h("dd", null, header.value === null ? "null" : shown(header.value, form)),
                ),
            ),
        ),
        h(
            "pre",
            { tabindex: "0", "aria-label": "Value" },
            tokens?.map(token => (token.kind === "" ? token.text : h("span", { class: token.kind }, token.text))) ?? shown(row.value, form),
        ),
        isCut && h("p", { class: "wait" }, `The first ${number(shownBytes)} bytes are shown.`),
        h(
            "footer",
            null,
            h("button", { onclick: () => actions.copy(text ?? row.value.base64 ?? "", "The value") }, "Copy"),
            h("button", { onclick: () => actions.copy(actions.link, "A link to this record") }, "Copy link"),
            actions.sendAgain && !isCut && h("button", { onclick: actions.sendAgain }, "Send again…"),
        ),
    );
}
