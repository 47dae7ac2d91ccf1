import { admin, isLoaded, path, type Loading, type Table, type Transaction } from "./api.js";
import { h, type Child } from "./dom.js";
import { count, duration } from "./format.js";
import { ListView } from "./list.js";
import { form, link, note, pending, type Frame, type Page } from "./page.js";
import { mayChange, noneOf, whyNone } from "./rights.js";

export const transactionLink = (id: string): Child => link(`/${path(["transactions"], { id })}`, null, id);

/** Lists Kafka transactions, oldest first, or only that of one transactional ID. */
export class TransactionsPage implements Page {
    readonly title = "Transactions";
    readonly #list: ListView;

    constructor(
        private readonly frame: Frame,
        private readonly only: string | null,
    ) {
        this.#list = new ListView(frame, "age");
    }

    documents(): string[] {
        return [path(["tables", "transactions"], { ...this.#list.query, all: this.#list.get("all"), id: this.only })];
    }

    view([list]: [Loading<Table<Transaction>>]): Child {
        if (!isLoaded(list)) {
            return pending(list);
        }

        const showsAll = this.#list.get("all") === "true";
        const noun = `${this.#list.isFiltered ? "matching " : ""}${showsAll ? "transactional ID" : "open transaction"}`;
        const hint = "A Kafka producer with a transactional ID appears here while its transaction is open.";
        const toggle = (): void => this.#list.set({ all: showsAll ? "" : "true" });
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, list.total === 0 ? noneOf(this.frame.session, `${noun}s`) : count(list.total, noun)),
                this.only !== null && h("p", null, `Only ${this.only}. `, link("/transactions", null, "Show all")),
                this.#list.toolbar("Find by ID", null, h("button", { onclick: toggle }, `${showsAll ? "Hide" : "Show"} idle producers`)),
            ),
            list.total === 0 && note(whyNone(this.frame.session, "transaction", hint)),
            this.#table(list),
        ];
    }

    #table({ rows, total }: Table<Transaction>): Child {
        return this.#list.table("Transactions", rows, total, row => row.transactional_id, [
            ["Transactional ID", "name", row => row.transactional_id, "id"],
            ["State", "", row => row.state, "state"],
            ["Age", "number", row => (row.age_ms === null ? "" : duration(row.age_ms)), "age"],
            ["Timeout", "number wide", row => duration(row.timeout_ms)],
            ["Producer", "number wide", row => `${row.producer_id}, epoch ${row.epoch}`],
            ["Partitions", "wide", row => row.topics.map(topic => `${topic.topic} (${topic.partitions.length})`).join(", ")],
            [
                "Action",
                "",
                row =>
                    row.state === "Ongoing" &&
                    mayChange(this.frame.session, "cluster alter") &&
                    h("button", { onclick: () => this.#abort(row.transactional_id) }, "Abort"),
            ],
        ]);
    }

    #abort(id: string): void {
        const submit = async (): Promise<void> => {
            await admin("abort-transaction", { transactional_id: id });
            this.frame.tell(`Aborted the transaction of ${id}.`);
        };
        const warning = h("p", null, "Consumers will not get its records. The producer is fenced and has to be created again.");
        this.frame.ask(form(`Abort the transaction of ${id}`, warning, "Abort transaction", submit, this.frame, true));
    }
}
