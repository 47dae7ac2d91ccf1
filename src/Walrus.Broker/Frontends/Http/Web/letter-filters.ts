import { h, type Piece } from "./dom.js";
import { localTime } from "./format.js";
import type { LetterFilter } from "./letter-api.js";
import { field } from "./page.js";

export type Criteria = Omit<LetterFilter, "letters">;

/** Reads the filter from a URL. */
export function criteriaOf(query: URLSearchParams): Criteria {
    const criteria: Criteria = {};
    for (const name of ["reason", "pattern", "key", "header"] as const) {
        if (query.get(name)) {
            criteria[name] = query.get(name)!;
        }
    }

    for (const name of ["from_time", "to_time"] as const) {
        if (query.get(name)) {
            criteria[name] = Number(query.get(name));
        }
    }

    return criteria;
}

/** The filter's form. `apply` receives the new URL parameters. */
export function criteriaForm(criteria: Criteria, apply: (query: Record<string, string>) => void): Piece {
    const text = (name: "reason" | "key" | "header"): Piece =>
        h("input", { name, type: "search", spellcheck: "false", value: criteria[name] ?? "" });
    const moment = (name: "from_time" | "to_time"): Piece => {
        const at = criteria[name];
        const isValid = at !== undefined && !Number.isNaN(new Date(at).getTime());
        return h("input", { name, type: "datetime-local", step: 1, value: isValid ? localTime(at) : "" });
    };
    const submit = (event: SubmitEvent): void => {
        event.preventDefault();
        const values = new FormData(event.target as HTMLFormElement);
        const typed = (name: string): string => String(values.get(name));
        const unixTime = (name: string): string => (typed(name) === "" ? "" : String(new Date(typed(name)).getTime()));
        const times = { from_time: unixTime("from_time"), to_time: unixTime("to_time") };
        apply({ reason: typed("reason").trim(), key: typed("key"), header: typed("header"), ...times });
    };
    return h(
        "form",
        { class: "controls", key: "filter", onsubmit: submit },
        field("Reason contains", text("reason")),
        field("Key", text("key")),
        field("Header (name=value)", text("header")),
        field("From", moment("from_time")),
        field("Before", moment("to_time")),
        h("button", { type: "submit" }, "Filter"),
    );
}
