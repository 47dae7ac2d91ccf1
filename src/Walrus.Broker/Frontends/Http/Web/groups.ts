import { isLoaded, path, type Group, type Groups, type Loading } from "./api.js";
import { chart, spark } from "./chart.js";
import { h, type Child, type Piece } from "./dom.js";
import { age, count, duration, number } from "./format.js";
import { ListView } from "./list.js";
import { groupLink, incomplete, lettersLink, link, note, pending, topicLink, type Frame, type Page } from "./page.js";
import { noneOf, whyNone } from "./rights.js";

const filters = {
    "": "All groups",
    behind: "Behind",
    late: "Over five minutes behind",
    expiring: "Near retention",
    letters: "With dead letters",
    kafka: "Kafka",
    native: "Native and queues",
};
const linesMax = 5;
const keyOf = (group: Group): string => `${group.topic} ${group.group} ${group.kafka}`;

/** Without an estimate, the backlog is older than the group's first sample. */
function behindOf(group: Group, times: number[]): string {
    if (group.behind !== null) {
        return duration(group.behind);
    }

    const sampled = times.filter((_, index) => group.history[index] !== null);
    const age = (sampled.at(-1) ?? 0) - (sampled[0] ?? 0);
    return age > 0 ? `over ${duration(age)}` : "unknown";
}

function lettersOf(group: Group): Child {
    if (!group.open_letters) {
        return group.open_letters ?? "—";
    }

    const oldest = group.oldest_letter_time;
    return [link(lettersLink(group), null, number(group.open_letters)), oldest !== null && h("small", null, ` oldest ${age(oldest)}`)];
}

/** Lists consumer groups and their lag. */
export class GroupsPage implements Page {
    readonly title = "Groups";
    readonly #list: ListView;

    constructor(private readonly frame: Frame) {
        this.#list = new ListView(frame, "lag");
    }

    documents(): string[] {
        return [path(["groups"], { ...this.#list.query, topic: this.#list.get("topic"), points: 120 }), "groups?only=expiring&limit=1"];
    }

    view([groups, expiring]: [Loading<Groups>, Loading<Groups>]): Child {
        if (!isLoaded(groups)) {
            return pending(groups);
        }

        const { total, groups_behind: behind } = groups;
        const topic = this.#list.get("topic");
        const noun = this.#list.isFiltered || topic !== "" ? "matching group" : groups.complete ? "group" : "reachable group";
        const headline = behind > 0 ? `${count(behind, `${noun} is`, `${noun}s are`)} behind` : `No ${noun} is behind`;
        const none = noneOf(this.frame.session, `${noun}s`);
        const reason = whyNone(this.frame.session, "group", "A group is created when its first consumer reads.");
        const name = (group: Group): Child => [
            link(groupLink(group.group), null, group.group),
            group.nears_retention && [" ", h("span", { class: "tag bad" }, "near retention")],
            h("small", { class: "narrow" }, group.topic),
        ];
        return [
            !groups.complete && incomplete("groups"),
            h(
                "div",
                { class: "verdict" },
                h("h1", { class: total > 0 && behind === 0 ? "good" : "", "aria-live": "polite" }, total > 0 ? headline : none),
                h("p", null, total > 0 && `${count(groups.group_count, "group")}, ${count(groups.lag, "record")} to go`),
                groups.open_letters > 0 && h("p", { class: "fair" }, count(groups.open_letters, "open dead letter")),
                topic !== "" && h("p", null, `Only in ${topic}. `, link("/groups", null, "Show all")),
                this.#list.toolbar("Find groups or topics", filters),
            ),
            isLoaded(expiring) && expiring.total > 0 && retentionWarning(expiring),
            total === 0 && note(this.#list.isFiltered ? "No groups or topics match." : reason),
            groups.groups.length > 0 && lagChart(groups),
            this.#list.table("Groups", groups.groups, total, keyOf, [
                ["Group", "name", name, "name"],
                ["Topic", "name wide", group => link(topicLink(group.topic), null, group.topic), "topic"],
                ["Kind", "wide", group => (group.kafka ? "Kafka" : "native")],
                ["Last hour", "wide", group => spark([...group.history, group.lag])],
                ["Lag", "number strong", group => number(group.lag), "lag"],
                ["Behind", "number", group => (group.lag === 0 ? "—" : behindOf(group, groups.times)), "behind"],
                ["Dead letters", "number", lettersOf, "letters"],
                ["In flight", "number wide", group => (group.kafka ? "—" : number(group.in_flight))],
                ["Members", "number wide", group => (group.members === null ? "—" : number(group.members)), "members"],
            ]),
        ];
    }
}

const retentionWarning = (expiring: Groups): Piece =>
    h(
        "p",
        { class: "fair" },
        `Retention will soon delete unfinished records of ${count(expiring.group_count, "group")}. `,
        link("/groups?only=expiring", null, "Show which"),
    );

/** Draws the lag of the first rows. */
export function lagChart(groups: Groups): Piece {
    const shown = groups.groups.slice(0, linesMax);
    const newest = groups.times.at(-1) ?? Date.now();
    const now = Math.min(Math.max(newest, Date.now()), newest + 10_000); // The clocks of browser and node may differ.
    return h(
        "figure",
        { class: "card" },
        chart(
            "Lag over the last hour",
            [...groups.times, now],
            shown.map(group => ({ name: keyOf(group), values: [...group.history, group.lag] })),
        ),
        h(
            "figcaption",
            null,
            shown.map((group, index) =>
                h(
                    "span",
                    { key: keyOf(group) },
                    h("span", { class: `swatch line-${index}`, "aria-hidden": "true" }),
                    h("span", null, group.group, " ", h("small", null, group.topic)),
                ),
            ),
        ),
    );
}
