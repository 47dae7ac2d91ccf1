import { ask, isLoaded, path, type Access, type Grant, type Loading, type Session, type Table, type User } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count } from "./format.js";
import { ListView } from "./list.js";
import { field, form, link, pending, select, type Frame, type Page } from "./page.js";
import type { Column } from "./table.js";

const operations = ["read", "write", "create", "delete", "alter", "describe", "describe-configs", "alter-configs", "all"];
const resources = ["topic", "group", "cluster", "transactional-id"];

const quota = (limit: number | null): string => (limit === null ? "—" : `${bytes(limit)}/s`);
const nameOf = (grant: Grant): string => `${grant.name}${grant.is_prefix ? "*" : ""}`;
const input = (name: string, props: Record<string, unknown> = {}): Piece =>
    h("input", { name, required: true, autocomplete: "off", spellcheck: "false", ...props });
const check = (name: string, text: string): Piece => h("label", { class: "check" }, h("input", { name, type: "checkbox" }), text);

function loginsOf({ mechanisms, login_by: only, rejects_tokens: rejectsTokens }: User): string {
    if (mechanisms.length === 0) {
        return only ?? "nothing: run users login-by";
    }

    return only === undefined || (only === "token" && rejectsTokens) ? "password" : `password or ${only}`;
}

/** Returns why a new grant may have no effect, or null. */
function findWarning(grant: Grant, { users, grants }: Access): string | null {
    const user = users.find(one => one.name === grant.user);
    const fields = Object.keys(grant) as (keyof Grant)[];
    if (grants.some(other => fields.every(name => other[name] === grant[name]))) {
        return "Nothing changed: the grant exists";
    }

    if (grant.is_denied && !grant.is_user && grant.user.startsWith("Group:")) {
        return `A provider can leave ${grant.user} out of a token, and this deny then does not apply. Prefer allow grants alone`;
    }

    if (user === undefined && grant.user !== "*" && !/=|^Group:/u.test(grant.user)) {
        return `The user ${grant.user} does not exist. The grant applies to a certificate, a token or a later user with that name`;
    }

    if (user?.is_administrator) {
        return `${grant.user} is an administrator, and grants do not apply to administrators`;
    }

    if (!/^(\*|\d+(\.\d+){3}|[\da-f]*:[\da-f:.]+)$/iu.test(grant.host)) {
        return `${grant.host} matches no client: use one IP address, not a host name or a range`;
    }

    return grant.name !== "*" && /[*?,' ]/u.test(grant.name) ? `${grant.name} is matched literally: only a trailing * is a wildcard` : null;
}

export const grantColumns: Column<Grant>[] = [
    ["User or group", "name", grant => (grant.is_user ? `User:${grant.user}` : grant.user), "user"],
    ["Permission", "", grant => `${grant.is_denied ? "may not" : "may"} ${grant.operation}`, "operation"],
    ["Resource", "name", grant => `${grant.resource} ${nameOf(grant)}`, "resource"],
    ["From", "wide", grant => (grant.host === "*" ? "any host" : grant.host)],
];

/** Lists and changes users and grants. */
export class UsersPage implements Page {
    readonly title = "Users";
    readonly #userList: ListView;
    readonly #grantList: ListView;

    constructor(private readonly frame: Frame) {
        this.#userList = new ListView(frame, "name", "users_");
        this.#grantList = new ListView(frame, "user");
    }

    documents(): string[] {
        const grants = { ...this.#grantList.query, topic: this.#grantList.get("topic") };
        return ["session", path(["tables", "users"], this.#userList.query), path(["tables", "grants"], grants)];
    }

    view([session, users, grants]: [Session, Loading<Table<User>>, Loading<Table<Grant>>]): Child {
        if (!isLoaded(users)) {
            return pending(users);
        }

        if (!isLoaded(grants)) {
            return pending(grants);
        }

        const topic = this.#grantList.get("topic");
        const newUser = this.#button("New user", "primary", () => this.#password(null));
        const newGrant = this.#button("New grant", "", () => this.#grant(users.rows));
        return [
            h(
                "div",
                { class: "verdict", key: "users" },
                h("h1", null, count(users.total, this.#userList.isFiltered ? "matching user" : "user")),
                session.is_open
                    ? h("p", { class: "fair" }, "Clients that do not log in have full access. “walrus-cli access required” ends that.")
                    : h("p", null, "Clients must log in."),
                this.#userList.toolbar("Find users", null, newUser),
            ),
            this.#users(users),
            h(
                "div",
                { class: "verdict", key: "grants" },
                h("h2", null, count(grants.total, this.#grantList.isFiltered ? "matching grant" : "grant")),
                topic !== "" && h("p", null, `Only for ${topic}. `, link("/users", null, "Show all")),
                this.#grantList.toolbar("Find grants", null, newGrant),
            ),
            this.#grants(grants),
        ];
    }

    #button(text: string, classes: string, dialog: () => Piece): Child {
        return this.frame.session.may_change && h("button", { class: classes, onclick: () => this.frame.ask(dialog()) }, text);
    }

    #users({ rows, total }: Table<User>): Child {
        return this.#userList.table("Users", rows, total, user => user.name, [
            ["User", "name", user => user.name, "name"],
            ["Role", "", user => (user.is_administrator ? "administrator" : "user"), "role"],
            ["Logs in with", "wide", loginsOf],
            ["Produce quota", "number wide", user => quota(user.sent_bytes_max)],
            ["Fetch quota", "number wide", user => quota(user.received_bytes_max)],
            [
                "Actions",
                "number",
                user => [
                    this.#button("Password…", "quiet", () => this.#password(user)),
                    this.#button("Delete…", "danger quiet", () =>
                        this.#confirm(`Delete ${user.name} and its grants?`, "Delete", { drop_users: [user.name] }),
                    ),
                ],
            ],
        ]);
    }

    #grants({ rows, total }: Table<Grant>): Child {
        const remove = (grant: Grant): Piece =>
            this.#confirm(`Remove the grant of ${grant.user} on ${grant.resource} ${nameOf(grant)}?`, "Remove", { drop_grants: [grant] });
        return this.#grantList.table("Grants", rows, total, grant => JSON.stringify(grant), [
            ...grantColumns,
            ["Actions", "number", grant => this.#button("Remove…", "danger quiet", () => remove(grant))],
        ]);
    }

    #confirm(title: string, action: string, patch: object): Piece {
        const submit = (): Promise<void> => this.#send("PATCH", "access", patch);
        return form(title, h("p", null, "The change applies to open connections too."), action, submit, this.frame, true);
    }

    /** Sends a change, and shows the side effect that the node reports. */
    async #send(method: string, what: string, body: object): Promise<void> {
        const { warnings } = await ask<{ warnings?: string[] }>(what, { method, body });
        if (warnings !== undefined) {
            this.frame.tell(warnings.join(". "), true);
        }
    }

    #password(user: User | null): Piece {
        return form(
            user === null ? "New user" : `New password of ${user.name}`,
            [
                user === null && field("Name", input("name")),
                field("Password", input("password", { type: "password", autocomplete: "new-password" })),
                user === null && check("administrator", "Administrator: needs no grants"),
            ],
            "Save",
            async values => {
                const own = user ? { name: user.name } : { name: values.get("name"), is_administrator: values.has("administrator") };
                await this.#send("POST", "users", { ...own, password: values.get("password"), is_new: user === null });
                const padded = ["name", "password"].find(name => /^\s|\s$/u.test(String(values.get(name) ?? "")));
                if (padded !== undefined) {
                    this.frame.tell(`The ${padded} begins or ends with white space, and was saved exactly as written`, true);
                }
            },
            this.frame,
        );
    }

    #grant(users: User[]): Piece {
        return form(
            "New grant",
            [
                field("User or group", input("user", { list: "users" }), "* means every user, and Group:NAME a group of a token"),
                h(
                    "datalist",
                    { id: "users" },
                    users.map(user => h("option", { value: user.name })),
                ),
                field("Operation", select({ name: "operation" }, {}, operations), "a consumer needs read on its topics and on its group"),
                field("Resource", select({ name: "resource" }, {}, resources)),
                field("Name", input("name", { value: "*" }), "a trailing * matches a prefix"),
                field("Client address", input("host", { value: "*" })),
                check("deny", "Deny: overrides every other grant"),
            ],
            "Add",
            async values => {
                const text = (name: string): string => String(values.get(name)).trim();
                const name = text("resource") === "cluster" ? "kafka-cluster" : text("name");
                const isPrefix = name.length > 1 && name.endsWith("*");
                const grant: Grant = {
                    user: text("user").replace(/^User:/u, ""),
                    operation: text("operation"),
                    resource: text("resource"),
                    name: isPrefix ? name.slice(0, -1) : name,
                    is_prefix: isPrefix,
                    host: text("host"),
                    is_denied: values.has("deny"),
                    ...(text("user").startsWith("User:Group:") ? { is_user: true } : {}),
                };
                const access = await ask<Access>("access");
                await this.#send("PATCH", "access", { grants: [grant] });
                const warning = findWarning(grant, access);
                if (warning !== null) {
                    this.frame.tell(warning, true);
                }
            },
            this.frame,
        );
    }
}
