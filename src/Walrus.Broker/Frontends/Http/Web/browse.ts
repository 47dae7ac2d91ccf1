import { ask, path, type Entries, type Entry, type Topic } from "./api.js";

const pageSize = 100;
const keptMax = 1000;
const previewBytes = 300;
const concurrentRequests = 4;

export type Row = Entry & { partition: number };

/** The filters of the message list. `from` is `newest`, `start`, an offset, or `t` followed by a Unix time in milliseconds. */
export interface Query {
    topic: string;
    /** Null selects all partitions. */
    partition: number | null;
    from: string;
    contains: string;
    /** The field to search: `key`, `header`, `value`, or empty for all. */
    in: string;
    /** These three match exactly. All filters must match. */
    key: string;
    header: string;
    field: string;
    until: number | null;
}

/** The read position in one partition. `next` is null until the first response for that partition. */
interface Cursor {
    partition: number;
    start: number;
    next: number | null;
    atEnd: boolean;
}

export const keyOf = (row: { partition: number; offset: number }): string => `${row.partition}:${row.offset}`;

/** Reads and searches the partitions of one query, and merges their records by time. */
export class Browser {
    rows: Row[] = [];
    /** The number of records that the broker has scanned. */
    scanned = 0;
    /** The offset of the open transaction at which the read has stopped, by partition. */
    readonly openTransactions = new Map<number, number>();
    #cursors: Cursor[] = [];
    /** The lowest offset that `older` has read in each partition. Compaction can leave such a range without records. */
    readonly #lowest = new Map<number, number>();

    constructor(
        readonly query: Query,
        private readonly changed: () => void,
    ) {}

    get isSearch(): boolean {
        const { contains, key, header, field, until } = this.query;
        return contains + key + header + field !== "" || until !== null;
    }

    get partitions(): number {
        return this.#cursors.length;
    }

    get hasNewer(): boolean {
        return this.#cursors.some(cursor => !cursor.atEnd);
    }

    get hasOlder(): boolean {
        return !this.isSearch && this.#cursors.some(cursor => this.#firstOf(cursor) > cursor.start);
    }

    /** The number of offsets that are still to be scanned. */
    remaining(topic: Topic): number {
        const left = (cursor: Cursor): number => {
            const partition = topic.partitions[cursor.partition];
            return cursor.atEnd || partition === undefined ? 0 : Math.max(0, partition.end - (cursor.next ?? partition.start));
        };
        return this.#cursors.reduce((sum, cursor) => sum + left(cursor), 0);
    }

    /** Loads the next page. A search continues until it has a page of matches or has reached the end of every partition. */
    async more(signal: AbortSignal): Promise<void> {
        if (this.#cursors.length === 0) {
            const count =
                this.query.partition === null ? (await ask<Topic>(path(["topics", this.query.topic]), { signal })).partition_count : 0;
            this.#track(count);
        }

        let found = 0;
        do {
            const open = this.#cursors.filter(cursor => !cursor.atEnd);
            await this.#each(open, async cursor => {
                const matches = this.isSearch && found >= pageSize ? 0 : await this.#advance(cursor, this.#share, 0, signal);
                found += matches;
            });
        } while (this.isSearch && found < pageSize && this.hasNewer);
    }

    async older(signal: AbortSignal): Promise<void> {
        await this.#each(this.#cursors, async cursor => {
            const before = this.#firstOf(cursor);
            const from = Math.max(cursor.start, before - this.#share);
            if (from < before) {
                // A page ends early if its records are slow to decode.
                const older: Entry[] = [];
                for (let next = from; next < before; ) {
                    const page = await this.#read(cursor.partition, String(next), { limit: before - next }, signal);
                    older.push(...page.entries.filter(entry => entry.offset < before));
                    next = page.at_end ? before : page.next;
                }

                this.#lowest.set(cursor.partition, from);
                this.#add(cursor.partition, older, false);
            }
        });
    }

    /** Reads new records. A single partition is long-polled. With several, reads only those that `topic` shows to have new records. */
    async poll(topic: Topic | null, signal: AbortSignal): Promise<void> {
        this.#track(topic?.partition_count ?? 0);
        const isSingle = this.#cursors.length === 1;
        const due = this.#cursors.filter(cursor => isSingle || (topic?.partitions[cursor.partition]?.end ?? 0) > (cursor.next ?? 0));
        await this.#each(due, async cursor => void (await this.#advance(cursor, pageSize, isSingle ? 5000 : 0, signal)));
    }

    /** Reads the listed records again, with values of up to `valueBytes`. */
    async whole(valueBytes: number): Promise<Row[]> {
        const wanted = new Set(this.rows.map(keyOf));
        const rows: Row[] = [];
        for (const { partition } of this.#cursors) {
            let left = this.rows.filter(row => row.partition === partition).map(row => row.offset);
            while (left.length > 0) {
                const page = await this.#read(partition, String(Math.min(...left)), { limit: left.length, value_bytes: valueBytes });
                rows.push(...page.entries.map(entry => ({ ...entry, partition })).filter(row => wanted.has(keyOf(row))));
                left = page.at_end ? [] : left.filter(offset => offset >= page.next);
            }
        }

        return rows;
    }

    /** The number of records to read from each partition for one page. */
    get #share(): number {
        return Math.max(10, Math.ceil((this.query.from === "newest" ? pageSize / 2 : pageSize) / this.#cursors.length));
    }

    #track(count: number): void {
        const partitions = this.query.partition === null ? Array.from({ length: count }, (_, index) => index) : [this.query.partition];
        this.#cursors.push(...partitions.slice(this.#cursors.length).map(partition => ({ partition, start: 0, next: null, atEnd: false })));
    }

    #firstOf(cursor: Cursor): number {
        const shown = this.rows.filter(row => row.partition === cursor.partition).map(row => row.offset);
        return Math.min(cursor.next ?? 0, this.#lowest.get(cursor.partition) ?? Infinity, ...shown);
    }

    async #each(cursors: Cursor[], work: (cursor: Cursor) => Promise<void>): Promise<void> {
        const queue = cursors.values();
        const worker = async (): Promise<void> => {
            for (const cursor of queue) {
                await work(cursor);
            }
        };
        await Promise.all(Array.from({ length: concurrentRequests }, worker));
    }

    async #advance(cursor: Cursor, limit: number, waitMilliseconds: number, signal: AbortSignal): Promise<number> {
        const first = this.query.from === "newest" ? `-${this.#share}` : this.query.from;
        // With one record to spare, the read of the newest records reaches the end and reports an open transaction there.
        const spare = cursor.next === null && this.query.from === "newest" ? 1 : 0;
        const options = { limit: limit + spare, wait_ms: waitMilliseconds };
        const page = await this.#read(cursor.partition, String(cursor.next ?? first), options, signal);
        cursor.atEnd = page.at_end || (cursor.next === null && this.query.from === "newest" && page.read >= this.#share);
        cursor.start = Math.max(cursor.start, page.start);
        cursor.next = page.next;
        this.openTransactions.delete(cursor.partition);
        if (page.open_transaction_at !== undefined) {
            this.openTransactions.set(cursor.partition, page.open_transaction_at);
        }

        this.scanned += page.read;
        this.#add(cursor.partition, page.entries, true);
        return page.entries.length;
    }

    #read(partition: number, from: string, more: Record<string, number>, signal?: AbortSignal): Promise<Entries> {
        const { topic, contains, key, header, field, until } = this.query;
        const place = from.startsWith("t") ? { time: from.slice(1) } : { from };
        const search = { contains, in: this.query.in, key, header, field };
        const since = until !== null && this.query.from.startsWith("t") ? this.query.from.slice(1) : null;
        const form = { value_bytes: previewBytes, protobuf: "standard" };
        return ask<Entries>(
            path(["topics", topic, "entries"], { partition, ...search, since, until, ...place, ...form, ...more }),
            signal ? { signal } : {},
        );
    }

    #add(partition: number, entries: Entry[], areNewer: boolean): void {
        const rows = [...this.rows, ...entries.map(entry => ({ ...entry, partition }))];
        rows.sort((a, b) => (this.#cursors.length > 1 && a.time - b.time) || a.partition - b.partition || a.offset - b.offset);
        this.rows = areNewer ? rows.slice(-keptMax) : rows.slice(0, keptMax);
        if (areNewer && rows.length > keptMax) {
            this.#lowest.clear();
        }

        // The newest records were dropped to fit the list. Rewind their partitions, so that the next page reads them again.
        for (const row of areNewer ? [] : rows.slice(keptMax)) {
            const cursor = this.#cursors.find(one => one.partition === row.partition)!;
            cursor.next = Math.min(cursor.next!, row.offset);
            cursor.atEnd = false;
        }

        this.changed();
    }
}
