import { admin, ask, isLoaded, path } from "./api.js";
import type { Cluster, Grant, Groups, Id, Loading, Node, Subjects, Table, Topic } from "./api.js";
import { compactionView } from "./compaction.js";
import { deletionWarnings } from "./deletion.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count, number, rate } from "./format.js";
import { deleteRecordsForm } from "./offsets.js";
import { factList, field, form, groupLink, incomplete, lettersLink, link, messagesLink, note, pending, ribbon, section } from "./page.js";
import type { Frame, Page } from "./page.js";
import { subjectLink } from "./register.js";
import { has, mayChange, seesAll } from "./rights.js";
import { scheduleView } from "./schedule.js";
import { settingsForm, settingsView } from "./settings.js";
import { scrolling, table } from "./table.js";
import { topicTags } from "./topics.js";
import { grantColumns } from "./users.js";

type Documents = [Loading<Topic>, Loading<Groups>, Loading<Groups>, Loading<Cluster>, Loading<Table<Grant>>, ...Loading<Subjects>[]];

const rowsShown = 10;

/** The details and settings of one topic. */
export class TopicPage implements Page {
    readonly title: string;

    constructor(
        private readonly frame: Frame,
        private readonly name: string,
    ) {
        this.title = name;
    }

    documents(): string[] {
        const query = { topic: this.name, limit: rowsShown };
        return [
            path(["topics", this.name]),
            path(["groups"], query),
            path(["groups"], { letters_in: this.name, limit: 1 }),
            "cluster",
            path(["tables", "grants"], query),
            ...["key", "value"].map(part => path(["subjects"], { subject: `${this.name}-${part}` })),
        ];
    }

    view([topic, groups, writers, cluster, grants, ...subjects]: Documents): Child {
        if (!isLoaded(topic)) {
            return pending(topic);
        }

        const nodes = cluster && "cluster" in cluster ? cluster.cluster.nodes : [];
        const warnings = deletionWarnings(topic, isLoaded(groups) ? groups : undefined, isLoaded(writers) ? writers : undefined);
        const deleteRecords = (): Piece => deleteRecordsForm(this.frame, topic, isLoaded(writers) ? writers.open_letters : 0);
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, topic.name),
                topicTags(topic),
                h("p", null, [count(topic.entries, "record"), bytes(topic.bytes), rate(topic.rate)].filter(Boolean).join(", ")),
                h(
                    "div",
                    { class: "actions" },
                    has(this.frame.session, "topic read") && link(messagesLink(topic.name), { class: "button primary" }, "Records"),
                    mayChange(this.frame.session, "topic alter-configs") &&
                        h("button", { onclick: () => this.frame.ask(settingsForm(this.frame, topic)) }, "Settings…"),
                    mayChange(this.frame.session, "topic alter") &&
                        h("button", { onclick: () => this.frame.ask(this.#grow(topic)) }, "Add partitions…"),
                    mayChange(this.frame.session, "topic delete") && [
                        h("button", { onclick: () => this.frame.ask(deleteRecords()) }, "Delete records…"),
                        h("button", { class: "danger quiet", onclick: () => this.frame.ask(this.#delete(topic, warnings)) }, "Delete…"),
                    ],
                ),
            ),
            topic.traits.includes("mirror") && note("A ", link("/mirrors", null, "mirror"), " is read-only until it is promoted."),
            isLoaded(writers) && writers.open_letters > 0 && this.#letters(writers),
            topic.schedule && scheduleView(topic.schedule),
            h(
                "div",
                { class: "columns" },
                h(
                    "div",
                    { class: "page" },
                    section("Consumer groups", isLoaded(groups) ? this.#groups(groups) : pending(groups)),
                    section("Schemas", this.#schemas(subjects)),
                    section("Grants", isLoaded(grants) ? this.#grants(grants) : pending(grants)),
                ),
                section("Settings", settingsView(topic)),
            ),
            section("Partitions", scrolling("Partitions", this.#partitions(topic, nodes))),
            compactionView(this.frame, topic),
        ];
    }

    #groups({ groups, total, complete }: Groups): Child {
        const lag = (records: number): string => (records === 0 ? "not behind" : `${number(records)} behind`);
        const none = `No consumer group ${seesAll(this.frame.session) ? "" : "that you may see "}reads this topic.`;
        return [
            complete ? total === 0 && note(none) : incomplete("groups"),
            total > 0 && factList(groups.map(group => [link(groupLink(group.group), null, group.group), lag(group.lag)])),
            total > groups.length && link(`/${path(["groups"], { topic: this.name })}`, { class: "more" }, `All ${count(total, "group")}`),
        ];
    }

    #letters(writers: Groups): Piece {
        const to = writers.total === 1 ? lettersLink(writers.groups[0]!) : "/groups?only=letters&order=letters";
        return h("p", null, link(to, null, count(writers.open_letters, "open dead letter")));
    }

    #schemas(lists: Loading<Subjects>[]): Child {
        const facts: [Child, Child][] = [];
        for (const list of [lists[0], lists[1]]) {
            if (!isLoaded(list)) {
                return pending(list);
            }

            for (const { subject, type, versions } of list.subjects) {
                const latest = versions.findLast(version => !version.deleted);
                facts.push([link(subjectLink(subject), null, subject), latest ? `${type}, v${latest.version}` : "no active version"]);
            }
        }

        return facts.length > 0 ? factList(facts) : note("No subject is named after this topic.");
    }

    #grants({ rows, total }: Table<Grant>): Child {
        return [
            total === 0 ? note("No grant names this topic.") : scrolling("Grants", table(rows, row => JSON.stringify(row), grantColumns)),
            total > rows.length && link(`/${path(["users"], { topic: this.name })}`, { class: "more" }, `All ${count(total, "grant")}`),
        ];
    }

    #partitions(topic: Topic, nodes: Node[]): Piece {
        const name = (id: Id | undefined): string => nodes.find(node => node.id === id)?.name ?? `node ${id}`;
        return table(topic.partitions, partition => partition.partition, [
            ["Partition", "number", partition => link(messagesLink(topic.name, partition.partition), null, partition.partition)],
            ["Start", "number", partition => number(partition.start)],
            ["End", "number", partition => number(partition.end)],
            ["Size", "number", partition => bytes(partition.bytes)],
            ["Leader", "nowrap", partition => name(partition.segments.at(-1)?.leader)],
            ["Replicas", "nowrap wide", partition => partition.segments.at(-1)?.replicas.join(", ")],
            ["Segments", "segments wide", partition => ribbon(topic.name, partition, nodes, this.frame.go)],
        ]);
    }

    #grow(topic: Topic): Piece {
        const least = topic.partition_count + 1;
        return form(
            `Add partitions to ${topic.name}`,
            [
                h("p", null, "Keys will map to other partitions than before. Partitions cannot be removed."),
                field("New total", h("input", { name: "total", type: "number", min: least, max: 1024, value: least, required: true })),
            ],
            "Add",
            async values => void (await admin("create-partitions", { topic: topic.name, partitions: Number(values.get("total")) })),
            this.frame,
        );
    }

    #delete(topic: Topic, warnings: Piece[]): Piece {
        return form(
            `Delete ${topic.name}?`,
            [
                h("p", null, `${count(topic.entries, "record")} will be deleted permanently from all nodes.`),
                warnings,
                field(
                    "Type the topic name to confirm",
                    h("input", { name: "name", required: true, autocomplete: "off", spellcheck: "false" }),
                ),
            ],
            "Delete permanently",
            async values => {
                if (values.get("name") !== topic.name) {
                    throw new Error("The name does not match.");
                }

                await ask(path(["topics", topic.name]), { method: "DELETE" });
                this.frame.go("/topics");
            },
            this.frame,
            true,
        );
    }
}
