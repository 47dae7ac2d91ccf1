import { ask, path, type Entries, type Failure, type Group, type Groups } from "./api.js";
import { chart, spark } from "./chart.js";
import { h, type Child, type Piece } from "./dom.js";
import { count, duration, number } from "./format.js";
import { field, form, incomplete, link, messagesLink, topicLink, type Frame, type Page } from "./page.js";

const linesMax = 5;
const keyOf = (group: Group): string => `${group.topic} ${group.group} ${group.kafka}`;

/** Lists consumer groups and their lag. */
export class GroupsPage implements Page {
    readonly title = "Groups";
    #find: string;
    #open: string | null = null;
    #limit = 50;

    constructor(
        private readonly frame: Frame,
        query: URLSearchParams,
    ) {
        this.#find = query.get("find") ?? "";
    }

    documents(): string[] {
        return [path(["groups"], { find: this.#find, limit: this.#limit, points: 120 })];
    }

    view([groups]: [Groups | Failure | undefined]): Child {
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
                            "entry",
                            "entries",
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
        const now = Date.now();
        const key = keyOf(group);
        const isOpen = this.#open === key;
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
                                this.#open = isOpen ? null : key;
                                this.frame.refresh();
                            },
                        },
                        index < linesMax && h("span", { class: `swatch line-${index}`, "aria-hidden": "true" }),
                        group.group,
                    ),
                ),
                h("td", null, link(topicLink(group.topic), null, group.topic)),
                h("td", { class: `wide line-${index}` }, spark([...group.history, group.lag])),
                h("td", { class: "number strong" }, number(group.lag)),
                h(
                    "td",
                    { class: "number" },
                    group.lag === 0 ? "—" : group.behind === null ? `over ${duration(now - (times[0] ?? now))}` : duration(group.behind),
                ),
                h("td", { class: "number wide" }, group.kafka ? "—" : number(group.in_flight)),
                h("td", { class: "number wide" }, group.members === null ? "—" : number(group.members)),
            ),
            isOpen && h("tr", { key: `${key} partitions`, class: "inner" }, h("td", { colspan: 7 }, this.#partitions(group))),
        ];
    }

    #partitions(group: Group): Child {
        return [
            h(
                "table",
                null,
                h(
                    "thead",
                    null,
                    h(
                        "tr",
                        null,
                        ["Partition", "Position", "End", "Lag", "In flight"].map(name => h("th", { class: "number" }, name)),
                    ),
                ),
                h(
                    "tbody",
                    null,
                    group.partitions.map(at =>
                        h(
                            "tr",
                            { key: at.partition },
                            h("td", { class: "number" }, at.partition),
                            h(
                                "td",
                                { class: "number" },
                                link(
                                    messagesLink(group.topic, at.partition, at.position),
                                    { title: "Show the next message of the group" },
                                    number(at.position),
                                ),
                            ),
                            h("td", { class: "number" }, number(at.end)),
                            h("td", { class: "number" }, number(at.lag)),
                            h("td", { class: "number" }, group.kafka ? "—" : number(at.in_flight)),
                        ),
                    ),
                ),
            ),
            this.frame.session.may_change &&
                h(
                    "p",
                    { class: "actions" },
                    group.kafka
                        ? h("small", null, "To reset the offsets of a Kafka group, use kafka-consumer-groups --reset-offsets.")
                        : h("button", { onclick: () => this.frame.ask(this.#move(group)) }, "Reset offsets…"),
                ),
        ];
    }

    #move(group: Group): Piece {
        const places = [
            ["end", "the end: skip what is left"],
            ["start", "the start: read everything again"],
            ["time", "a time"],
            ["offset", "an offset"],
        ];
        const now = group.partitions
            .map(at => `${at.partition}: ${number(at.position)}`)
            .slice(0, 8)
            .join(", ");
        return form(
            `Reset the offsets of ${group.group}`,
            [
                h(
                    "p",
                    null,
                    `The group is at ${group.partitions.length === 1 ? `offset ${number(group.partitions[0]!.position)}` : now} ` +
                        `of ${group.topic}. In-flight messages may be redelivered.`,
                ),
                field(
                    "Partitions",
                    h(
                        "select",
                        { name: "partition" },
                        h("option", { value: "" }, "all"),
                        group.partitions.map(at => h("option", { value: at.partition }, at.partition)),
                    ),
                ),
                field(
                    "To",
                    h(
                        "select",
                        { name: "place" },
                        places.map(([value, text]) => h("option", { value }, text)),
                    ),
                ),
                field(
                    "Time",
                    h("input", { name: "time", type: "datetime-local", step: "1", value: local(Date.now() - 3_600_000) }),
                    "used with “a time”",
                ),
                field(
                    "Offset",
                    h("input", {
                        name: "offset",
                        inputmode: "numeric",
                        pattern: "[0-9]*",
                        value: String(Math.min(...group.partitions.map(at => at.position))),
                    }),
                    "used with “an offset”",
                ),
            ],
            "Reset",
            values => this.#moveTo(group, values),
            this.frame,
        );
    }

    async #moveTo(group: Group, values: FormData): Promise<void> {
        const place = String(values.get("place"));
        const chosen = values.get("partition") === "" ? null : Number(values.get("partition"));
        const to = path(["topics", group.topic, "groups", group.group]);
        if (place === "end" || place === "start") {
            await ask(to, { method: "POST", body: { place, partition: chosen } });
        } else {
            for (const { partition } of group.partitions.filter(at => chosen === null || at.partition === chosen)) {
                await ask(to, {
                    method: "POST",
                    body: {
                        place:
                            place === "offset"
                                ? String(values.get("offset"))
                                : await this.#placeAt(group.topic, partition, String(values.get("time"))),
                        partition,
                    },
                });
            }
        }

        this.frame.tell(`The offsets of ${group.group} were reset`);
    }

    /** Finds the offset of the first record at or after a time. */
    async #placeAt(topic: string, partition: number, time: string): Promise<string> {
        const found = await ask<Entries>(
            path(["topics", topic, "entries"], { partition, time: new Date(time).getTime(), limit: 1, value_bytes: 0 }),
        );
        return String(found.entries[0]?.offset ?? found.next);
    }
}

/** Formats a time for a datetime-local input. */
const local = (at: number): string => new Date(at - new Date(at).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
