import { path } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { count, number, time } from "./format.js";
import type { Letter, LetterChoice, LetterFilter, QueueName, Reason } from "./letter-api.js";
import { editForm } from "./letter-edit.js";
import { criteriaForm, criteriaOf } from "./letter-filters.js";
import { discardForm, retryForm } from "./letter-forms.js";
import { LetterSearch } from "./letter-search.js";
import { groupLink, lettersLink, link, note, recordLink, section, topicLink, type Frame, type Page } from "./page.js";
import { mayChange } from "./rights.js";
import { scrolling, table, type Column } from "./table.js";

const pageSize = 50;
const reasonsShown = 10;
const previewChars = 80;
const keyOf = (letter: Letter): string => `${letter.id.partition}:${letter.id.offset}`;

/** A queue's open dead letters. They are read on request: a live update would scan them every second, and move the selection. */
export class LettersPage implements Page {
    readonly title = "Dead letters";
    readonly #queue: QueueName;
    readonly #selected = new Set<Letter>();
    #search: LetterSearch;
    #first = 0;
    #showsAllReasons = false;

    constructor(
        private readonly frame: Frame,
        query: URLSearchParams,
    ) {
        this.#queue = { topic: query.get("topic") ?? "", group: query.get("group") ?? "" };
        this.#search = new LetterSearch(this.#queue, criteriaOf(query), frame.refresh);
    }

    documents(): string[] {
        return [];
    }

    leave(): void {
        this.#search.stop();
    }

    view(): Child {
        const { topic, group } = this.#queue;
        const { filter, total, isCounted, problem } = this.#search;
        const isFiltered = Object.keys(filter).length > 0;
        const amount = count(total, isFiltered ? "matching dead letter" : "open dead letter");
        const progress = total > 0 ? `At least ${amount}` : "Dead letters";
        const reload = h("button", { onclick: this.#reload }, "Reload");
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", { "aria-live": "polite" }, isCounted ? amount : progress),
                h("p", null, "Group ", link(groupLink(group), null, group), " of ", link(topicLink(topic), null, topic)),
                h("div", { class: "actions" }, reload, total > 0 && this.#actions(" all", filter, total)),
            ),
            criteriaForm(filter, query => this.frame.go(this.#linkWith(query))),
            isFiltered && note(filter.pattern && `Only “${filter.pattern}”. `, link(lettersLink(this.#queue), null, "Show all")),
            problem !== null && h("p", { class: "problem", role: "alert" }, problem),
            problem === null && !isCounted && note("Counting…"),
            total > 0 && [section("Reasons", this.#reasons()), section("Letters", this.#letters())],
        ];
    }

    readonly #reload = (): void => {
        this.#search.stop();
        this.#search = new LetterSearch(this.#queue, this.#search.filter, this.frame.refresh);
        this.#first = 0;
        this.#selected.clear();
        this.frame.refresh();
    };

    #linkWith(query: Record<string, string>): string {
        return `/${path(["letters"], { ...this.#queue, ...this.#search.filter, ...query })}`;
    }

    /** A confirmation gives the number of letters, so only named letters can be changed before the count has finished. */
    #actions(suffix: string, filter: LetterFilter, amount: number): Child {
        const choice: LetterChoice = { filter, count: amount, until: this.#search.ends };
        const button = (text: string, classes: string, dialog: typeof retryForm): Piece =>
            h("button", { class: classes, onclick: () => this.frame.ask(dialog(this.frame, this.#queue, choice, this.#reload)) }, text);
        const isKnown = this.#search.isCounted || filter.letters !== undefined;
        if (!mayChange(this.frame.session, "topic write", "group read") || !isKnown) {
            return null;
        }

        return [button(`Retry${suffix}…`, "", retryForm), button(`Discard${suffix}…`, "danger quiet", discardForm)];
    }

    #reasons(): Child {
        const { reasons, filter } = this.#search;
        const name = ({ pattern }: Reason): Child =>
            pattern ? link(this.#linkWith({ pattern }), null, pattern) : pattern === null ? "Other reasons" : "No reason given";
        const actions = ({ pattern, count: amount }: Reason): Child =>
            pattern !== null && h("div", { class: "actions" }, this.#actions("", { ...filter, pattern }, amount));
        const shown = this.#showsAllReasons ? reasons : reasons.slice(0, reasonsShown);
        const showAll = (): void => {
            this.#showsAllReasons = true;
            this.frame.refresh();
        };
        const rows = table(shown, reason => JSON.stringify(reason.pattern), [
            ["Reason", "name", name],
            ["Letters", "number strong", reason => number(reason.count)],
            ["First", "nowrap wide", reason => time(reason.first_time)],
            ["Last", "nowrap wide", reason => time(reason.last_time)],
            ["Actions", "number", actions],
        ]);
        return [
            scrolling("Reasons", rows),
            shown.length < reasons.length && h("button", { class: "more", onclick: showAll }, `Show all ${reasons.length}`),
        ];
    }

    #letters(): Child {
        const { letters, topic } = this.#search;
        const shown = letters.slice(this.#first, this.#first + pageSize);
        const selection: Column<Letter> = ["", "select", letter => this.#checkbox(`Select letter ${keyOf(letter)}`, [letter])];
        const columns: Column<Letter>[] = [
            ["Time", "nowrap", letter => link(recordLink(topic, letter.id.partition, letter.id.offset), null, time(letter.time))],
            ["Key", "name", letter => previewOf(letter.key)],
            ["Value", "name wide", letter => (letter.has_copy ? previewOf(letter.value) : "not copied")],
            ["Reason", "name", letter => (letter.error_type ? `${letter.reason} (${letter.error_type})` : letter.reason)],
            ["Deliveries", "number wide", letter => letter.delivery_count],
        ];
        if (mayChange(this.frame.session, "topic write", "group read")) {
            columns.unshift(selection);
            columns.push(["Actions", "number", letter => this.#letterActions(letter)]);
        }

        const heading = (column: Column<Letter>): Piece =>
            h("th", { class: column[1] }, column === selection ? this.#checkbox("Select this page", shown) : column[0]);
        const ids = [...this.#selected].map(letter => letter.id);
        return [
            scrolling("Letters", table(shown, keyOf, columns, heading)),
            h(
                "div",
                { class: "actions floating", key: "selected" },
                ids.length > 0 && this.#actions(` ${number(ids.length)} selected`, { letters: ids }, ids.length),
            ),
            this.#pager(shown.length),
        ];
    }

    #letterActions(letter: Letter): Piece {
        const edit = (): void => {
            editForm(this.frame, this.#queue, this.#search.topic, letter, this.#reload).then(
                dialog => this.frame.ask(dialog),
                (problem: Error) => this.frame.tell(problem.message, true),
            );
        };
        return h("div", { class: "actions" }, h("button", { onclick: edit }, "Edit…"), this.#actions("", { letters: [letter.id] }, 1));
    }

    #checkbox(label: string, letters: Letter[]): Piece {
        const isChecked = letters.every(letter => this.#selected.has(letter));
        const toggle = (): void => {
            for (const letter of letters) {
                if (isChecked) {
                    this.#selected.delete(letter);
                } else {
                    this.#selected.add(letter);
                }
            }

            this.frame.refresh();
        };
        return h("input", { type: "checkbox", "aria-label": label, checked: isChecked, onchange: toggle });
    }

    #pager(shown: number): Child {
        const { total, isReading } = this.#search;
        const first = this.#first;
        const step = (text: string, to: number, isPossible: boolean): Piece =>
            h("button", { "aria-disabled": String(!isPossible), onclick: () => isPossible && void this.#turnTo(to) }, text);
        return (
            shown < total &&
            h(
                "p",
                { class: "pager", key: "pager" },
                `${shown === 0 ? "None" : `${number(first + 1)}–${number(first + shown)}`} of ${number(total)}`,
                step("Previous", first - pageSize, first > 0),
                step("Next", first + pageSize, first + pageSize < total && shown > 0 && !isReading),
            )
        );
    }

    async #turnTo(first: number): Promise<void> {
        const search = this.#search;
        await search.readUpTo(first + pageSize);
        if (search === this.#search) {
            this.#first = first;
            this.#selected.clear();
            this.frame.refresh();
        }
    }
}

/** Shows the start of base64-encoded bytes. They may end within a character, which a streaming decoder accepts. */
function previewOf(base64: string | null): string {
    if (base64 === null) {
        return "—";
    }

    try {
        const data = Uint8Array.from(atob(base64), char => char.charCodeAt(0));
        const text = new TextDecoder("utf-8", { fatal: true }).decode(data, { stream: true });
        if (text.includes("\0")) {
            return "binary data";
        }

        return text.length > previewChars ? `${text.slice(0, previewChars)}…` : text;
    } catch {
        return "binary data";
    }
}
