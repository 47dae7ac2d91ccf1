import { ask, path, type Balancing, type Cluster, type Events, type Failure, type Id, type Node, type Topics, type Zone } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count, duration, number, rate, time } from "./format.js";
import { badge, colour, form, link, ribbon, topicLink, type Frame, type Page } from "./page.js";

const manyTopics = 12;
const eventsShown = 12;

/** The cluster health overview. */
export class ClusterPage implements Page {
    readonly title = "Cluster";
    #chosen: Id | null = null;
    #find = "";
    #limit = 25;
    #events = eventsShown;

    constructor(private readonly frame: Frame) {}

    documents(): string[] {
        return ["cluster", path(["topics"], { find: this.#find, limit: this.#limit, order: "activity" }), "events"];
    }

    view([cluster, topics, events]: [Cluster | Failure | undefined, Topics | undefined, Events | undefined]): Child {
        if (cluster === undefined) {
            return h("p", { class: "wait" }, "Loading the cluster…");
        }

        const nodes = "error" in cluster ? [] : cluster.cluster.nodes.filter(node => node.status !== "removed");
        return [
            "error" in cluster
                ? h("p", { class: "wait" }, cluster.error)
                : [
                      verdict(cluster, nodes),
                      h(
                          "div",
                          { class: "nodes" },
                          nodes.map(node => this.#card(cluster, node)),
                      ),
                      this.#about(
                          cluster,
                          nodes.find(node => node.id === this.#chosen),
                      ),
                  ],
            topics && "topics" in topics && this.#topics(topics, nodes),
            events && "events" in events && events.events.length > 0 && this.#timeline(events),
        ];
    }

    #card(cluster: Cluster, node: Node): Piece {
        const figures = cluster.figures.find(one => one.node === node.id);
        const isChosen = this.#chosen === node.id;
        const [state, kind] = stateOf(node);
        const used = figures?.disk_free != null && figures.disk_size ? 1 - figures.disk_free / figures.disk_size : null;
        return h(
            "button",
            {
                key: node.id,
                class: `card node ${colour(node.id)}`,
                "aria-pressed": String(isChosen),
                title: `${node.client_address}: highlight this node's segments`,
                onclick: () => {
                    this.#chosen = isChosen ? null : node.id;
                    this.frame.refresh();
                },
            },
            badge(node.id),
            h("span", { class: "node-name" }, node.name),
            h("span", { class: `state ${kind}` }, state),
            h(
                "span",
                { class: "node-facts" },
                `leads ${number(node.segments_led)} · ${count(node.replicas, "replica")}` +
                    `${node.rack === undefined ? "" : ` · rack ${node.rack}`}` +
                    `${cluster.cluster.raft.leader === node.id ? " · metadata leader" : ""}`,
            ),
            figures &&
                used !== null &&
                h(
                    "span",
                    { class: "node-disk" },
                    h(
                        "span",
                        { class: `meter${used > 0.9 ? " full" : ""}`, "aria-hidden": "true" },
                        h("span", { style: { width: `${(100 * used).toFixed(1)}%` } }),
                    ),
                    h("span", null, `${bytes(figures.disk_free!)} free`),
                    h("span", null, figures.uptime < 60_000 ? "just started" : `up ${duration(figures.uptime)}`),
                ),
        );
    }

    /** The details of the selected node. */
    #about(cluster: Cluster, node: Node | undefined): Child {
        if (node === undefined) {
            return null;
        }

        const isDraining = node.status === "draining";
        const version = cluster.figures.find(one => one.node === node.id)?.version;
        const facts = [
            ["client address", node.client_address],
            ["Raft role", node.raft_role],
            ["missing replicas", node.lacking === null ? "unknown" : number(node.lacking)],
            ["version", version ?? "unknown"],
        ];
        return h(
            "section",
            { class: "card about", key: "about", "aria-label": node.name },
            facts.map(([name, value]) => h("span", null, h("small", null, name), " ", value)),
            this.frame.session.may_change &&
                nodes(cluster) > 1 &&
                h(
                    "button",
                    {
                        onclick: () =>
                            this.frame.ask(
                                form(
                                    isDraining ? `Stop draining ${node.name}?` : `Drain ${node.name}?`,
                                    h(
                                        "p",
                                        null,
                                        isDraining
                                            ? "The node will receive leaders and replicas again."
                                            : "Its leaders and replicas will move to other nodes. It keeps serving clients meanwhile.",
                                    ),
                                    isDraining ? "Stop draining" : "Drain",
                                    async () => {
                                        await ask(path(["nodes", node.id]), { method: "POST", body: { draining: !isDraining } });
                                    },
                                    this.frame,
                                ),
                            ),
                    },
                    isDraining ? "Stop draining…" : "Drain node…",
                ),
        );
    }

    #topics(topics: Topics, nodes: Node[]): Child {
        const isLong = topics.total > manyTopics || this.#find !== "";
        return [
            h(
                "div",
                { class: "bar", key: "topics" },
                h("h2", null, "Topics"),
                isLong &&
                    h("input", {
                        type: "search",
                        placeholder: `Find among ${number(topics.total)}`,
                        "aria-label": "Find topics",
                        value: this.#find,
                        oninput: (event: Event) => {
                            this.#find = (event.target as HTMLInputElement).value;
                            this.frame.refresh();
                        },
                    }),
                h(
                    "span",
                    { class: "legend" },
                    h("span", { class: "segment open sample", "aria-hidden": "true" }),
                    "open segment; the number is its leader",
                ),
            ),
            h(
                "div",
                { class: "chains", key: "chains" },
                topics.topics.map(topic =>
                    h(
                        "section",
                        { class: "chain", key: topic.id },
                        h(
                            "h3",
                            null,
                            link(topicLink(topic.name), null, topic.name),
                            topic.under_replicated > 0 &&
                                h("span", { class: "state bad" }, count(topic.under_replicated, "under-replicated partition")),
                            h(
                                "span",
                                { class: "facts" },
                                [
                                    count(topic.entries, "record"),
                                    bytes(topic.bytes),
                                    rate(topic.rate),
                                    topic.groups > 0 && count(topic.groups, "group"),
                                ]
                                    .filter(Boolean)
                                    .join(" · "),
                            ),
                        ),
                        topic.partitions.map(partition => ribbon(topic.name, partition, nodes, this.#chosen, this.frame.go)),
                        topic.partition_count > topic.partitions.length &&
                            link(
                                topicLink(topic.name),
                                { class: "more" },
                                `${count(topic.partition_count - topic.partitions.length, "more partition")}`,
                            ),
                    ),
                ),
            ),
            topics.topics.length === 0 &&
                h(
                    "p",
                    { class: "wait", key: "none" },
                    this.#find ? "No topics match." : "No topics yet. Create one on the Topics page, or start a producer.",
                ),
            topics.next !== null &&
                h(
                    "button",
                    {
                        key: "next",
                        class: "more",
                        onclick: () => {
                            this.#limit += 50;
                            this.frame.refresh();
                        },
                    },
                    `Show more of ${number(topics.total)}`,
                ),
        ];
    }

    #timeline(events: Events): Child {
        return h(
            "section",
            { key: "timeline" },
            h("div", { class: "bar" }, h("h2", null, "Recent events")),
            h(
                "ol",
                { class: "timeline card" },
                events.events
                    .slice(0, this.#events)
                    .map(event =>
                        h(
                            "li",
                            { key: `${event.at} ${event.kind} ${event.node}`, class: tone(event.kind) },
                            h("time", { datetime: new Date(event.at).toISOString() }, time(event.at)),
                            h("span", null, event.text),
                        ),
                    ),
            ),
            events.events.length > this.#events &&
                h(
                    "button",
                    {
                        class: "more",
                        onclick: () => {
                            this.#events = events.events.length;
                            this.frame.refresh();
                        },
                    },
                    `Show all ${events.events.length}`,
                ),
        );
    }
}

const nodes = (cluster: Cluster): number => cluster.cluster.nodes.filter(node => node.status !== "removed").length;

const tone = (kind: string): string =>
    kind === "node_silent" || kind === "node_removed"
        ? "bad"
        : kind === "took_over" || kind === "node_draining"
          ? "fair"
          : kind.startsWith("node")
            ? "good"
            : "";

function stateOf(node: Node): [text: string, kind: string] {
    if (node.problem !== undefined && node.condition !== undefined) {
        return [node.condition.replace("_", " "), "bad"];
    }

    if (!node.is_live) {
        return ["unreachable", "bad"];
    }

    if ((node.damaged ?? 0) > 0) {
        return [`${node.damaged} corrupt`, "bad"];
    }

    const state = node.status === "alive" ? (node.condition ?? "alive") : node.status;
    return [state, state === "alive" ? "good" : "fair"];
}

/** Returns the cluster's most serious problem, if it has any. */
function worstProblem({ cluster, isolation }: Cluster, nodes: Node[]): string | undefined {
    const lacking = cluster.under_replicated_segments;
    const unhealthy = nodes.filter(node => node.problem !== undefined);
    const silent = nodes.filter(node => !node.is_live);
    const subject = (some: Node[]): string => `${some.map(node => node.name).join(", ")} ${some.length === 1 ? "is" : "are"}`;
    return [
        isolation !== null && "This node cannot reach a majority",
        unhealthy.length > 0 && `${subject(unhealthy)} unhealthy`,
        lacking > 0 && `${count(lacking, "segment")} ${lacking === 1 ? "is" : "are"} under-replicated`,
        silent.length > 0 && `${subject(silent)} unreachable`,
        cluster.tier?.ownership_conflict !== undefined && "Tiered storage is stopped",
    ].find((problem): problem is string => problem !== false);
}

function zoneLines(zones: Zone[], misplaced: number): Child {
    const needed = zones.filter(zone => !zone.can_be_lost);
    return [
        needed.length === 0 && h("p", null, `Any one of the ${count(zones.length, "zone")} can be lost`),
        ...needed.map(zone => h("p", { class: "line fair" }, `Zone ${zone.rack} cannot be lost: ${zone.reasons.join("; ")}`)),
        misplaced > 0 && h("p", { class: "line" }, `${count(misplaced, "segment")} not yet spread over the zones`),
    ];
}

const balancingLine = (round: Balancing): Piece =>
    h(
        "p",
        { class: "repair" },
        h("progress", { max: round.moved_bytes + round.pending_bytes, value: round.moved_bytes, "aria-label": "Disk balancing" }),
        `Balancing disks: ${count(round.moved_replicas, "replica")} moved, ` +
            `${number(round.pending_replicas)} to go (${bytes(round.pending_bytes)})`,
    );

/** Renders the summary of the cluster's health, and the progress of replica repair and disk balancing. */
function verdict(status: Cluster, nodes: Node[]): Piece {
    const { cluster, rate: entries } = status;
    const worst = worstProblem(status, nodes);
    const healthy = nodes.length === 1 ? "Healthy, with one node and no replication" : "All segments are fully replicated";
    const { repair, tier } = cluster;
    return h(
        "div",
        { class: "verdict" },
        h("h1", { class: worst === undefined ? "good" : "bad", "aria-live": "polite" }, worst ?? healthy),
        h(
            "p",
            null,
            [
                count(nodes.length, "node"),
                count(cluster.topics, "topic"),
                count(cluster.segments, "segment"),
                entries !== null && entries > 0 && `${rate(entries).replace("/", " records/")}`,
            ]
                .filter(Boolean)
                .join(", "),
        ),
        nodes.map(node => node.problem !== undefined && h("p", { class: "line" }, `${node.name} ${node.problem}`)),
        cluster.zones && zoneLines(cluster.zones, cluster.misplaced_segments ?? 0),
        tier !== undefined &&
            h(
                "p",
                null,
                `Object storage: ${count(tier.objects, "segment")} (${bytes(tier.bytes)}), ` +
                    `${number(tier.pending_segments)} waiting (${bytes(tier.pending_bytes)})`,
            ),
        ...(tier?.problems ?? []).map(problem => h("p", { class: "bad" }, `Object storage: ${problem}`)),
        cluster.balancing && balancingLine(cluster.balancing),
        repair &&
            h(
                "p",
                { class: "repair" },
                h("progress", { max: repair.done + repair.waiting + repair.under_way, value: repair.done, "aria-label": "Replica repair" }),
                `Repairing replicas: ${number(repair.done)} done, ${number(repair.waiting + repair.under_way)} to go, ` +
                    `${bytes(repair.bytes_copied)} copied`,
            ),
    );
}
