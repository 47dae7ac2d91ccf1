// The choice of a schema for the key or value of a new record.
import { ask, type Bytes, type Subjects } from "./api.js";
import { h, type Child } from "./dom.js";
import { field, select } from "./page.js";

type Part = "key" | "value";

const subjectPrefix = "subject:";

/** Returns the subjects that have a version. */
export const findSubjects = async (): Promise<string[]> =>
    (await ask<Subjects>("subjects")).subjects.filter(one => one.versions.some(version => !version.deleted)).map(one => one.subject);

/** Offers the schemas. It preselects that of the `original` bytes, or for a new key or value the topic's subject. */
export function schemaField(part: Part, topic: string, subjects: string[], original: Bytes | null | undefined, changed: () => void): Child {
    const decoded = original?.decoded?.json == null ? undefined : original.decoded;
    const own = !original && subjects.includes(`${topic}-${part}`) ? `${subjectPrefix}${topic}-${part}` : "";
    const choices = {
        "": "none: send the text as typed",
        ...(decoded && { original: `the record's: ${decoded.type} ${decoded.schema_id}` }),
        ...Object.fromEntries(subjects.map(subject => [subjectPrefix + subject, `${subject}, latest version`])),
    };
    const schema = { name: `${part}_schema`, value: decoded ? "original" : own, onchange: changed };
    const type = { name: `${part}_type`, value: decoded?.message_type ?? "", placeholder: "the first", oninput: changed };
    return (
        Object.keys(choices).length > 1 &&
        h(
            "div",
            { class: "pair" },
            field(`Schema of the ${part}`, select(schema, choices)),
            field("Protobuf type", h("input", type)),
        )
    );
}

/** Returns the request field that encodes the part, or no field if it is sent as typed. */
export function encodingOf(part: Part, values: FormData, original: Bytes | null | undefined): object {
    const choice = String(values.get(`${part}_schema`) ?? "");
    const schema = choice === "original" ? { id: original?.decoded?.schema_id } : { subject: choice.slice(subjectPrefix.length) };
    return choice === "" ? {} : { [`${part}_schema`]: { ...schema, message_type: String(values.get(`${part}_type`)).trim() || null } };
}
