import { h, type Child, type Piece } from "./dom.js";

/** A column's heading, its CSS classes, its cell, and the API's name of its order if it has one. */
export type Column<T> = [heading: string, classes: string, cell: (row: T) => Child, order?: string];

export const table = <T>(
    rows: readonly T[],
    keyOf: (row: T) => string | number,
    columns: Column<T>[],
    head = ([heading, classes]: Column<T>): Piece => h("th", { class: classes }, heading),
): Piece =>
    h(
        "table",
        null,
        h("thead", null, h("tr", null, columns.map(head))),
        h(
            "tbody",
            null,
            rows.map(row => h("tr", { key: keyOf(row) }, ...columns.map(([, classes, cell]) => h("td", { class: classes }, cell(row))))),
        ),
    );

/** A card that scrolls sideways. It is focusable, so that it can be scrolled with the keyboard. */
export const scrolling = (label: string, content: Piece): Piece =>
    h("div", { class: "card table", tabindex: "0", role: "group", "aria-label": label }, content);
