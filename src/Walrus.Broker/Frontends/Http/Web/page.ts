import { h, type Child, type Piece } from "./dom.js";
import { path, type Failure, type Id, type Node, type Partition, type Segment, type Session } from "./api.js";
import { count, number } from "./format.js";

/** The services that the application shell provides to a page. */
export interface Frame {
    session: Session;
    /** Renders the page again and updates its subscriptions. */
    refresh(): void;
    /** Shows a brief success or error notification. */
    tell(text: string, isBad?: boolean): void;
    /** Opens a dialog; null closes it. */
    ask(content: Piece | null): void;
    /** Goes to another page of the console. */
    go(to: string): void;
}

export interface Page {
    title: string;
    /** The API paths whose responses the page shows and receives live updates for. */
    documents(): string[];
    /** Renders the page from the API responses for `documents()`. A response that has not arrived yet is undefined. */
    view(documents: unknown[]): Child;
    leave?(): void;
}

/** A link within the console. */
export const link = (to: string, props: Record<string, unknown> | null, ...content: Child[]): Piece =>
    h("a", { href: to, ...props }, ...content);

export const topicLink = (topic: string): string => `/topics?name=${encodeURIComponent(topic)}`;

export const groupLink = (group: string): string => `/groups?name=${encodeURIComponent(group)}`;

export const lettersLink = ({ topic, group }: { topic: string; group: string }): string => `/${path(["letters"], { topic, group })}`;

export const nodeLink = (node: Id): string => `/nodes?id=${node}`;

export const recordLink = (topic: string, partition: number, offset: number): string =>
    `/${path(["messages"], { topic, partition, from: Math.max(0, offset - 10), offset })}`;

export const note = (...content: Child[]): Piece => h("p", { class: "wait" }, content);

/** Stands in for a document that has not arrived, or has failed. */
export const pending = (document: Failure | undefined): Piece => note(document?.error ?? "Loading…");

export const section = (title: string, ...content: Child[]): Piece =>
    h("section", { class: "part", key: title }, h("h2", null, title), content);

export const factList = (facts: [name: Child, value: Child][]): Piece =>
    h(
        "dl",
        { class: "card" },
        facts.map(([name, value]) => h("div", null, h("dt", null, name), h("dd", null, value))),
    );

export const messagesLink = (topic: string, partition: number | null = null, from: number | null = null): string =>
    `/${path(["messages"], { topic, partition, from })}`;

/** Returns the CSS class for a node's colour. For accessibility, always show the node's number too. */
export const colour = (node: Id): string => `node-${(BigInt(node) - 1n) % 8n}`;

export const badge = (node: Id): Piece => h("span", { class: `badge ${colour(node)}`, "aria-hidden": "true" }, node);

/** Draws a partition's segments, sized by record count. */
export function ribbon(topic: string, partition: Partition, nodes: Node[], go: (to: string) => void): Piece {
    const name = (id: Id): string => nodes.find(node => node.id === id)?.name ?? `node ${id}`;
    const segments = partition.segments.filter(segment => segment.status !== "sealed" || segment.entries > 0);
    const all = segments.reduce((sum, segment) => sum + segment.entries, 0);
    const open = segments.at(-1);
    const label =
        `Partition ${partition.partition}: ${count(partition.end - partition.start, "record")} ` +
        `in ${count(segments.length + partition.earlier, "segment")}, led by ${open ? name(open.leader) : "no node"}`;
    return h(
        "div",
        { class: "ribbon", key: partition.partition },
        h("span", { class: "ribbon-number", "aria-hidden": "true" }, partition.partition),
        h(
            "div",
            { class: "ribbon-segments", role: "img", "aria-label": label },
            partition.earlier > 0 &&
                h("span", { class: "earlier", title: `${count(partition.earlier, "earlier segment")}` }, `+${number(partition.earlier)}`),
            segments.map(segment => part(segment)),
        ),
    );

    function part(segment: Segment): Piece {
        return h(
            "span",
            {
                key: segment.segment,
                class: `segment ${colour(segment.leader)} ${segment.status}${all === 0 ? " empty" : ""}`,
                style: { "flex-grow": String(Math.max(segment.entries, all / 60, 1)) },
                title:
                    `Segment ${segment.segment}, ${segment.status}: ${count(segment.entries, "record")} ` +
                    `from offset ${number(segment.base)}\n` +
                    (segment.replicas.length === 0
                        ? "in object storage"
                        : `led by ${name(segment.leader)}, replicas on ${segment.replicas.map(name).join(", ")}`),
                onclick: () => go(messagesLink(topic, partition.partition, segment.base)),
            },
            segment.leader,
        );
    }
}

/** Warns that a list may be incomplete. */
export const incomplete = (items: string): Piece =>
    h("p", { class: "fair", role: "status" }, `Some nodes are unreachable, so the list of ${items} may be incomplete.`);

/** A labelled form field. */
export const field = (name: string, input: Piece, hint?: string): Piece =>
    h("label", { class: "field" }, h("span", null, name), input, hint ? h("small", null, hint) : null);

/** A drop-down list of the `labelled` options, followed by the `plain` options, whose value is also their label. */
export const select = (props: Record<string, unknown>, labelled: Record<string, string>, plain: string[] = []): Piece =>
    h(
        "select",
        props,
        [...Object.entries(labelled), ...plain.map(value => [value, value])].map(([value, text]) => h("option", { value }, text)),
    );

/** A form dialog with Cancel and submit buttons. If `submit` returns another dialog, that one replaces it. */
export function form(
    title: string,
    content: Child,
    action: string,
    submit: (values: FormData) => Promise<Piece | void>,
    frame: Frame,
    isDangerous = false,
): Piece {
    return h(
        "form",
        {
            key: title,
            method: "dialog",
            onsubmit: (event: SubmitEvent) => {
                event.preventDefault();
                const target = event.target as HTMLFormElement;
                submit(new FormData(target)).then(
                    next => {
                        // The user may have cancelled this dialog and opened another before the response arrived.
                        if (next || target.isConnected) {
                            frame.ask(next ?? null);
                        }
                    },
                    (problem: Error) => frame.tell(problem.message, true),
                );
            },
        },
        h("h2", null, title),
        content,
        h(
            "div",
            { class: "actions" },
            h("button", { type: "button", onclick: () => frame.ask(null) }, "Cancel"),
            h("button", { type: "submit", class: isDangerous ? "danger" : "primary" }, action),
        ),
    );
}
