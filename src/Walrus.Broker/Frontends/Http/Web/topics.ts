import { admin, ask, path, type Cluster, type Failure, type Groups, type Id, type Node, type Topic, type Topics } from "./api.js";
import { compactionView } from "./compaction.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count, number, rate } from "./format.js";
import { deleteRecordsForm } from "./offsets.js";
import { field, form, incomplete, link, messagesLink, ribbon, topicLink, type Frame, type Page } from "./page.js";
import { scheduleView } from "./schedule.js";
import { initialSettings, initialSettingsFields, settingsForm, settingsView } from "./settings.js";
import { scrolling, table } from "./table.js";

/** The topic list. */
export class TopicsPage implements Page {
    readonly title = "Topics";
    #find: string;
    #limit = 100;

    constructor(
        private readonly frame: Frame,
        query: URLSearchParams,
    ) {
        this.#find = query.get("find") ?? "";
    }

    documents(): string[] {
        return [path(["topics"], { find: this.#find, limit: this.#limit, partitions: 0 })];
    }

    view([topics]: [Topics | Failure | undefined]): Child {
        if (topics === undefined || "error" in topics) {
            return h("p", { class: "wait" }, topics?.error ?? "Loading topics…");
        }

        return [
            !topics.complete && incomplete("topics"),
            h(
                "div",
                { class: "verdict" },
                h("h1", null, count(topics.total, "topic")),
                h("input", {
                    type: "search",
                    placeholder: "Find by name",
                    "aria-label": "Find by name",
                    value: this.#find,
                    oninput: (event: Event) => {
                        this.#find = (event.target as HTMLInputElement).value;
                        this.frame.refresh();
                    },
                }),
                this.frame.session.may_change &&
                    h("button", { class: "primary", onclick: () => this.frame.ask(this.#create()) }, "New topic"),
            ),
            topics.total === 0
                ? h("p", { class: "wait" }, this.#find ? "No topics match." : "There is no topic yet.")
                : h(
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
                                  h("th", null, "Topic"),
                                  h("th", { class: "number wide" }, "Partitions"),
                                  h("th", { class: "number" }, "Records"),
                                  h("th", { class: "number wide" }, "Size"),
                                  h("th", { class: "number" }, "Rate"),
                                  h("th", { class: "number wide" }, "Groups"),
                              ),
                          ),
                          h(
                              "tbody",
                              null,
                              topics.topics.map(topic =>
                                  h(
                                      "tr",
                                      { key: topic.id },
                                      h("td", null, link(topicLink(topic.name), null, topic.name)),
                                      h("td", { class: "number wide" }, number(topic.partition_count)),
                                      h("td", { class: "number" }, number(topic.entries)),
                                      h("td", { class: "number wide" }, bytes(topic.bytes)),
                                      h("td", { class: "number" }, rate(topic.rate)),
                                      h(
                                          "td",
                                          { class: "number wide" },
                                          topic.groups === 0
                                              ? "—"
                                              : link(`/groups?find=${encodeURIComponent(topic.name)}`, null, number(topic.groups)),
                                      ),
                                  ),
                              ),
                          ),
                      ),
                  ),
            topics.next !== null &&
                h(
                    "button",
                    {
                        class: "more",
                        onclick: () => {
                            this.#limit = Math.min(500, this.#limit + 200);
                            this.frame.refresh();
                        },
                    },
                    topics.topics.length < 500 ? `Show more of ${number(topics.total)}` : "Find by name to see the others",
                ),
        ];
    }

    #create(): Piece {
        return form(
            "New topic",
            [
                field("Name", h("input", { name: "name", required: true, autocomplete: "off", spellcheck: "false" })),
                field("Partitions", h("input", { name: "partitions", type: "number", min: 1, max: 1024, value: "1", required: true })),
                initialSettingsFields(),
            ],
            "Create",
            async values => {
                const name = String(values.get("name"));
                const settings = initialSettings(values);
                await admin("create-topic", { topic: name, partitions: Number(values.get("partitions")), settings });
                this.frame.go(topicLink(name));
            },
            this.frame,
        );
    }
}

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
        return [path(["topics", this.name]), path(["groups"], { topic: this.name, limit: 100 }), "cluster"];
    }

    view([topic, groups, cluster]: [Topic | Failure | undefined, Groups | Failure | undefined, Cluster | Failure | undefined]): Child {
        if (topic === undefined || "error" in topic) {
            return h("p", { class: "wait" }, topic?.error ?? "Loading the topic…");
        }

        const nodes = cluster && "cluster" in cluster ? cluster.cluster.nodes : [];
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, topic.name),
                h("p", null, [count(topic.entries, "record"), bytes(topic.bytes), rate(topic.rate)].filter(Boolean).join(", ")),
                h(
                    "div",
                    { class: "actions" },
                    link(messagesLink(topic.name), { class: "button primary" }, "Records"),
                    this.frame.session.may_change && [
                        h("button", { onclick: () => this.frame.ask(settingsForm(this.frame, topic)) }, "Settings…"),
                        h("button", { onclick: () => this.frame.ask(this.#grow(topic)) }, "Add partitions…"),
                        h("button", { onclick: () => this.frame.ask(deleteRecordsForm(this.frame, topic)) }, "Delete records…"),
                        h("button", { class: "danger quiet", onclick: () => this.frame.ask(this.#delete(topic)) }, "Delete…"),
                    ],
                ),
            ),
            topic.schedule && scheduleView(topic.schedule),
            scrolling("Partitions", this.#partitions(topic, nodes)),
            compactionView(this.frame, topic),
            h(
                "div",
                { class: "columns" },
                h("section", null, h("h2", null, "Settings"), settingsView(topic)),
                h(
                    "section",
                    null,
                    h("h2", null, "Consumer groups"),
                    groups && "groups" in groups && groups.groups.length > 0
                        ? h(
                              "dl",
                              { class: "card" },
                              groups.groups.map(group =>
                                  h(
                                      "div",
                                      { key: `${group.group} ${group.kafka}` },
                                      h("dt", null, link(`/groups?find=${encodeURIComponent(group.group)}`, null, group.group)),
                                      h("dd", null, group.lag === 0 ? "not behind" : `${number(group.lag)} behind`),
                                  ),
                              ),
                          )
                        : h("p", { class: "wait" }, "No consumer group reads this topic."),
                ),
            ),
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
            ["Segments", "segments wide", partition => ribbon(topic.name, partition, nodes, null, this.frame.go)],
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

    #delete(topic: Topic): Piece {
        return form(
            `Delete ${topic.name}?`,
            [
                h("p", null, `${count(topic.entries, "record")} will be deleted permanently from all nodes.`),
                (topic.dead_letter_groups ?? 0) > 0 &&
                    h(
                        "p",
                        null,
                        `This is the dead-letter topic of ${count(topic.dead_letter_groups ?? 0, "group")}. `,
                        "The letters can no longer be retried, and a queue without its dead-letter topic stops once records fail.",
                    ),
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
