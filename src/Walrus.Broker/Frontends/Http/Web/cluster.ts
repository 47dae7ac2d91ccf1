import { ask, path, type Cluster, type Events, type Failure, type Node, type Topics } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count, duration, number, rate, time } from "./format.js";
import { badge, colour, form, link, ribbon, topicLink, type Frame, type Page } from "./page.js";

const manyTopics = 12;
const eventsShown = 12;

/** Is everything safe? */
export class ClusterPage implements Page {
    readonly title = "Cluster";
    #chosen: number | null = null;
    #find = "";
    #limit = 25;
    #events = eventsShown;

    constructor(private readonly frame: Frame) {
    }

    documents(): string[] {
        return ["cluster", path(["topics"], { find: this.#find, limit: this.#limit }), "events"];
    }

    view([cluster, topics, events]: [Cluster | Failure | undefined, Topics | undefined, Events | undefined]): Child {
        if (cluster === undefined) {
            return h("p", { class: "wait" }, "Looking at the cluster…");
        }

        const nodes = "error" in cluster ? [] : cluster.cluster.nodes.filter(node => node.status !== "removed");
        return [
            "error" in cluster ? h("p", { class: "wait" }, cluster.error) : [verdict(cluster, nodes), h("div", { class: "nodes" }, nodes.map(node => this.#card(cluster, node))), this.#about(cluster, nodes.find(node => node.id === this.#chosen))],
            topics && "topics" in topics && this.#topics(topics, nodes),
            events && "events" in events && events.events.length > 0 && this.#timeline(events),
        ];
    }

    #card(cluster: Cluster, node: Node): Piece {
        const figures = cluster.figures.find(one => one.node === node.id);
        const isChosen = this.#chosen === node.id;
        const [state, kind] = !node.is_live ? ["does not answer", "bad"] : (node.damaged ?? 0) > 0 ? [`${node.damaged} damaged`, "bad"] : node.status === "alive" ? ["alive", "good"] : [node.status, "fair"];
        const used = figures?.disk_free != null && figures.disk_size ? 1 - figures.disk_free / figures.disk_size : null;
        return h("button", {
            key: node.id,
            class: `card node ${colour(node.id)}`,
            "aria-pressed": String(isChosen),
            title: `${node.client_address}: shows what it leads and holds`,
            onclick: () => {
                this.#chosen = isChosen ? null : node.id;
                this.frame.refresh();
            },
        },
            badge(node.id),
            h("span", { class: "node-name" }, node.name),
            h("span", { class: `state ${kind}` }, state),
            h("span", { class: "node-facts" }, `leads ${number(node.segments_led)} · ${count(node.replicas, "copy", "copies")}${cluster.cluster.raft.leader === node.id ? " · keeps the metadata" : ""}`),
            figures && used !== null && h("span", { class: "node-disk" },
                h("span", { class: `meter${used > 0.9 ? " full" : ""}`, "aria-hidden": "true" }, h("span", { style: { width: `${(100 * used).toFixed(1)}%` } })),
                h("span", null, `${bytes(figures.disk_free!)} free`),
                h("span", null, figures.uptime < 60_000 ? "just started" : `up ${duration(figures.uptime)}`)));
    }

    /** More of the node that is chosen. */
    #about(cluster: Cluster, node: Node | undefined): Child {
        if (node === undefined) {
            return null;
        }

        const isDraining = node.status === "draining";
        const version = cluster.figures.find(one => one.node === node.id)?.version;
        const facts = [["clients at", node.client_address], ["in the metadata group", node.raft_role], ["copies it lacks", node.lacking === null ? "unknown" : number(node.lacking)], ["version", version ?? "unknown"]];
        return h("section", { class: "card about", key: "about", "aria-label": node.name },
            facts.map(([name, value]) => h("span", null, h("small", null, name), " ", value)),
            this.frame.session.may_change && nodes(cluster) > 1 && h("button", {
                onclick: () => this.frame.ask(form(isDraining ? `Let ${node.name} take part again?` : `Move the work of ${node.name} away?`,
                    h("p", null, isDraining ? "It leads and holds segments again." : "Others lead what it leads, and get copies of what it holds. It serves clients until then."),
                    isDraining ? "Take part" : "Move away", async () => {
                        await ask(path(["nodes", node.id]), { method: "POST", body: { draining: !isDraining } });
                    }, this.frame)),
            }, isDraining ? "Let it take part…" : "Move its work away…"));
    }

    #topics(topics: Topics, nodes: Node[]): Child {
        const isLong = topics.total > manyTopics || this.#find !== "";
        return [
            h("div", { class: "bar", key: "topics" },
                h("h2", null, "Topics"),
                isLong && h("input", {
                    type: "search", placeholder: `Find among ${number(topics.total)}`, "aria-label": "Find topics", value: this.#find,
                    oninput: (event: Event) => {
                        this.#find = (event.target as HTMLInputElement).value;
                        this.frame.refresh();
                    },
                }),
                h("span", { class: "legend" }, h("span", { class: "segment open sample", "aria-hidden": "true" }), "takes entries now; the number is the node that leads")),
            h("div", { class: "chains", key: "chains" }, topics.topics.map(topic => h("section", { class: "chain", key: topic.id },
                h("h3", null, link(topicLink(topic.name), null, topic.name), h("span", { class: "facts" }, [count(topic.entries, "entry", "entries"), rate(topic.rate), topic.groups > 0 && count(topic.groups, "group")].filter(Boolean).join(" · "))),
                topic.partitions.map(partition => ribbon(topic.name, partition, nodes, this.#chosen, this.frame.go)),
                topic.partition_count > topic.partitions.length && link(topicLink(topic.name), { class: "more" }, `${count(topic.partition_count - topic.partitions.length, "more partition")}`)))),
            topics.topics.length === 0 && h("p", { class: "wait", key: "none" }, this.#find ? "No topic has that in its name." : "There is no topic yet. A producer makes the first, or “New topic” on the page Topics."),
            topics.next !== null && h("button", {
                key: "next", class: "more",
                onclick: () => {
                    this.#limit += 50;
                    this.frame.refresh();
                },
            }, `Show more of ${number(topics.total)}`),
        ];
    }

    #timeline(events: Events): Child {
        return h("section", { key: "timeline" },
            h("div", { class: "bar" }, h("h2", null, "What has happened")),
            h("ol", { class: "timeline card" }, events.events.slice(0, this.#events).map(event => h("li", { key: `${event.at} ${event.kind} ${event.node}`, class: tone(event.kind) },
                h("time", { datetime: new Date(event.at).toISOString() }, time(event.at)),
                h("span", null, event.text)))),
            events.events.length > this.#events && h("button", {
                class: "more",
                onclick: () => {
                    this.#events = events.events.length;
                    this.frame.refresh();
                },
            }, `Show all ${events.events.length}`));
    }
}

const nodes = (cluster: Cluster): number => cluster.cluster.nodes.filter(node => node.status !== "removed").length;

const tone = (kind: string): string => kind === "node_silent" || kind === "node_removed" ? "bad" : kind === "took_over" || kind === "node_draining" ? "fair" : kind.startsWith("node") ? "good" : "";

/** One sentence that says whether everything is safe, and what is being done about it. */
function verdict({ cluster, rate: entries, isolation }: Cluster, nodes: Node[]): Piece {
    const lacking = cluster.under_replicated_segments;
    const silent = nodes.filter(node => !node.is_live);
    const [text, kind] = isolation !== null ? ["This node is cut off from most of the others", "bad"]
        : lacking > 0 ? [`${count(lacking, "segment")} ${lacking === 1 ? "lacks" : "lack"} copies`, "bad"]
        : silent.length > 0 ? [`${silent.map(node => node.name).join(", ")} ${silent.length === 1 ? "does" : "do"} not answer`, "bad"]
        : nodes.length === 1 ? ["Everything is stored, on one node", "good"]
        : ["Everything has all its copies", "good"];
    const repair = cluster.repair;
    return h("div", { class: "verdict" },
        h("h1", { class: kind, "aria-live": "polite" }, text),
        h("p", null, [count(nodes.length, "node"), count(cluster.topics, "topic"), count(cluster.segments, "segment"), entries !== null && entries > 0 && `${rate(entries).replace("/", " entries/")}`].filter(Boolean).join(", ")),
        repair && h("p", { class: "repair" },
            h("progress", { max: repair.done + repair.waiting + repair.under_way, value: repair.done, "aria-label": "Copies made again" }),
            `Copies are made again: ${number(repair.done)} done, ${number(repair.waiting + repair.under_way)} to go, ${bytes(repair.bytes_copied)} copied`));
}
