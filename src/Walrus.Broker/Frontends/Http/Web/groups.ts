import { admin, ask, path, type Failure, type Group, type GroupDetail, type GroupDetails, type Groups } from "./api.js";
import { chart, spark } from "./chart.js";
import { h, type Child, type Piece } from "./dom.js";
import { count, duration, number } from "./format.js";
import { deleteForm, resetForm } from "./offsets.js";
import { incomplete, link, messagesLink, topicLink, type Frame, type Page } from "./page.js";
import { queueFacts, retryForm, waitingFacts } from "./queues.js";
import { table } from "./table.js";
import { transactionLink } from "./transactions.js";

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

/** Lists consumer groups and their lag. */
export class GroupsPage implements Page {
    readonly title = "Groups";
    #find: string;
    #open: Group | null = null;
    #details: GroupDetails | Failure | undefined;
    #limit = 50;

    constructor(
        private readonly frame: Frame,
        query: URLSearchParams,
    ) {
        this.#find = query.get("find") ?? "";
    }

    documents(): string[] {
        return [
            path(["groups"], { find: this.#find, limit: this.#limit, points: 120 }),
            ...(this.#open === null ? [] : [path(["groups", this.#open.group], { topic: this.#open.topic })]),
        ];
    }

    view([groups, details]: [Groups | Failure | undefined, GroupDetails | Failure | undefined]): Child {
        this.#details = details;
        if (groups === undefined || "error" in groups) {
            return h("p", { class: "wait" }, groups?.error ?? "Loading consumer groups…");
        }

        const behind = groups.groups.filter(group => group.lag > 0).length;
        return [
            !groups.complete && incomplete("groups"),
            h(
                "div",
                { class: "verdict" },
                h(
                    "h1",
                    { class: groups.total > 0 && behind === 0 ? "good" : "", "aria-live": "polite" },
                    groups.total === 0
                        ? "No consumer groups"
                        : behind === 0
                          ? "No group is behind"
                          : `${count(behind, "group")} ${behind === 1 ? "is" : "are"} behind`,
                ),
                h(
                    "p",
                    null,
                    groups.total > 0 &&
                        `${count(groups.total, "group")}, ${count(
                            groups.groups.reduce((sum, group) => sum + group.lag, 0),
                            "record",
                        )} to go`,
                ),
                (groups.total > 8 || this.#find) &&
                    h("input", {
                        type: "search",
                        placeholder: "Find groups or topics",
                        "aria-label": "Find groups or topics",
                        value: this.#find,
                        oninput: (event: Event) => {
                            this.#find = (event.target as HTMLInputElement).value;
                            this.frame.refresh();
                        },
                    }),
            ),
            groups.total === 0 &&
                h("p", { class: "wait" }, this.#find ? "No groups or topics match." : "A group is created when its first consumer reads."),
            groups.groups.length > 0 && this.#chart(groups),
            groups.groups.length > 0 &&
                h(
                    "div",
                    { class: "card table" },
                    h(
                        "table",
                        null,
                        h(
                            "thead",
                            null,
                            h(
                                "tr",
                                null,
                                h("th", null, "Group"),
                                h("th", null, "Topic"),
                                h("th", { class: "wide" }, "Kind"),
                                h("th", { class: "wide" }, "Last hour"),
                                h("th", { class: "number" }, "Lag"),
                                h("th", { class: "number" }, "Behind"),
                                h("th", { class: "number wide" }, "In flight"),
                                h("th", { class: "number wide" }, "Members"),
                            ),
                        ),
                        h(
                            "tbody",
                            null,
                            groups.groups.map(group => this.#row(group, groups.groups.indexOf(group), groups.times)),
                        ),
                    ),
                ),
            groups.groups.length < groups.total &&
                h(
                    "button",
                    {
                        class: "more",
                        onclick: () => {
                            this.#limit += 100;
                            this.frame.refresh();
                        },
                    },
                    `Show more of ${number(groups.total)}`,
                ),
        ];
    }

    #chart(groups: Groups): Piece {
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
                        group.group,
                        h("small", null, group.topic),
                    ),
                ),
            ),
        );
    }

    #row(group: Group, index: number, times: number[]): Child {
        const key = keyOf(group);
        const isOpen = this.#open !== null && keyOf(this.#open) === key;
        return [
            h(
                "tr",
                { key },
                h(
                    "td",
                    null,
                    h(
                        "button",
                        {
                            class: "row",
                            "aria-expanded": String(isOpen),
                            onclick: () => {
                                this.#open = isOpen ? null : group;
                                this.frame.refresh();
                            },
                        },
                        index < linesMax && h("span", { class: `swatch line-${index}`, "aria-hidden": "true" }),
                        group.group,
                    ),
                ),
                h("td", null, link(topicLink(group.topic), null, group.topic)),
                h("td", { class: "wide" }, group.kafka ? "Kafka" : "native"),
                h("td", { class: `wide line-${index}` }, spark([...group.history, group.lag])),
                h("td", { class: "number strong" }, number(group.lag)),
                h("td", { class: "number" }, group.lag === 0 ? "—" : behindOf(group, times)),
                h("td", { class: "number wide" }, group.kafka ? "—" : number(group.in_flight)),
                h("td", { class: "number wide" }, group.members === null ? "—" : number(group.members)),
            ),
            isOpen && h("tr", { key: `${key} partitions`, class: "inner" }, h("td", { colspan: 8 }, this.#expanded(group))),
        ];
    }

    #expanded(group: Group): Child {
        const details = this.#details;
        const isSame = (one: GroupDetail): boolean => one.group === group.group && (one.kind === "kafka") === group.kafka;
        const detail = details && "groups" in details ? details.groups.find(isSame) : undefined;
        if (detail === undefined) {
            return h("p", { class: "wait" }, details && "error" in details ? details.error : "Loading the group…");
        }

        const optional = (value: number | null): string => (value === null ? "—" : number(value));
        const clientOf = (id: string | null): string => detail.members.find(member => member.member_id === id)?.client_id ?? "—";
        const partitionsOf = (id: string): number[] => detail.offsets.filter(at => at.member_id === id).map(at => at.partition);
        return [
            group.kafka && h("p", { class: "facts" }, detail.state, detail.assignor && `, ${detail.assignor} assignor`),
            detail.queue !== undefined && queueFacts(detail.queue),
            (detail.queue?.waiting ?? []).map(waitingFacts),
            detail.offsets.map(
                ({ partition, blocked_by: id }) =>
                    id !== undefined &&
                    h("p", { class: "fair" }, `Partition ${partition} is blocked by the open transaction of `, transactionLink(id), "."),
            ),
            detail.members.length > 0 &&
                table(detail.members, member => member.member_id, [
                    ["Client", "strong", member => member.client_id],
                    ["Member", "wide", member => member.instance_id ?? member.member_id],
                    ["Host", "", member => member.host],
                    ["Assigned partitions", "", member => partitionsOf(member.member_id).join(", ") || "none"],
                ]),
            table(detail.offsets, at => at.partition, [
                ["Partition", "number", at => at.partition],
                ["Offset", "number", at => link(messagesLink(group.topic, at.partition, at.offset), null, optional(at.offset))],
                ["End", "number", at => optional(at.end)],
                ["Lag", "number", at => optional(at.lag)],
                group.kafka
                    ? ["Client", "", at => clientOf(at.member_id)]
                    : ["In flight", "number", at => number(group.partitions[at.partition]?.in_flight ?? 0)],
            ]),
            this.frame.session.may_change && this.#actions(group, detail),
        ];
    }

    #actions(group: Group, detail: GroupDetail): Piece {
        const button = (text: string, classes: string, dialog: () => Piece): Piece =>
            h("button", { class: classes, onclick: () => this.frame.ask(dialog()) }, text);
        const deleteOffsets = (): Promise<unknown> => admin("delete-offsets", { group: group.group, topic: group.topic });
        const deleteGroup = (): Promise<unknown> =>
            group.kafka
                ? admin("delete-group", { group: group.group })
                : ask(path(["topics", group.topic, "groups", group.group]), { method: "DELETE" });
        const partitions = detail.offsets.map(at => at.partition);
        return h(
            "p",
            { class: "actions" },
            detail.queue?.has_dead_letter_topic === true && button("Retry dead letters…", "", () => retryForm(this.frame, group)),
            button("Reset offsets…", "", () => resetForm(this.frame, group, partitions)),
            group.kafka &&
                button("Delete offsets…", "danger quiet", () =>
                    deleteForm(this.frame, `Delete the offsets of ${group.group} in ${group.topic}?`, deleteOffsets),
                ),
            button("Delete group…", "danger quiet", () => deleteForm(this.frame, `Delete the group ${group.group}?`, deleteGroup)),
        );
    }
}
