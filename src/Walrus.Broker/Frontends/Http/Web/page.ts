import { h, type Child, type Piece } from "./dom.js";
import type { Node, Partition, Segment, Session } from "./api.js";
import { count, number } from "./format.js";

/** What a page may ask of what is around it. */
export interface Frame {
    session: Session;
    /** Shows the page again, and follows other documents if it names others now. */
    refresh(): void;
    /** Tells for a moment that something was done, or was not. */
    tell(text: string, isBad?: boolean): void;
    /** Opens a dialog; null closes it. */
    ask(content: Piece | null): void;
    /** Goes to another page of the console. */
    go(to: string): void;
}

export interface Page {
    title: string;
    /** Documents to follow. */
    documents(): string[];
    /** What is to be seen; a document that has not come yet is undefined. */
    view(documents: unknown[]): Child;
    leave?(): void;
}

/** A link within the console. */
export const link = (to: string, props: Record<string, unknown> | null, ...content: Child[]): Piece => h("a", { href: to, ...props }, ...content);

export const topicLink = (topic: string): string => `/topics?name=${encodeURIComponent(topic)}`;

export const messagesLink = (topic: string, partition = 0, from: string | number = ""): string =>
    `/messages?topic=${encodeURIComponent(topic)}&partition=${partition}${from === "" ? "" : `&from=${from}`}`;

/** Nodes have colours and numbers, never colours alone. */
export const colour = (node: number): string => `node-${(node - 1) % 8}`;

export const badge = (node: number): Piece => h("span", { class: `badge ${colour(node)}`, "aria-hidden": "true" }, node);

/** A partition as the chain of its segments, wide by entries; the open one is hatched. `chosen` dims what that node neither leads nor holds. */
export function ribbon(topic: string, partition: Partition, nodes: Node[], chosen: number | null, go: (to: string) => void): Piece {
    const name = (id: number): string => nodes.find(node => node.id === id)?.name ?? `node ${id}`;
    const segments = partition.segments.filter(segment => segment.status !== "sealed" || segment.entries > 0);
    const all = segments.reduce((sum, segment) => sum + segment.entries, 0);
    const open = segments.at(-1);
    const label = `Partition ${partition.partition}: ${count(partition.end - partition.start, "entry", "entries")} in ${count(segments.length + partition.earlier, "segment")}, led by ${open ? name(open.leader) : "no node"}`;
    return h("div", { class: "ribbon", key: partition.partition },
        h("span", { class: "ribbon-number", "aria-hidden": "true" }, partition.partition),
        h("div", { class: "ribbon-segments", role: "img", "aria-label": label },
            partition.earlier > 0 && h("span", { class: "earlier", title: `${count(partition.earlier, "earlier segment")}` }, `+${number(partition.earlier)}`),
            segments.map(segment => part(segment))));

    function part(segment: Segment): Piece {
        const isDim = chosen !== null && segment.leader !== chosen && !segment.replicas.includes(chosen);
        const isHeld = chosen !== null && segment.leader !== chosen && !isDim;
        return h("span", {
            key: segment.segment,
            class: `segment ${colour(segment.leader)} ${segment.status}${all === 0 ? " empty" : ""}${isDim ? " dim" : isHeld ? " held" : ""}`,
            style: { "flex-grow": String(Math.max(segment.entries, all / 60, 1)) },
            title: `Segment ${segment.segment}, ${segment.status}: ${count(segment.entries, "entry", "entries")} from offset ${number(segment.base)}\nled by ${name(segment.leader)}, copies on ${segment.replicas.map(name).join(", ")}`,
            onclick: () => go(messagesLink(topic, partition.partition, segment.base)),
        }, segment.leader);
    }
}

/** Warns that a list may be incomplete. */
export const incomplete = (items: string): Piece =>
    h("p", { class: "fair", role: "status" }, `Some nodes are unreachable, so the list of ${items} may be incomplete.`);

/** A field with its name. */
export const field = (name: string, input: Piece, hint?: string): Piece => h("label", { class: "field" }, h("span", null, name), input, hint ? h("small", null, hint) : null);

/** A dialog with a form: the last button does it, Escape leaves it. */
export function form(title: string, content: Child, action: string, submit: (values: FormData) => Promise<void>, frame: Frame, isDangerous = false): Piece {
    return h("form", {
        method: "dialog",
        onsubmit: (event: SubmitEvent) => {
            event.preventDefault();
            const target = event.target as HTMLFormElement;
            submit(new FormData(target)).then(() => frame.ask(null), (problem: Error) => frame.tell(problem.message, true));
        },
    },
        h("h2", null, title),
        content,
        h("div", { class: "actions" },
            h("button", { type: "button", onclick: () => frame.ask(null) }, "Cancel"),
            h("button", { type: "submit", class: isDangerous ? "danger" : "primary" }, action)));
}
