import { ask, path, type Bytes, type Entries, type Entry, type Failure, type Topic, type Topics } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { count, hex, json, number, time } from "./format.js";
import { field, type Frame, type Page } from "./page.js";
import { preview, sendForm } from "./send.js";

const pageSize = 100;
const keptMax = 1000;
const previewBytes = 300;
const shownBytes = 1_000_000;
const colouredChars = 200_000;

type Form = "json" | "text" | "hex";

/** Browses, searches and produces the records of a topic. */
export class MessagesPage implements Page {
    readonly title = "Messages";
    #topic: string;
    #partition: number;
    #from: string;
    #contains: string;
    #isLive = false;
    #entries: Entry[] = [];
    #chosen: Entry | null = null;
    #chosenOffset: number | null;
    #form: Form = "json";
    #next: number | null = null;
    #start = 0;
    #read = 0;
    #atEnd = false;
    #work: AbortController | null = null;
    #problem = "";
    #typing = 0;

    constructor(
        private readonly frame: Frame,
        query: URLSearchParams,
    ) {
        this.#topic = query.get("topic") ?? "";
        this.#partition = Number(query.get("partition") ?? 0);
        this.#from = query.get("from") ?? "-50";
        this.#contains = query.get("contains") ?? "";
        this.#chosenOffset = query.has("offset") ? Number(query.get("offset")) : null;
        if (this.#topic !== "") {
            void this.#load();
        }
    }

    documents(): string[] {
        return [path(["topics"], { limit: 500, partitions: 0 }), ...(this.#topic === "" ? [] : [path(["topics", this.#topic])])];
    }

    leave(): void {
        this.#work?.abort();
        clearTimeout(this.#typing);
    }

    view([topics, topic]: [Topics | Failure | undefined, Topic | Failure | undefined]): Child {
        const all = topics && "topics" in topics ? topics.topics : [];
        if (this.#topic === "" && all.length > 0) {
            this.#topic = (all.find(one => one.entries > 0) ?? all[0]!).name;
            queueMicrotask(() => this.#ask());
        }

        const known = topic && "partitions" in topic && topic.name === this.#topic ? topic : null;
        return [
            h("h1", { class: "hidden" }, "Messages"),
            this.#controls(all, known),
            h(
                "div",
                { class: `reader${this.#chosen === null ? "" : " chosen"}` },
                h("section", { class: "card found", "aria-label": "Messages" }, this.#status(known), this.#list(), this.#more()),
                this.#chosen && this.#detail(this.#chosen),
            ),
        ];
    }

    #controls(topics: Topic[], known: Topic | null): Piece {
        const places = [
            ["-50", "the newest"],
            ["start", "the oldest"],
            ["offset", "an offset"],
            ["time", "a time"],
        ];
        const place = /^\d+$/u.test(this.#from) ? "offset" : this.#from.startsWith("t") ? "time" : this.#from === "start" ? "start" : "-50";
        return h(
            "form",
            {
                class: "controls",
                role: "search",
                onsubmit: (event: Event) => {
                    event.preventDefault();
                    this.#ask();
                },
            },
            field(
                "Topic",
                h("input", {
                    list: "topics",
                    value: this.#topic,
                    spellcheck: "false",
                    autocomplete: "off",
                    class: "topic",
                    onchange: (event: Event) => {
                        this.#topic = (event.target as HTMLInputElement).value.trim();
                        this.#partition = 0;
                        this.#ask();
                    },
                }),
            ),
            h(
                "datalist",
                { id: "topics" },
                topics.map(topic => h("option", { key: topic.id, value: topic.name })),
            ),
            field(
                "Partition",
                h(
                    "select",
                    {
                        value: String(this.#partition),
                        onchange: (event: Event) => {
                            this.#partition = Number((event.target as HTMLSelectElement).value);
                            this.#ask();
                        },
                    },
                    Array.from({ length: Math.max(known?.partition_count ?? 1, this.#partition + 1) }, (_, index) =>
                        h("option", { value: String(index) }, index),
                    ),
                ),
            ),
            field(
                "From",
                h(
                    "select",
                    {
                        value: place,
                        onchange: (event: Event) => {
                            const chosen = (event.target as HTMLSelectElement).value;
                            this.#from =
                                chosen === "offset"
                                    ? String(this.#entries[0]?.offset ?? this.#start)
                                    : chosen === "time"
                                      ? `t${Date.now() - 3_600_000}`
                                      : chosen;
                            this.#ask();
                        },
                    },
                    places.map(([value, text]) => h("option", { value }, text)),
                ),
            ),
            place === "offset" &&
                field(
                    "Offset",
                    h("input", {
                        key: "offset",
                        inputmode: "numeric",
                        class: "short",
                        value: this.#from,
                        onchange: (event: Event) =>
                            this.#ask(
                                /^\d+$/u.test((event.target as HTMLInputElement).value) ? (event.target as HTMLInputElement).value : "0",
                            ),
                    }),
                ),
            place === "time" &&
                field(
                    "Time",
                    h("input", {
                        key: "time",
                        type: "datetime-local",
                        step: "1",
                        value: new Date(Number(this.#from.slice(1)) - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 19),
                        onchange: (event: Event) => this.#ask(`t${new Date((event.target as HTMLInputElement).value).getTime() || 0}`),
                    }),
                ),
            h(
                "label",
                { class: "field search" },
                h("span", null, "Contains"),
                h("input", {
                    type: "search",
                    value: this.#contains,
                    placeholder: "in value, key and headers",
                    spellcheck: "false",
                    oninput: (event: Event) => {
                        this.#contains = (event.target as HTMLInputElement).value;
                        clearTimeout(this.#typing);
                        this.#typing = window.setTimeout(
                            () => this.#ask(this.#contains !== "" && this.#from === "-50" ? "start" : this.#from),
                            400,
                        );
                    },
                }),
            ),
            h("button", { type: "button", "aria-pressed": String(this.#isLive), class: "live", onclick: () => this.#follow() }, "Live"),
            this.frame.session.may_change &&
                h("button", { type: "button", onclick: () => this.frame.ask(this.#send(null)) }, "New message"),
        );
    }

    #status(known: Topic | null): Piece {
        const end = known?.partitions[this.#partition]?.end;
        const isBusy = this.#work !== null && !this.#isLive;
        const scope = (known?.partition_count ?? 1) > 1 ? ` in partition ${this.#partition} only` : "";
        const text =
            this.#problem ||
            (this.#contains !== ""
                ? `${number(this.#read)} read, ${number(this.#entries.length)} found${scope}`
                : this.#entries.length === 0
                  ? isBusy
                      ? "Reading…"
                      : "No messages here"
                  : `${number(this.#entries[0]!.offset)} to ${number(this.#entries.at(-1)!.offset)}` +
                    `${end === undefined ? "" : ` of ${number(end)}`}`);
        return h(
            "div",
            { class: "status" },
            h("span", { role: "status", class: this.#problem ? "bad" : "" }, text),
            isBusy && this.#contains !== "" && h("button", { class: "quiet", onclick: () => this.#stop() }, "Stop"),
            !isBusy && this.#entries.length > 0 && h("button", { class: "quiet", onclick: () => void this.#save() }, "Save"),
        );
    }

    #list(): Piece {
        const first = this.#entries[0];
        return h(
            "ol",
            { class: "entries", onkeydown: (event: KeyboardEvent) => this.#walk(event) },
            first !== undefined &&
                first.offset > this.#start &&
                this.#contains === "" &&
                h("li", { key: "older" }, h("button", { class: "more", onclick: () => void this.#older(first.offset) }, "Older")),
            this.#entries.map(entry =>
                h(
                    "li",
                    { key: entry.offset },
                    h(
                        "button",
                        {
                            class: "entry",
                            "aria-current": entry.offset === this.#chosen?.offset ? "true" : null,
                            onclick: () => void this.#choose(entry.offset),
                        },
                        h("span", { class: "offset" }, number(entry.offset)),
                        entry.key && h("span", { class: "key" }, preview(entry.key)),
                        h("span", { class: "value" }, entry.tombstone ? h("em", null, "tombstone") : preview(entry.value)),
                        h("time", null, time(entry.time)),
                    ),
                ),
            ),
        );
    }

    #more(): Child {
        return this.#next !== null && !this.#atEnd && this.#work === null && this.#entries.length > 0
            ? h(
                  "button",
                  { class: "more", onclick: () => void this.#load(this.#next!) },
                  this.#contains === "" ? "Newer" : "Continue search",
              )
            : null;
    }

    #detail(entry: Entry): Piece {
        const forms: Form[] = ["json", "text", "hex"];
        const pieces =
            this.#form === "json" && entry.value.text !== null && entry.value.text.length <= colouredChars ? json(entry.value.text) : null;
        const parts = [entry.key, entry.value, ...entry.headers.map(header => header.value)];
        const isCut = parts.some(part => (part?.bytes ?? 0) > shownBytes);
        const size = entry.tombstone ? "tombstone" : count(entry.value.bytes, "byte");
        return h(
            "article",
            { class: "card detail", "aria-label": `Message ${entry.offset}` },
            h(
                "header",
                null,
                h("button", { class: "quiet back", onclick: () => this.#close() }, "‹ Messages"),
                h("h2", null, `offset ${number(entry.offset)}`),
                h("span", { class: "facts" }, `segment ${entry.segment}, ${size}`),
                h(
                    "div",
                    { class: "choice", role: "group", "aria-label": "Shown as" },
                    forms.map(one =>
                        h(
                            "button",
                            {
                                "aria-pressed": String(this.#form === one),
                                onclick: () => {
                                    this.#form = one;
                                    this.frame.refresh();
                                },
                            },
                            one,
                        ),
                    ),
                ),
            ),
            h(
                "dl",
                null,
                h(
                    "div",
                    null,
                    h("dt", null, "time"),
                    h("dd", null, Number.isNaN(new Date(entry.time).getTime()) ? entry.time : new Date(entry.time).toISOString()),
                ),
                entry.key && h("div", null, h("dt", null, "key"), h("dd", null, said(entry.key, this.#form))),
                entry.headers.map((header, index) =>
                    h(
                        "div",
                        { key: `header ${index}` },
                        h("dt", null, header.name),
                        h("dd", null, header.value === null ? "null" : said(header.value, this.#form)),
                    ),
                ),
            ),
            h(
                "pre",
                { tabindex: "0", "aria-label": "Value" },
                pieces?.map(piece => (piece.kind === "" ? piece.text : h("span", { class: piece.kind }, piece.text))) ??
                    said(entry.value, this.#form),
            ),
            isCut && h("p", { class: "wait" }, `The first ${number(shownBytes)} bytes are shown.`),
            h(
                "footer",
                null,
                h("button", { onclick: () => void this.#copy(entry.value.text ?? entry.value.base64 ?? "", "The value") }, "Copy"),
                h(
                    "button",
                    { onclick: () => void this.#copy(`${location.origin}${this.#address(entry.offset)}`, "A link to this message") },
                    "Copy link",
                ),
                this.frame.session.may_change && !isCut && h("button", { onclick: () => this.frame.ask(this.#send(entry)) }, "Send again…"),
            ),
        );
    }

    /** Reloads the list with the current filters. */
    #ask(from = this.#from): void {
        this.#from = from;
        this.#chosen = null;
        this.#chosenOffset = null;
        history.replaceState(null, "", this.#address(null));
        this.#isLive = false;
        void this.#load();
    }

    #address(offset: number | null): string {
        const from = offset === null ? this.#from : String(Math.max(0, offset - 10));
        const query = new URLSearchParams({
            topic: this.#topic,
            partition: String(this.#partition),
            from,
            ...(this.#contains && offset === null ? { contains: this.#contains } : {}),
            ...(offset === null ? {} : { offset: String(offset) }),
        });
        return `/messages?${query.toString()}`;
    }

    #question(from: string | number, more: Record<string, string | number>): string {
        const place = String(from);
        return path(["topics", this.#topic, "entries"], {
            partition: this.#partition,
            contains: this.#contains,
            ...(place.startsWith("t") ? { time: place.slice(1) } : { from: place }),
            ...more,
        });
    }

    /** Loads one page. A search may take several requests, and shows its progress between them. */
    async #load(next: number | null = null): Promise<void> {
        this.#work?.abort();
        const work = (this.#work = new AbortController());
        this.#problem = "";
        if (next === null) {
            this.#entries = [];
            this.#read = 0;
            this.#next = null;
        }

        let place: string | number = next ?? this.#from;
        let found = 0;
        this.frame.refresh();
        try {
            do {
                const answer: Entries = await ask<Entries>(this.#question(place, { limit: pageSize - found, value_bytes: previewBytes }), {
                    signal: work.signal,
                });
                this.#take(answer);
                found += answer.entries.length;
                place = answer.next;
                this.frame.refresh();
            } while (!this.#atEnd && found < pageSize && this.#contains !== "");
        } catch (problem) {
            this.#problem = work.signal.aborted ? "" : (problem as Error).message;
        }

        if (this.#work === work) {
            this.#work = null;
            if (this.#chosenOffset !== null) {
                await this.#choose(this.#chosenOffset);
            }

            this.frame.refresh();
        }
    }

    #take(answer: Entries): void {
        this.#entries = [...this.#entries, ...answer.entries].slice(-keptMax);
        this.#start = answer.start;
        this.#read += answer.read;
        this.#next = answer.next;
        this.#atEnd = answer.at_end;
    }

    async #older(before: number): Promise<void> {
        const from = Math.max(this.#start, before - pageSize);
        try {
            const answer = await ask<Entries>(this.#question(from, { limit: before - from, value_bytes: previewBytes }));
            this.#entries = [...answer.entries.filter(entry => entry.offset < before), ...this.#entries].slice(0, keptMax);
        } catch (problem) {
            this.frame.tell((problem as Error).message, true);
        }

        this.frame.refresh();
    }

    /** Toggles live tailing. */
    #follow(): void {
        this.#isLive = !this.#isLive;
        this.#work?.abort();
        this.#work = null;
        if (this.#isLive) {
            const work = (this.#work = new AbortController());
            void this.#poll(work);
        }

        this.frame.refresh();
    }

    async #poll(work: AbortController): Promise<void> {
        let place: string | number = this.#atEnd && this.#next !== null ? this.#next : "-20";
        if (place === "-20") {
            this.#entries = [];
        }

        while (!work.signal.aborted) {
            try {
                // The first response must not wait, so that an empty partition shows as empty at once.
                const query = { limit: pageSize, value_bytes: previewBytes, wait_ms: place === "-20" ? 0 : 5000 };
                const answer: Entries = await ask<Entries>(this.#question(place, query), { signal: work.signal });
                place = answer.next;
                this.#problem = "";
                this.#take(answer);
            } catch (problem) {
                this.#problem = work.signal.aborted ? "" : (problem as Error).message;
            }

            this.frame.refresh();
            const list = document.querySelector(".entries");
            if (this.#chosen === null && list !== null) {
                queueMicrotask(() => queueMicrotask(() => list.scrollTo(0, list.scrollHeight)));
            }

            await new Promise(resolve => setTimeout(resolve, this.#problem ? 1000 : this.#atEnd ? 100 : 0));
        }
    }

    #stop(): void {
        this.#work?.abort();
        this.#work = null;
        this.frame.refresh();
    }

    async #choose(offset: number): Promise<void> {
        this.#chosenOffset = offset;
        try {
            const answer = await ask<Entries>(
                path(["topics", this.#topic, "entries"], { partition: this.#partition, from: offset, limit: 1, value_bytes: shownBytes }),
            );
            if (this.#chosenOffset === offset) {
                this.#chosen = answer.entries[0] ?? null;
            }
        } catch (problem) {
            this.frame.tell((problem as Error).message, true);
        }

        this.frame.refresh();
    }

    #close(): void {
        const offset = this.#chosen?.offset;
        this.#chosen = null;
        this.#chosenOffset = null;
        this.frame.refresh();
        queueMicrotask(() => queueMicrotask(() => this.#button(offset)?.focus()));
    }

    #button(offset: number | undefined): HTMLElement | undefined {
        return document.querySelectorAll<HTMLElement>("button.entry")[this.#entries.findIndex(entry => entry.offset === offset)];
    }

    /** Arrow keys move the selection. */
    #walk(event: KeyboardEvent): void {
        const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
        const buttons = [...document.querySelectorAll<HTMLElement>("button.entry")];
        const next = buttons[buttons.indexOf(document.activeElement as HTMLElement) + step];
        if (step !== 0 && next !== undefined) {
            event.preventDefault();
            next.focus();
            next.click();
        }
    }

    async #copy(text: string, what: string): Promise<void> {
        try {
            await navigator.clipboard.writeText(text);
            this.frame.tell(`${what} was copied`);
        } catch {
            this.frame.tell("The clipboard is available only over HTTPS or on localhost", true);
        }
    }

    /** Downloads the listed records as JSON Lines, with untruncated values. */
    async #save(): Promise<void> {
        const wanted = new Set(this.#entries.map(entry => entry.offset));
        const lines: string[] = [];
        let place = this.#entries[0]!.offset;
        try {
            while (lines.length < wanted.size) {
                const answer = await ask<Entries>(this.#question(place, { limit: 500, value_bytes: shownBytes * 16 }));
                lines.push(...answer.entries.filter(entry => wanted.has(entry.offset)).map(entry => `${JSON.stringify(entry)}\n`));
                place = answer.next;
                if (answer.at_end) {
                    break;
                }
            }
        } catch (problem) {
            this.frame.tell((problem as Error).message, true);
            return;
        }

        const anchor = document.createElement("a");
        anchor.href = URL.createObjectURL(new Blob(lines, { type: "application/x-ndjson" }));
        anchor.download = `${this.#topic}-${this.#partition}.jsonl`;
        anchor.click();
        URL.revokeObjectURL(anchor.href);
    }

    #send(entry: Entry | null): Piece {
        return sendForm(this.frame, this.#topic, entry && { entry, partition: this.#partition }, topic => {
            if (!this.#isLive && topic === this.#topic) {
                void this.#load();
            }
        });
    }
}

function data(value: Bytes): Uint8Array {
    return value.text !== null
        ? new TextEncoder().encode(value.text)
        : Uint8Array.from(atob(value.base64 ?? ""), char => char.charCodeAt(0));
}

const said = (value: Bytes, as: Form): string => (as === "hex" || value.text === null ? hex(data(value)) : value.text);
