import { admin, path, type Failure, type Transaction, type Transactions } from "./api.js";
import { h, type Child } from "./dom.js";
import { count, duration } from "./format.js";
import { form, link, type Frame, type Page } from "./page.js";
import { scrolling, table } from "./table.js";

const rowsMax = 200;

export const transactionLink = (id: string): Child => link(`/${path(["transactions"], { id })}`, null, id);

/** Lists Kafka transactions, oldest first, or only that of one transactional ID. */
export class TransactionsPage implements Page {
    readonly title = "Transactions";
    #showsAll = false;

    constructor(
        private readonly frame: Frame,
        private readonly only: string | null,
    ) {}

    documents(): string[] {
        return [path(["transactions"], { all: this.#showsAll ? "true" : null })];
    }

    view([list]: [Transactions | Failure | undefined]): Child {
        if (list === undefined || "error" in list) {
            return h("p", { class: "wait" }, list?.error ?? "Loading transactions…");
        }

        const rows = list.transactions
            .filter(row => this.only === null || row.transactional_id === this.only)
            .sort((left, right) => (right.age_ms ?? -1) - (left.age_ms ?? -1));
        const open = rows.filter(row => row.age_ms !== null).length;
        const toggle = (): void => {
            this.#showsAll = !this.#showsAll;
            this.frame.refresh();
        };
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, open === 0 ? "No open transactions" : count(open, "open transaction")),
                h("p", null, rows.length > rowsMax && `Showing the first ${rowsMax} of ${count(rows.length, "transactional ID")}`),
                this.only !== null && h("p", null, `Only ${this.only}. `, link("/transactions", null, "Show all")),
                h("button", { onclick: toggle }, this.#showsAll ? "Hide idle producers" : "Show idle producers"),
            ),
            rows.length === 0
                ? h("p", { class: "wait" }, "A Kafka producer with a transactional ID appears here while its transaction is open.")
                : scrolling("Transactions", this.#table(rows.slice(0, rowsMax))),
        ];
    }

    #table(rows: Transaction[]): ReturnType<typeof table> {
        return table(rows, row => row.transactional_id, [
            ["Transactional ID", "", row => row.transactional_id],
            ["State", "", row => row.state],
            ["Age", "number", row => (row.age_ms === null ? "" : duration(row.age_ms))],
            ["Timeout", "number wide", row => duration(row.timeout_ms)],
            ["Producer", "number wide", row => `${row.producer_id}, epoch ${row.epoch}`],
            ["Partitions", "wide", row => row.topics.map(topic => `${topic.topic} (${topic.partitions.length})`).join(", ")],
            [
                "Action",
                "",
                row =>
                    row.state === "Ongoing" &&
                    this.frame.session.may_change &&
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
