// The dialogs that register a schema and set a compatibility level.
import { admin, path, type FoundSchema, type Subject } from "./api.js";
import { h, type Piece } from "./dom.js";
import { json } from "./format.js";
import { field, form, select, type Frame } from "./page.js";

type Schema = NonNullable<FoundSchema["schema"]>;

const levels = ["BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE", "NONE"];
const extensions: Record<string, string> = { avsc: "AVRO", proto: "PROTOBUF", json: "JSON" };
const fileBytesMax = 1024 * 1024;

export const subjectLink = (subject: string): string => `/${path(["registry"], { subject })}`;

export const textOf = (schema: Schema): string => new TextDecoder().decode(Uint8Array.from(atob(schema.text), char => char.charCodeAt(0)));

/** The dialog that checks a schema, and then registers it. It starts with the text of `latest`. */
export function registerForm(frame: Frame, subject: string, latest: Schema | null): Piece {
    const stored = latest === null ? "" : textOf(latest);
    const indented = latest?.type === "PROTOBUF" ? null : json(stored)?.map(token => token.text);
    const text = indented?.join("") ?? stored;
    const references = latest?.references.map(one => `${one.name}=${one.subject}:${one.version}`).join("\n") ?? "";
    const report = (problem: Error): void => frame.tell(problem.message, true);
    return form(
        latest === null ? "New schema" : "New version",
        [
            field("Subject", h("input", { name: "subject", required: true, value: subject, autocomplete: "off" }), "such as orders-value"),
            field("File", h("input", { type: "file", onchange: (event: Event) => load(event.target as HTMLInputElement).catch(report) })),
            field("Format", select({ name: "type", value: latest?.type ?? "AVRO" }, {}, Object.values(extensions))),
            field("Schema", h("textarea", { name: "text", rows: 10, required: true, spellcheck: "false", value: text })),
            field("References", h("textarea", { name: "references", rows: 2, value: references }), "one per line, as name=subject:version"),
        ],
        "Check",
        values => check(frame, values),
        frame,
    );
}

/** The dialog that sets the compatibility level of a subject, or for null the default of all subjects. */
export const levelForm = (frame: Frame, subject: string | null, settings: Subject["settings"]): Piece =>
    form(
        subject === null ? "Default compatibility" : `Compatibility of ${subject}`,
        field("Level", select({ name: "level", value: settings.compatibility ?? "DEFAULT" }, { DEFAULT: "default" }, levels)),
        "Save",
        async values => {
            await admin("set-compatibility", { subject, compatibility: values.get("level") });
            frame.tell("The compatibility level was saved");
        },
        frame,
    );

/** Copies the chosen file into the form. */
async function load(input: HTMLInputElement): Promise<void> {
    const file = input.files?.[0];
    if (file === undefined) {
        return;
    }

    const bytes = new Uint8Array(await file.slice(0, fileBytesMax).arrayBuffer());
    const text = new TextDecoder(bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8").decode(bytes);
    if (file.size > fileBytesMax || text.includes("\uFFFD")) {
        throw new Error(`${file.name} must be UTF-8 or UTF-16 text of at most 512 KiB.`);
    }

    const control = (name: string): HTMLInputElement => input.form!.elements.namedItem(name) as HTMLInputElement;
    control("text").value = text;
    control("type").value = extensions[file.name.split(".").at(-1)!.toLowerCase()] ?? control("type").value;
}

/** Returns the dialog that confirms the registration. Throws the reasons if the schema is incompatible. */
async function check(frame: Frame, values: FormData): Promise<Piece> {
    const subject = String(values.get("subject")).trim();
    const bytes = new TextEncoder().encode(String(values.get("text")));
    const lines = String(values.get("references")).split("\n");
    const schema = {
        type: values.get("type"),
        text: btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join("")),
        references: lines.filter(line => line.trim() !== "").map(referenceOf),
    };
    const result = await admin<{ compatibility: string; versions: number; problems: string[] }>("check-schema", { subject, schema });
    if (result.problems.length > 0) {
        throw new Error(`The schema is incompatible (${result.compatibility}): ${result.problems.join("; ")}`);
    }

    const verdict = result.versions === 0 ? "The schema is valid, and the subject is new." : `It is compatible (${result.compatibility}).`;
    const submit = async (): Promise<void> => {
        const added = await admin<{ version: number; id: number; created: boolean }>("register-schema", { subject, schema });
        frame.go(subjectLink(subject));
        frame.tell(`${added.created ? "Registered" : "Nothing changed: this is"} version ${added.version}, schema ID ${added.id}`);
    };
    return form(`Register the schema in ${subject}?`, h("p", { class: "good" }, verdict), "Register", submit, frame);
}

function referenceOf(line: string): object {
    const [, name, subject, version] = /^([^=]+?)\s*=\s*(.+?)(?::([1-9]\d*))?$/u.exec(line.trim()) ?? [];
    if (name === undefined) {
        throw new Error(`Write the reference “${line}” as name=subject:version.`);
    }

    return { name, subject, version: Number(version ?? -1) };
}
