import { ask, path, type Cluster, type Failure, type Groups, type Settings, type Topic, type Topics } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count, duration, number, rate } from "./format.js";
import { field, form, incomplete, link, messagesLink, ribbon, topicLink, type Frame, type Page } from "./page.js";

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
                                  h("th", { class: "number" }, "Entries"),
                                  h("th", { class: "number wide" }, "Sealed"),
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
                                      h("td", { class: "number wide" }, bytes(topic.sealed_bytes)),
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
            ],
            "Create",
            async values => {
                const name = String(values.get("name"));
                await ask("topics", { method: "POST", body: { name, partitions: Number(values.get("partitions")) } });
                this.frame.go(topicLink(name));
            },
            this.frame,
        );
    }
}

const names: [string, string, (value: number | string) => string][] = [
    ["replication_factor", "Replication factor", value => String(value)],
    [
        "acks",
        "Acknowledged by",
        value => ({ none: "nobody", leader: "the leader", quorum: "a majority of replicas" })[String(value)] ?? String(value),
    ],
    ["segment_entries", "Segment rolls over after", value => count(Number(value), "entry", "entries")],
    ["segment_bytes", "or after", value => bytes(Number(value))],
    ["retention_age", "Retention time", value => (Number(value) === 0 ? "ever" : duration(Number(value)))],
    ["retention_bytes", "Retention bytes per partition", value => (Number(value) === 0 ? "all" : bytes(Number(value)))],
];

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
                h(
                    "p",
                    null,
                    [
                        count(topic.entries, "entry", "entries"),
                        rate(topic.rate),
                        topic.sealed_bytes > 0 && `${bytes(topic.sealed_bytes)} sealed`,
                    ]
                        .filter(Boolean)
                        .join(", "),
                ),
                h(
                    "div",
                    { class: "actions" },
                    link(messagesLink(topic.name), { class: "button primary" }, "Messages"),
                    this.frame.session.may_change && [
                        h(
                            "button",
                            { onclick: () => this.frame.ask(this.#configure(topic.own_settings ?? {}, topic.settings ?? {})) },
                            "Settings…",
                        ),
                        h("button", { class: "danger quiet", onclick: () => this.frame.ask(this.#delete(topic)) }, "Delete…"),
                    ],
                ),
            ),
            h(
                "section",
                { class: "card chain" },
                topic.partitions.map(partition => ribbon(topic.name, partition, nodes, null, this.frame.go)),
            ),
            h(
                "div",
                { class: "columns" },
                h(
                    "section",
                    null,
                    h("h2", null, "Settings"),
                    h(
                        "dl",
                        { class: "card" },
                        names.map(([name, text, say]) =>
                            h(
                                "div",
                                null,
                                h("dt", null, text),
                                h(
                                    "dd",
                                    null,
                                    say(topic.settings?.[name] ?? 0),
                                    topic.own_settings?.[name] == null && h("small", null, "default"),
                                ),
                            ),
                        ),
                    ),
                ),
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

    #configure(own: Settings, all: Settings): Piece {
        return form(
            `Settings of ${this.name}`,
            [
                h("p", null, "An empty field uses the cluster default."),
                field(
                    "Replication factor",
                    h("input", {
                        name: "replication_factor",
                        type: "number",
                        min: 1,
                        max: 7,
                        value: own["replication_factor"] ?? "",
                        placeholder: all["replication_factor"],
                    }),
                ),
                field(
                    "Acknowledged by",
                    h(
                        "select",
                        { name: "acks", value: own["acks"] ?? "" },
                        [
                            ["", "default"],
                            ["quorum", "a majority of replicas"],
                            ["leader", "the leader"],
                            ["none", "nobody"],
                        ].map(([value, text]) => h("option", { value }, text)),
                    ),
                ),
                field(
                    "Entries per segment",
                    h("input", {
                        name: "segment_entries",
                        type: "number",
                        min: 1,
                        value: own["segment_entries"] ?? "",
                        placeholder: all["segment_entries"],
                    }),
                ),
                field(
                    "Retention time (ms)",
                    h("input", {
                        name: "retention_age",
                        type: "number",
                        min: 0,
                        value: own["retention_age"] ?? "",
                        placeholder: all["retention_age"],
                    }),
                    "0 means unlimited",
                ),
                field(
                    "Retention bytes per partition",
                    h("input", {
                        name: "retention_bytes",
                        type: "number",
                        min: 0,
                        value: own["retention_bytes"] ?? "",
                        placeholder: all["retention_bytes"],
                    }),
                    "0 means unlimited",
                ),
            ],
            "Save",
            async values => {
                const changed = Object.fromEntries(
                    [...values]
                        .map(([name, value]) => [name, value === "" ? null : name === "acks" ? value : Number(value)] as const)
                        .filter(([name, value]) => value !== (own[name] ?? null)),
                );
                if (Object.keys(changed).length > 0) {
                    await ask(path(["topics", this.name]), { method: "PATCH", body: changed });
                }
            },
            this.frame,
        );
    }

    #delete(topic: Topic): Piece {
        return form(
            `Delete ${topic.name}?`,
            [
                h("p", null, `${count(topic.entries, "entry", "entries")} will be deleted permanently from all nodes.`),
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
