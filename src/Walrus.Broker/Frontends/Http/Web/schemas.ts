import { path, type Failure, type FoundSchema, type Subject, type Subjects } from "./api.js";
import { h, type Child } from "./dom.js";
import { count, json } from "./format.js";
import { field, link, type Frame, type Page } from "./page.js";
import { levelForm, registerForm, subjectLink, textOf } from "./register.js";
import { scrolling, table } from "./table.js";

const rowsMax = 200;
const versionsMax = 20;

/** A link to a schema's text. */
export const schemaLink = (id: number, text: string): Child => link(`/registry?id=${id}`, null, text);

/** Lists the subjects of the schema registry with their versions. */
export class SubjectsPage implements Page {
    readonly title = "Schemas";
    #filter = "";

    constructor(private readonly frame: Frame) {}

    documents(): string[] {
        return [path(["subjects"])];
    }

    view([list]: [Subjects | Failure | undefined]): Child {
        if (list === undefined || "error" in list) {
            return h("p", { class: "wait" }, list?.error ?? "Loading subjects…");
        }

        const live = list.subjects.filter(subject => subject.versions.some(version => !version.deleted));
        const rows = live.filter(subject => subject.subject.toLowerCase().includes(this.#filter.toLowerCase()));
        const filter = (event: Event): void => {
            this.#filter = (event.target as HTMLInputElement).value;
            this.frame.refresh();
        };
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, live.length === 0 ? "No schemas" : count(live.length, "subject")),
                h("p", null, rows.length > rowsMax && `Showing the first ${rowsMax}`),
                live.length > 0 && field("Filter", h("input", { type: "search", oninput: filter })),
                this.frame.session.may_change && [
                    h("button", { onclick: () => this.frame.ask(levelForm(this.frame, null, list.defaults)) }, "Default compatibility…"),
                    h("button", { class: "primary", onclick: () => this.frame.ask(registerForm(this.frame, "", null)) }, "New schema"),
                ],
            ),
            live.length === 0
                ? h("p", { class: "wait" }, `Use ${location.origin} as the schema registry URL of your serializers.`)
                : scrolling("Subjects", this.#table(rows.slice(0, rowsMax), list.defaults.compatibility ?? "BACKWARD")),
        ];
    }

    #table(rows: Subject[], level: string): ReturnType<typeof table> {
        const versions = (subject: Subject): Child =>
            subject.versions
                .filter(version => !version.deleted)
                .slice(-versionsMax)
                .map(version => [schemaLink(version.id, `v${version.version}`), " "]);
        return table(rows, row => row.subject, [
            ["Subject", "", row => link(subjectLink(row.subject), null, row.subject)],
            ["Type", "", row => row.type ?? ""],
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

    view([found]: [FoundSchema | Failure | undefined]): Child {
        if (found === undefined || "error" in found || found.schema === null) {
            const problem = found && ("error" in found ? found.error : `There is no schema ${this.id}.`);
            return h("p", { class: "wait" }, problem ?? "Loading the schema…");
        }

        const { type, references } = found.schema;
        const text = textOf(found.schema);
        const tokens = type === "PROTOBUF" ? null : json(text);
        return h(
            "article",
            { class: "card detail" },
            h("header", null, h("h1", null, this.title), h("span", { class: "facts" }, type)),
            references.map(one => h("p", null, `${one.name}: `, schemaLink(one.id, `${one.subject} v${one.version}`))),
            h(
                "pre",
                { tabindex: "0", "aria-label": "Schema" },
                tokens?.map(token => (token.kind === "" ? token.text : h("span", { class: token.kind }, token.text))) ?? text,
            ),
        );
    }
}
