import { isLoaded, path, type FoundSchema, type Loading, type Subject, type Subjects, type Table } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { count, json } from "./format.js";
import { ListView } from "./list.js";
import { link, note, pending, type Frame, type Page } from "./page.js";
import { levelForm, registerForm, subjectLink, textOf } from "./register.js";
import { mayChange, noneOf, whyNone } from "./rights.js";

const versionsMax = 20;

/** A link to a schema's text. */
export const schemaLink = (id: number, text: string): Child => link(`/registry?id=${id}`, null, text);

/** Lists the subjects of the schema registry with their versions. */
export class SubjectsPage implements Page {
    readonly title = "Schemas";
    readonly #list: ListView;

    constructor(private readonly frame: Frame) {
        this.#list = new ListView(frame, "name");
    }

    documents(): string[] {
        // The second request is only for the registry's defaults.
        return [path(["tables", "subjects"], this.#list.query), path(["subjects"], { subject: "-" })];
    }

    view([list, registry]: [Loading<Table<Subject>>, Loading<Subjects>]): Child {
        if (!isLoaded(list)) {
            return pending(list);
        }

        if (!isLoaded(registry)) {
            return pending(registry);
        }

        const isEmpty = list.total === 0 && !this.#list.isFiltered;
        const none = noneOf(this.frame.session, "schemas");
        const hint = `Use ${location.origin} as the schema registry URL of your serializers.`;
        const actions = [
            mayChange(this.frame.session, "cluster alter") &&
                h("button", { onclick: () => this.frame.ask(levelForm(this.frame, null, registry.defaults)) }, "Default compatibility…"),
            mayChange(this.frame.session, "topic write") &&
                h("button", { class: "primary", onclick: () => this.frame.ask(registerForm(this.frame, "", null)) }, "New schema"),
        ];
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, isEmpty ? none : count(list.total, this.#list.isFiltered ? "matching subject" : "subject")),
                this.#list.toolbar("Find by name", null, actions),
            ),
            isEmpty && note(whyNone(this.frame.session, "schema", hint)),
            this.#table(list, registry.defaults.compatibility ?? "BACKWARD"),
        ];
    }

    #table({ rows, total }: Table<Subject>, level: string): Child {
        const versions = (subject: Subject): Child =>
            subject.versions
                .filter(version => !version.deleted)
                .slice(-versionsMax)
                .map(version => [schemaLink(version.id, `v${version.version}`), " "]);
        return this.#list.table("Subjects", rows, total, row => row.subject, [
            ["Subject", "name", row => link(subjectLink(row.subject), null, row.subject), "name"],
            ["Type", "", row => row.type ?? "", "type"],
            ["Compatibility", "wide", row => row.settings.compatibility ?? level],
            ["Latest versions", "", versions],
        ]);
    }
}

/** Shows one schema. */
export class SchemaPage implements Page {
    readonly title: string;

    constructor(private readonly id: string) {
        this.title = `Schema ${id}`;
    }

    documents(): string[] {
        return [path(["schemas", this.id])];
    }

    view([found]: [Loading<FoundSchema>]): Child {
        return schemaView(h("h1", null, this.title), found);
    }
}

export function schemaView(heading: Piece, found: Loading<FoundSchema>): Child {
    if (!isLoaded(found)) {
        return pending(found);
    }

    if (found.schema === null) {
        return note("There is no such schema.");
    }

    const { type, references } = found.schema;
    const text = textOf(found.schema);
    const tokens = type === "PROTOBUF" ? null : json(text);
    return h(
        "article",
        { class: "card detail schema" },
        h("header", null, heading, h("span", { class: "facts" }, type)),
        references.map(one => h("p", null, `${one.name}: `, schemaLink(one.id, `${one.subject} v${one.version}`))),
        h(
            "pre",
            { tabindex: "0", "aria-label": "Schema" },
            tokens?.map(token => (token.kind === "" ? token.text : h("span", { class: token.kind }, token.text))) ?? text,
        ),
    );
}
