// The HTTP API's response types and client functions.

/** A 64-bit ID. It is a string of digits if a JavaScript number would round it. */
export type Id = number | string;

export interface Session {
    node: Id;
    name: string;
    cluster: string;
    version: string;
    user: string | null;
    needs_login: boolean;
    may_change: boolean;
    is_open: boolean;
    has_sign_in: boolean;
    display_name: string | null;
    groups: string[];
    problem: string | null;
    /** The allowed operations. */
    rights: Record<"cluster" | "topic" | "group" | "transaction", string[]>;
}
export interface Node {
    id: Id;
    name: string;
    status: string;
    client_address: string;
    is_live: boolean;
    segments_led: number;
    replicas: number;
    lacking: number | null;
    damaged: number | null;
    raft_role: string;
    rack?: string;
    condition?: string;
    problem?: string;
}
export interface Tier {
    objects: number;
    bytes: number;
    pending_segments: number;
    pending_bytes: number;
    problems: string[];
    ownership_conflict?: string;
}

export interface Repair {
    waiting: number;
    under_way: number;
    done: number;
    bytes_copied: number;
}
export interface Zone {
    rack: string;
    can_be_lost: boolean;
    reasons: string[];
}
export interface Balancing {
    moved_replicas: number;
    moved_bytes: number;
    pending_replicas: number;
    pending_bytes: number;
}
export interface Cluster {
    cluster: {
        answered_by: Id;
        raft: { leader: Id | null };
        nodes: Node[];
        topics: number;
        segments: number;
        under_replicated_segments: number;
        unavailable?: { segments: number; ranges: { topic: string }[] };
        repair: Repair | null;
        warnings?: string[];
        tier?: Tier;
        zones?: Zone[];
        misplaced_segments?: number;
        balancing?: Balancing;
    };
    figures: { node: Id; disk_free: number | null; disk_size: number | null; uptime: number; version: string | null }[];
    rate: number | null;
    offline_partitions: number;
    isolation: string | null;
}
export interface Segment {
    segment: number;
    status: string;
    base: number;
    entries: number;
    leader: Id;
    replicas: Id[];
}
export interface Partition {
    partition: number;
    start: number;
    end: number;
    earlier: number;
    segments: Segment[];
    bytes: number | null;
    compaction: Compaction | null;
}
export interface Compaction {
    clean_end: number;
    running_on?: Id;
    last_pass?: { finished_at: number; duration_ms: number; kept: number; removed: number };
}
export type Settings = Record<string, number | string | null>;
export interface Schedule {
    target: string;
    pending: number;
    next_due: number | null;
    overdue_ms: number;
    is_complete: boolean;
    problem: string | null;
}
export interface Topic {
    schedule?: Schedule | null;
    name: string;
    id: Id;
    partition_count: number;
    entries: number;
    bytes: number | null;
    retention_ms: number | null;
    retention_bytes: Id | null;
    cleanup_policy: string;
    traits: string[];
    under_replicated: number;
    rate: number | null;
    groups: number;
    dead_letter_groups: number | null;
    partitions: Partition[];
    settings: Settings | null;
    own_settings: Settings | null;
    configs: { name: string; value: string | null; own: boolean }[] | null;
}
export interface Topics {
    topics: Topic[];
    total: number;
    next: string | null;
    complete: boolean;
}
export interface Bytes {
    text: string | null;
    base64: string | null;
    bytes: number;
    /** The decoded form. Present only if the bytes carry a schema ID or GUID. */
    decoded?: { schema_id: number | null; type: string | null; json: string | null; problem: string | null; message_type?: string };
}
export interface Entry {
    offset: number;
    time: number;
    segment: number;
    key: Bytes | null;
    value: Bytes;
    tombstone: boolean;
    headers: { name: string; value: Bytes | null }[];
}
export interface Entries {
    partition: number;
    start: number;
    entries: Entry[];
    next: number;
    read: number;
    at_end: boolean;
    open_transaction_at?: number;
}
export interface GroupPartition {
    partition: number;
    position: number;
    end: number;
    lag: number;
    in_flight: number;
}
export interface Group {
    topic: string;
    group: string;
    kafka: boolean;
    members: number | null;
    lag: number;
    behind: number | null;
    in_flight: number;
    history: (number | null)[];
    partitions: GroupPartition[];
    open_letters: number | null;
    oldest_letter_time: number | null;
    oldest_record_time: number | null;
    nears_retention: boolean;
    lost_records: number;
}
export type GroupInTopic = Pick<Group, "group" | "topic" | "kafka">;
export interface Groups {
    groups: Group[];
    total: number;
    group_count: number;
    groups_behind: number;
    open_letters: number;
    lag: number;
    times: number[];
    complete: boolean;
}
export interface GroupOffset {
    topic: string;
    partition: number;
    offset: number | null;
    end: number | null;
    lag: number | null;
    member_id: string | null;
    blocked_by?: string;
}
export interface GroupDetail {
    group: string;
    kind: string;
    state: string | null;
    assignor: string | null;
    members: { member_id: string; instance_id: string | null; client_id: string; host: string }[];
    offsets: GroupOffset[];
    queue?: Queue;
}
export interface Queue {
    in_flight: number;
    retrying: number;
    archiving: number;
    has_dead_letter_topic: boolean;
    orders_by_key?: boolean;
    waiting?: WaitingRecords[];
}
export interface WaitingRecords {
    partition: number;
    records: number;
    is_at_limit: boolean;
    keys: { offset: number; delivery_count: number; waiting: number }[];
}
export interface QueueStatus {
    is_paused: boolean;
    dead_letters: { topic: string; count: number; oldest_time: number | null; is_complete: boolean; is_kept: boolean } | null;
    retries: RetryingRecord[];
}
export interface RetryingRecord {
    partition: number;
    offset: number;
    delivery_count: number;
    next_attempt_time: number | null;
    waiting: number;
    last_error?: string;
}
export interface GroupDetails {
    groups: GroupDetail[];
}
export interface Offsets {
    partitions: { partition: number; offset: number; end: number; previous: number | null }[];
}
export interface Transaction {
    transactional_id: string;
    state: string;
    producer_id: Id;
    epoch: number;
    timeout_ms: number;
    age_ms: number | null;
    topics: { topic: string; partitions: number[] }[];
}
export interface Subject {
    subject: string;
    type: string | null;
    settings: { compatibility: string | null };
    versions: { version: number; id: number; deleted: boolean }[];
}
export interface Subjects {
    defaults: Subject["settings"];
    subjects: Subject[];
}
export interface FoundSchema {
    /** The schema's `text` is base64-encoded. */
    schema: { type: string; text: string; references: { name: string; subject: string; version: number; id: number }[] } | null;
}
export interface User {
    name: string;
    is_administrator: boolean;
    mechanisms: string[];
    login_by?: string;
    rejects_tokens?: boolean;
    sent_bytes_max: number | null;
    received_bytes_max: number | null;
}
export interface Grant {
    user: string;
    operation: string;
    resource: string;
    name: string;
    is_prefix: boolean;
    host: string;
    is_denied: boolean;
    is_user?: boolean;
}
export interface Access {
    mode: string;
    users: User[];
    grants: Grant[];
}
export interface Events {
    events: { at: number; kind: string; text: string; node: Id | null; topic: string | null; count: number }[];
}
export interface Table<T> {
    rows: T[];
    total: number;
}
export interface Failure {
    error: string;
}

/** A live document, which is undefined until it arrives. */
export type Loading<T> = T | Failure | undefined;

export const isLoaded = <T extends object>(document: Loading<T>): document is T => document !== undefined && !("error" in document);

/** A failed API request. The status is 0 if the node is unreachable. */
export class Refusal extends Error {
    constructor(
        readonly status: number,
        message: string,
    ) {
        super(message);
    }
}

/** Builds an API path, URL-encoding its segments and query parameters. */
export function path(parts: (string | number)[], query: Record<string, string | number | null | undefined> = {}): string {
    const words = Object.entries(query).filter(([, value]) => value !== null && value !== undefined && value !== "");
    const search = new URLSearchParams(words.map(([name, value]) => [name, String(value)])).toString();
    return parts.map(part => encodeURIComponent(part)).join("/") + (search ? `?${search}` : "");
}

/** The fields that hold IDs or settings. The console compares and displays them, but does not calculate with them. */
const exactFields =
    /"(?:id|node|leader|replicas|answered_by|running_on|producer_id|retention_bytes|segment_bytes|segment_entries)":\[?[\d,]+/gu;

/** Parses a response without rounding its IDs. The pattern cannot match inside a JSON string, where every quote is escaped. */
export function parseExact(json: string): unknown {
    const quote = (digits: string): string => (Number.isSafeInteger(Number(digits)) ? digits : `"${digits}"`);
    return JSON.parse(json.replace(exactFields, field => field.replace(/\d+/gu, quote)));
}

/** Sends an API request and returns the JSON response. */
export async function ask<T>(what: string, options: { method?: string; body?: unknown; signal?: AbortSignal } = {}): Promise<T> {
    let response: Response;
    try {
        response = await fetch(`/api/v1/${what}`, {
            method: options.method ?? "GET",
            signal: options.signal ?? null,
            ...(options.method ? { headers: { "Content-Type": "application/json" }, body: JSON.stringify(options.body ?? {}) } : {}),
        });
    } catch (problem) {
        throw options.signal?.aborted ? problem : new Refusal(0, "This node is unreachable.");
    }

    const answer = parseExact(await response.text()) as T | Failure;
    if (!response.ok) {
        throw new Refusal(response.status, (answer as Failure).error);
    }

    return answer as T;
}

/** Executes an administrative command of the native protocol. */
export const admin = <T>(command: string, body: object): Promise<T> => ask<T>(`admin/${command}`, { method: "POST", body });

/**
 * Subscribes to changes of API documents, and reconnects automatically. Hidden tabs disconnect, because a browser allows only six
 * connections per host.
 */
export class Live {
    #source: EventSource | null = null;
    #again = 0;
    #isClosed = false;

    constructor(
        private readonly documents: string[],
        private readonly told: (index: number, document: unknown) => void,
        private readonly answers: (does: boolean) => void,
        private readonly renew: () => Promise<void>,
    ) {
        document.addEventListener("visibilitychange", this.#look);
        this.#look();
    }

    close(): void {
        this.#isClosed = true;
        document.removeEventListener("visibilitychange", this.#look);
        this.#end();
    }

    readonly #look = (): void => {
        if (document.hidden || this.#isClosed) {
            this.#end();
        } else if (this.#source === null) {
            this.#open();
        }
    };

    #end(): void {
        clearTimeout(this.#again);
        this.#source?.close();
        this.#source = null;
    }

    #open(): void {
        this.#end();
        const source = new EventSource(`/api/v1/live?${this.documents.map(one => `of=${encodeURIComponent(one)}`).join("&")}`);
        this.#source = source;
        this.documents.forEach((_, index) =>
            source.addEventListener(String(index), event => {
                this.answers(true);
                this.told(index, parseExact((event as MessageEvent<string>).data));
            }),
        );
        source.addEventListener("expired", () => {
            // The renewal closes this subscription if the session has ended, so that no documents are requested without a login.
            this.#end();
            this.#again = window.setTimeout(() => void this.renew().then(this.#look), 100);
        });
        source.onerror = () => {
            this.answers(false);
            this.#end(); // EventSource does not retry after an HTTP error, so reconnect manually.
            this.#again = window.setTimeout(this.#look, 1000);
        };
    }
}
