import { ask, isLoaded, path, type Cluster, type Loading, type Node } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count, duration, number } from "./format.js";
import { badge, colour, factList, form, link, nodeLink, note, pending, section, type Frame, type Page } from "./page.js";
import { mayChange } from "./rights.js";

interface Report {
    version: string;
    platform: string;
    warnings: string[];
    settings: { name: string; value: string | null; is_set: boolean }[];
}

export const membersOf = ({ cluster }: Cluster): Node[] => cluster.nodes.filter(node => node.status !== "removed");

export function nodeCard(cluster: Cluster, node: Node): Piece {
    const figures = cluster.figures.find(one => one.node === node.id);
    const [state, kind] = stateOf(node);
    const used = figures?.disk_free != null && figures.disk_size ? 1 - figures.disk_free / figures.disk_size : null;
    return link(
        nodeLink(node.id),
        { key: node.id, class: `card node ${colour(node.id)}` },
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

/** One node's state and settings. */
export class NodePage implements Page {
    readonly title = "Node";

    constructor(
        private readonly frame: Frame,
        private readonly id: string | null,
    ) {}

    documents(): string[] {
        return ["cluster", path(["nodes", this.id ?? this.frame.session.node])];
    }

    view([cluster, report]: [Loading<Cluster>, Loading<Report>]): Child {
        if (!isLoaded(cluster)) {
            return pending(cluster);
        }

        const nodes = membersOf(cluster);
        const node = nodes.find(one => String(one.id) === String(this.id ?? this.frame.session.node));
        if (node === undefined) {
            return note(`There is no node ${this.id}.`);
        }

        const [state, kind] = stateOf(node);
        const known = isLoaded(report) ? report : undefined;
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, node.name),
                h("span", { class: kind }, state),
                mayChange(this.frame.session, "cluster alter") && nodes.length > 1 && this.#drainButton(node),
            ),
            node.problem !== undefined && h("p", { class: "bad" }, `${node.name} ${node.problem}.`),
            known?.warnings.map(warning => h("p", { class: "fair" }, warning)),
            factList([
                ["Client address", node.client_address],
                ["Zone", node.rack ?? "none"],
                ["Raft role", node.raft_role],
                ["Partitions led", number(node.segments_led)],
                ["Replicas", `${number(node.replicas)}${node.lacking ? `, ${number(node.lacking)} missing` : ""}`],
                ["Version", known?.version ?? "unknown"],
                ["Platform", known?.platform ?? "unknown"],
            ]),
            isLoaded(report) ? settingsOf(report) : section("Settings", pending(report)),
        ];
    }

    #drainButton(node: Node): Piece {
        const draining = node.status !== "draining";
        const action = draining ? "Drain" : "Stop draining";
        const effect = draining
            ? "Its leaders will move to other nodes, and so will each replica that another node can take. It keeps serving clients."
            : "The node will receive leaders and replicas again.";
        const submit = async (): Promise<void> => void (await ask(path(["nodes", node.id]), { method: "POST", body: { draining } }));
        const dialog = form(`${action} ${node.name}?`, h("p", null, effect), action, submit, this.frame);
        return h("button", { onclick: () => this.frame.ask(dialog) }, `${action}…`);
    }
}

function settingsOf({ settings }: Report): Child {
    const list = (isSet: boolean): Piece =>
        factList(settings.filter(flag => flag.is_set === isSet).map(flag => [flag.name, flag.value ?? "not set"]));
    return settings.length === 0
        ? section("Settings", note("This node is embedded in an application, which configures it in code."))
        : [settings.some(flag => flag.is_set) && section("Settings", list(true)), section("Defaults", list(false))];
}
