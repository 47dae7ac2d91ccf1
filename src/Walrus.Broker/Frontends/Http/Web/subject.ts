import { admin, ask, path, type Failure, type FoundSchema, type Loading, type Subject, type Subjects } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { field, form, select, type Frame, type Page } from "./page.js";
import { levelForm, registerForm } from "./register.js";
import { has, mayChange } from "./rights.js";
import { schemaLink, schemaView } from "./schemas.js";
import { scrolling, table } from "./table.js";

type Version = Subject["versions"][number];

interface Diff {
    from: number;
    to: number;
    lines: string[];
}

/** Shows the versions of a subject, and compares two of them. */
export class SubjectPage implements Page {
    readonly title: string;
    #from: number | null = null;
    #to: number | null = null;
    #latestId: number | undefined;

    constructor(
        private readonly frame: Frame,
        private readonly name: string,
    ) {
        this.title = name;
    }

    documents(): string[] {
        return [
            path(["subjects"], { subject: this.name }),
            path(["schema-diff"], { subject: this.name, from: this.#from, to: this.#to }),
            ...(this.#latestId === undefined ? [] : [path(["schemas", this.#latestId])]),
        ];
    }

    view([list, diff, schema]: [Loading<Subjects>, Loading<Diff>, Loading<FoundSchema>]): Child {
        if (list === undefined || "error" in list) {
            return h("p", { class: "wait" }, list?.error ?? "Loading the subject…");
        }

        const subject = list.subjects.find(one => one.subject === this.name);
        if (subject === undefined) {
            const isHidden = !has(this.frame.session, "topic describe");
            return h("p", { class: "wait" }, `${isHidden ? "No grant lets you see the" : "There is no"} subject ${this.name}.`);
        }

        const level = subject.settings.compatibility ?? `${list.defaults.compatibility ?? "BACKWARD"} (default)`;
        const latest = subject.versions.filter(version => !version.deleted).at(-1);
        if (latest?.id !== this.#latestId) {
            this.#latestId = latest?.id;
            queueMicrotask(this.frame.refresh);
        }

        const mayDelete = mayChange(this.frame.session, "topic delete");
        const actions = [
            mayChange(this.frame.session, "topic write") &&
                h("button", { class: "primary", onclick: () => void this.#register(latest) }, "New version"),
            mayChange(this.frame.session, "topic alter-configs") &&
                h("button", { onclick: () => this.frame.ask(levelForm(this.frame, this.name, subject.settings)) }, "Compatibility…"),
            mayDelete && this.#deleteButton("Delete subject…", null, latest === undefined),
        ];
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, this.name),
                h("p", null, [subject.type, level].filter(Boolean).join(", ")),
                actions.some(Boolean) && h("div", { class: "actions" }, actions),
            ),
            latest && schemaView(h("h2", null, `Version ${latest.version}`), schema),
            scrolling(
                "Versions",
                table([...subject.versions].reverse(), row => row.version, [
                    ["Version", "", row => schemaLink(row.id, `v${row.version}`)],
                    ["Schema ID", "", row => row.id],
                    ["State", "", row => (row.deleted ? "soft-deleted" : "active")],
                    ["Action", "", row => mayDelete && this.#deleteButton(`Delete v${row.version}…`, row.version, row.deleted)],
                ]),
            ),
            subject.versions.length > 1 && this.#comparison(subject, diff),
        ];
    }

    #comparison(subject: Subject, diff: Diff | Failure | undefined): Piece {
        const known = diff !== undefined && "lines" in diff ? diff : undefined;
        const chosen = (this.#from !== null && this.#to !== null) || subject.versions.filter(one => !one.deleted).length > 1;
        const choice = (label: string, value: number | null | undefined, set: (version: number) => void): Piece => {
            const onchange = (event: Event): void => {
                set(Number((event.target as HTMLSelectElement).value));
                this.frame.refresh();
            };
            return field(label, select({ value: String(value ?? ""), onchange }, {}, subject.versions.map(one => String(one.version))));
        };
        const lineOf = (line: string): Child => h({ "+": "ins", "-": "del" }[line.charAt(0)] ?? "span", null, `${line}\n`);
        return h(
            "section",
            { class: "diff" },
            h(
                "div",
                { class: "controls" },
                choice("Compare version", this.#from ?? known?.from, version => (this.#from = version)),
                choice("With version", this.#to ?? known?.to, version => (this.#to = version)),
            ),
            known
                ? h("pre", { class: "card", tabindex: "0", "aria-label": "Differences" }, known.lines.map(lineOf))
                : h("p", { class: "wait" }, diff && "error" in diff ? (chosen ? diff.error : "Choose two versions.") : "Comparing…"),
        );
    }

    async #register(latest: Version | undefined): Promise<void> {
        try {
            const found = latest && (await ask<FoundSchema>(path(["schemas", latest.id])));
            this.frame.ask(registerForm(this.frame, this.name, found?.schema ?? null));
        } catch (problem) {
            this.frame.tell((problem as Error).message, true);
        }
    }

    #deleteButton(label: string, version: number | null, permanent: boolean): Piece {
        const title = `Delete ${version === null ? "all versions" : `version ${version}`} of ${this.name}?`;
        const effect = permanent ? "Records with these schemas can no longer be decoded." : "Existing records can still be decoded.";
        const submit = async (): Promise<void> => {
            await admin("delete-subject", { subject: this.name, version, permanent });
            this.frame.tell("Deleted");
        };
        const dialog = form(title, h("p", null, effect), permanent ? "Delete permanently" : "Soft-delete", submit, this.frame, true);
        return h("button", { class: "danger quiet", onclick: () => this.frame.ask(dialog) }, label);
    }
}
