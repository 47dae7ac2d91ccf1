import { ask, path } from "./api.js";
import { lettersPath, type Letter, type LetterFilter, type LetterList, type QueueName, type Reason } from "./letter-api.js";

const lettersPerRead = 500;

/** The open letters that matched a filter when the search began. It counts all of them, and reads as many as the pages need. */
export class LetterSearch {
    /** The dead-letter topic. Empty until the first response. */
    topic = "";
    total = 0;
    reasons: Reason[] = [];
    letters: Letter[] = [];
    ends: number[] = [];
    isCounted = false;
    problem: string | null = null;
    readonly #work = new AbortController();
    #isReading = false;

    constructor(
        private readonly queue: QueueName,
        readonly filter: Omit<LetterFilter, "letters">,
        private readonly changed: () => void,
    ) {
        void this.#run(() => this.#count());
    }

    get isReading(): boolean {
        return this.#isReading;
    }

    stop(): void {
        this.#work.abort();
    }

    /** Reads further letters, unless there are `wanted` already. */
    async readUpTo(wanted: number): Promise<void> {
        if (!this.#isReading && this.letters.length < Math.min(wanted, this.total)) {
            await this.#run(() => this.#readMore(wanted));
        }
    }

    async #run(operation: () => Promise<void>): Promise<void> {
        this.#isReading = true;
        this.problem = null;
        try {
            await operation();
        } catch (problem) {
            this.problem = (problem as Error).message;
        }

        this.#isReading = false;
        this.changed();
    }

    /** A request scans for a few seconds, so the counts of a long list arrive in steps. */
    async #count(): Promise<void> {
        let until: number[] | null = null;
        do {
            const step: LetterList = await this.#list(until, lettersPerRead - this.letters.length);
            this.topic = step.topic;
            this.ends = step.ends;
            this.total += step.total;
            this.reasons = merged([...this.reasons, ...step.reasons]);
            this.letters.push(...step.letters);
            until = step.until;
            this.changed();
        } while (until !== null);

        this.isCounted = true;
    }

    async #readMore(wanted: number): Promise<void> {
        let until: number[] | null = this.#afterLastLetter();
        while (until !== null && this.letters.length < wanted) {
            const step: LetterList = await this.#list(until, lettersPerRead);
            this.letters.push(...step.letters);
            until = step.until;
        }
    }

    /** A continuation has each partition's end, then -1, and then the offset at which each partition continues. */
    #afterLastLetter(): number[] {
        const last = this.letters.at(-1)?.id ?? { partition: 0, offset: -1 };
        return [...this.ends, -1, ...this.ends.slice(0, last.partition), last.offset + 1];
    }

    #list(until: number[] | null, limit: number): Promise<LetterList> {
        const query = { ...this.filter, limit, until: until?.join(",") };
        return ask<LetterList>(path(lettersPath(this.queue), query), { signal: this.#work.signal });
    }
}

/** Adds up the counts of each pattern, and puts the most frequent first. */
function merged(reasons: Reason[]): Reason[] {
    const byPattern = new Map<string | null, Reason>();
    for (const reason of reasons) {
        const known = byPattern.get(reason.pattern) ?? { ...reason, count: 0 };
        byPattern.set(reason.pattern, {
            pattern: reason.pattern,
            count: known.count + reason.count,
            first_time: Math.min(known.first_time, reason.first_time),
            last_time: Math.max(known.last_time, reason.last_time),
        });
    }

    return [...byPattern.values()].sort((a, b) => b.count - a.count);
}
