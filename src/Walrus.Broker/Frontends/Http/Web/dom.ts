// A minimal virtual DOM. It patches only differences, preserves the focus and never interprets text as HTML.

export type Child = Piece | string | number | null | undefined | false | readonly Child[];
export type Props = Record<string, unknown>;
export interface Piece {
    tag: string;
    props: Props;
    children: (Piece | string)[];
}

const svg = "http://www.w3.org/2000/svg";
const shown = new WeakMap<Node, Piece>();

/**
 * Creates a virtual element. Props are attributes, except for `on…` (handlers), `style` (CSS properties), `key` (identity among
 * siblings), and `value` and `checked` (set only when they change).
 */
export function h(tag: string, props: Props | null, ...children: Child[]): Piece {
    return { tag, props: props ?? {}, children: flat(children) };
}

/** Renders content into an element, replacing its previous content. */
export function show(into: Element, ...content: Child[]): void {
    update(into, flat(content));
}

function flat(children: readonly Child[]): (Piece | string)[] {
    const all: (Piece | string)[] = [];
    for (const child of children) {
        if (Array.isArray(child)) {
            all.push(...flat(child as readonly Child[]));
        } else if (child !== null && child !== undefined && child !== false) {
            all.push(typeof child === "object" ? (child as Piece) : String(child));
        }
    }

    return all;
}

function update(parent: Element, children: (Piece | string)[]): void {
    const keyed = new Map<unknown, Node>();
    const others: Node[] = [];
    for (const node of parent.childNodes) {
        const key = shown.get(node)?.props["key"];
        if (key === undefined) {
            others.push(node);
        } else {
            keyed.set(key, node);
        }
    }

    let at = parent.firstChild;
    for (const child of children) {
        const node = fitting(child, keyed, others) ?? create(child, parent);
        if (node === at) {
            at = at.nextSibling;
        } else {
            // Moving an element removes the focus from it, as when a live list changes its order.
            const focused = node.contains(document.activeElement) ? (document.activeElement as HTMLElement) : null;
            parent.insertBefore(node, at);
            focused?.focus({ preventScroll: true });
        }

        if (typeof child !== "string") {
            change(node as Element, child);
        } else if (node.nodeValue !== child) {
            node.nodeValue = child;
        }
    }

    while (at !== null) {
        const next: ChildNode | null = at.nextSibling;
        at.remove();
        at = next;
    }
}

function fitting(child: Piece | string, keyed: Map<unknown, Node>, others: Node[]): Node | undefined {
    if (typeof child !== "string" && child.props["key"] !== undefined) {
        const node = keyed.get(child.props["key"]);
        return node !== undefined && shown.get(node)?.tag === child.tag ? node : undefined;
    }

    const index = others.findIndex(node =>
        typeof child === "string" ? node.nodeType === Node.TEXT_NODE : shown.get(node)?.tag === child.tag,
    );
    return index < 0 ? undefined : others.splice(index, 1)[0];
}

function create(child: Piece | string, parent: Element): Node {
    if (typeof child === "string") {
        return document.createTextNode(child);
    }

    return child.tag === "svg" || parent.namespaceURI === svg
        ? document.createElementNS(svg, child.tag)
        : document.createElement(child.tag);
}

function change(element: Element, piece: Piece): void {
    const before = shown.get(element)?.props ?? {};
    shown.set(element, piece);
    update(element, piece.children); // Children first: a select accepts a value only if the option exists.
    for (const name of new Set([...Object.keys(before), ...Object.keys(piece.props)])) {
        const value = piece.props[name];
        if (value !== before[name] || name === "style") {
            set(element, name, value, before[name]);
        }
    }
}

function set(element: Element, name: string, value: unknown, before: unknown): void {
    if (name === "key") {
        return;
    }

    if (name.startsWith("on") || name === "value" || name === "checked" || name === "indeterminate") {
        (element as unknown as Props)[name] = value ?? (name === "value" ? "" : null);
    } else if (name === "style") {
        const style = (element as HTMLElement).style;
        const old = (before ?? {}) as Record<string, string>;
        const now = (value ?? {}) as Record<string, string>;
        for (const property of new Set([...Object.keys(old), ...Object.keys(now)])) {
            if (old[property] !== now[property]) {
                style.setProperty(property, now[property] ?? "");
            }
        }
    } else if (value === null || value === undefined || value === false) {
        element.removeAttribute(name);
    } else {
        element.setAttribute(name, value === true ? "" : String(value));
    }
}
