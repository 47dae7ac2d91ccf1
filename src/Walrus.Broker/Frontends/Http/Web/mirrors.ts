import { isLoaded, path, type Loading, type Table } from "./api.js";
import { h, type Child } from "./dom.js";
import { count, number, rate } from "./format.js";
import { ListView } from "./list.js";
import { link, note, pending, topicLink, type Frame, type Page } from "./page.js";

interface Mirror {
    topic: string;
    source: string;
    partitions: number;
    end: number;
    rate: number | null;
    is_promoted: boolean;
}

/** Lists the topics that a mirror has copied into this cluster. */
export class MirrorsPage implements Page {
    readonly title = "Mirrors";
    readonly #list: ListView;

    constructor(frame: Frame) {
        this.#list = new ListView(frame, "name");
    }

    documents(): string[] {
        return [path(["tables", "mirrors"], this.#list.query)];
    }

    view([mirrors]: [Loading<Table<Mirror>>]): Child {
        if (!isLoaded(mirrors)) {
            return pending(mirrors);
        }

        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, count(mirrors.total, this.#list.isFiltered ? "matching topic" : "mirrored topic")),
                this.#list.toolbar("Find topics or sources", null),
            ),
            note("“walrus-cli mirror” copies topics from another cluster. Only it knows the source's offsets, and so the current lag."),
            this.#list.table("Mirrors", mirrors.rows, mirrors.total, mirror => mirror.topic, [
                ["Topic", "name", mirror => link(topicLink(mirror.topic), null, mirror.topic), "name"],
                ["Source cluster and topic ID", "name wide", mirror => mirror.source],
                ["Partitions", "number wide", mirror => number(mirror.partitions)],
                ["State", "nowrap", mirror => (mirror.is_promoted ? "promoted" : "read-only"), "state"],
                ["Sum of end offsets", "number wide", mirror => number(mirror.end)],
                ["Rate", "number", mirror => rate(mirror.rate), "rate"],
            ]),
        ];
    }
}
