import { h, type Child, type Piece } from "./dom.js";
import { number } from "./format.js";
import { select, type Frame } from "./page.js";
import { scrolling, table, type Column } from "./table.js";

const pageSize = 50;

/** The controls of a table that the server filters, sorts and pages. Their state is in the URL, with `prefix` before each name. */
export class ListView {
    constructor(
        private readonly frame: Frame,
        private readonly defaultOrder: string,
        private readonly prefix = "",
    ) {}

    /** The parameters for the API. */
    get query(): Record<string, string | number> {
        const names = ["find", "only", "order", "reverse", "offset"];
        return { ...Object.fromEntries(names.map(name => [name, this.get(name)])), limit: pageSize };
    }

    get isFiltered(): boolean {
        return this.get("find") !== "" || this.get("only") !== "";
    }

    get(name: string): string {
        return new URLSearchParams(location.search).get(this.prefix + name) ?? "";
    }

    /** Changes parameters, and returns to the first page unless they have an offset. */
    set(values: Record<string, string>): void {
        const url = new URL(location.href);
        for (const [name, value] of Object.entries({ offset: "", ...values })) {
            if (value === "") {
                url.searchParams.delete(this.prefix + name);
            } else {
                url.searchParams.set(this.prefix + name, value);
            }
        }

        history.replaceState(null, "", url);
        this.frame.refresh();
    }

    /** A search box, a choice of the filters in `only`, and further controls. */
    toolbar(label: string, only: Record<string, string> | null, ...more: Child[]): Piece {
        const change = (name: string) => (event: Event) => this.set({ [name]: (event.target as HTMLInputElement).value });
        return h(
            "div",
            { class: "actions" },
            h("input", { type: "search", placeholder: label, "aria-label": label, value: this.get("find"), oninput: change("find") }),
            only && select({ "aria-label": "Show", value: this.get("only"), onchange: change("only") }, only),
            more,
        );
    }

    table<T>(label: string, rows: T[], total: number, keyOf: (row: T) => string | number, columns: Column<T>[]): Child {
        const content = table(rows, keyOf, columns, column => this.#heading(column));
        return [total > 0 && scrolling(label, content), this.#pager(rows.length, total)];
    }

    /** The server sorts numbers in descending order, unless it is reversed. */
    #heading<T>([heading, classes, , order]: Column<T>): Piece {
        const isCurrent = order === (this.get("order") || this.defaultOrder);
        const isReversed = this.get("reverse") === "true";
        const direction = classes.includes("number") === isReversed ? "ascending" : "descending";
        const reverse = isCurrent && !isReversed ? "true" : "";
        return h(
            "th",
            { class: classes, "aria-sort": isCurrent ? direction : null },
            order === undefined ? heading : h("button", { class: "sort", onclick: () => this.set({ order, reverse }) }, heading),
        );
    }

    #pager(shown: number, total: number): Child {
        const offset = Math.max(0, Number(this.get("offset")));
        // A disabled button would lose the keyboard's focus.
        const step = (text: string, to: number, isPossible: boolean): Piece =>
            h("button", { "aria-disabled": String(!isPossible), onclick: () => isPossible && this.set({ offset: `${to || ""}` }) }, text);
        return (
            shown < total &&
            h(
                "p",
                { class: "pager", key: `${this.prefix}pager` },
                `${shown === 0 ? "None" : `${number(offset + 1)}–${number(offset + shown)}`} of ${number(total)}`,
                step("Previous", Math.max(0, Math.min(offset, total) - pageSize), offset > 0),
                step("Next", offset + pageSize, offset + shown < total),
            )
        );
    }
}
