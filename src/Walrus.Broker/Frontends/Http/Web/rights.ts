import { path, type Failure, type Session } from "./api.js";

type Resource = keyof Session["rights"];

/** An operation on the cluster, or on the page's topic or group. On a page without one, any topic or group counts. */
export type Right = `${Resource} ${"read" | "write" | "create" | "delete" | "alter" | "describe"}${"" | "-configs"}`;

export function has({ rights }: Session, right: Right): boolean {
    const [resource, operation] = right.split(" ") as [Resource, string];
    return rights[resource].includes(operation);
}

/** Whether to offer a change that needs all these rights. */
export const mayChange = (session: Session, ...rights: Right[]): boolean =>
    session.may_change && rights.every(right => has(session, right));

export const mayCreateTopics = (session: Session): boolean => mayChange(session, "topic create") || mayChange(session, "cluster create");

/** The API path of the session, with the rights on the topic and group of the current page. */
export function sessionPath(): string {
    const query = new URLSearchParams(location.search);
    const nameOn = (page: string): string | null => (location.pathname === page ? query.get("name") : null);
    const subjectTopic = query.get("subject")?.replace(/-(key|value)$/u, "");
    return path(["session"], {
        topic: nameOn("/topics") ?? subjectTopic ?? (location.pathname === "/groups" ? null : query.get("topic")),
        group: nameOn("/groups") ?? query.get("group"),
    });
}

const clusterDocuments: [pattern: RegExp, right: Right, action: string][] = [
    [/^(cluster|events|trends)$/u, "cluster describe", "describe the cluster"],
    [/^nodes\//u, "cluster describe-configs", "see the settings of the nodes"],
    [/^tables\/(users|grants)\b/u, "cluster alter", "see users and grants"],
];

/** Stands in for a document that the node would deny. Requesting it would add a denial to the audit log at every reconnect. */
export function denialOf(session: Session, document: string): Failure | undefined {
    const denied = clusterDocuments.find(([pattern, right]) => pattern.test(document) && !has(session, right));
    return denied && { error: `${session.display_name ?? session.user} may not ${denied[2]}. That needs a grant.` };
}

const askForGrant = (session: Session, noun: string): string =>
    `No grant lets you see a ${noun}. Ask an administrator for one, for User:${session.user} or one of your groups.`;

/** A list omits what its reader may not see. Whoever may change the grants is told simply that it is empty. */
export const seesAll = (session: Session): boolean => has(session, "cluster alter") && has(session, "topic describe");

/** Explains an empty list that the grants filter. */
export function whyNone(session: Session, noun: "group" | "schema" | "transaction", otherwise: string): string {
    const mayDescribe = {
        group: has(session, "topic describe") && (has(session, "group describe") || has(session, "cluster describe")),
        schema: has(session, "topic describe"),
        transaction: has(session, "transaction describe"),
    };
    if (!mayDescribe[noun]) {
        return askForGrant(session, noun);
    }

    return seesAll(session) ? otherwise : `There is no ${noun} that your grants let you see. ${otherwise}`;
}

/** The heading of such a list. */
export const noneOf = (session: Session, nouns: string): string => (seesAll(session) ? `No ${nouns}` : `No visible ${nouns}`);

/** Explains an empty list of topics. */
export function whyNoTopics(session: Session, otherwise: string): string {
    if (!has(session, "topic describe")) {
        return askForGrant(session, "topic");
    }

    return mayCreateTopics(session) || !session.may_change ? otherwise : "There is no topic that your grants let you see.";
}
