import { ask, type Access, type Failure, type Grant, type User } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { bytes, count } from "./format.js";
import { field, form, select, type Frame, type Page } from "./page.js";
import { scrolling, table } from "./table.js";

const operations = ["read", "write", "create", "delete", "alter", "describe", "describe-configs", "alter-configs", "all"];
const resources = ["topic", "group", "cluster", "transactional-id"];

const change = async (patch: object): Promise<void> => void (await ask("access", { method: "PATCH", body: patch }));
const quota = (limit: number | null): string => (limit === null ? "—" : `${bytes(limit)}/s`);
const nameOf = (grant: Grant): string => `${grant.name}${grant.is_prefix ? "*" : ""}`;
const input = (name: string, props: Record<string, unknown> = {}): Piece =>
    h("input", { name, required: true, autocomplete: "off", spellcheck: "false", ...props });
const check = (name: string, text: string): Piece => h("label", { class: "check" }, h("input", { name, type: "checkbox" }), text);

/** Returns why a new grant may have no effect, or null. */
function findWarning(grant: Grant, { users, grants }: Access): string | null {
    const user = users.find(one => one.name === grant.user);
    const fields = Object.keys(grant) as (keyof Grant)[];
    if (grants.some(other => fields.every(name => other[name] === grant[name]))) {
        return "Nothing changed: the grant exists";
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

/** Lists and changes users and grants. */
export class UsersPage implements Page {
    readonly title = "Users";

    constructor(private readonly frame: Frame) {}

    documents(): string[] {
        return ["access"];
    }

    view([access]: [Access | Failure | undefined]): Child {
        if (access === undefined || "error" in access) {
            return h("p", { class: "wait" }, access?.error ?? "Loading users…");
        }

        const mode =
            access.mode === "open"
                ? "Clients that do not log in have full access. “walrus-cli access required” ends that."
                : "Clients must log in.";
        return [
            h(
                "div",
                { class: "verdict" },
                h("h1", null, count(access.users.length, "user")),
                h("p", { class: access.mode === "open" ? "fair" : "" }, mode),
                this.#button("New user", "primary", () => this.#password(null)),
            ),
            access.users.length > 0 && scrolling("Users", this.#users(access.users)),
            h(
                "div",
                { class: "verdict" },
                h("h2", null, count(access.grants.length, "grant")),
                this.#button("New grant", "", () => this.#grant(access)),
            ),
            access.grants.length > 0 && scrolling("Grants", this.#grants(access.grants)),
        ];
    }

    #button(text: string, classes: string, dialog: () => Piece): Child {
        return this.frame.session.may_change && h("button", { class: classes, onclick: () => this.frame.ask(dialog()) }, text);
    }

    #users(users: User[]): Piece {
        return table(users, user => user.name, [
            ["User", "strong", user => user.name],
            ["Role", "", user => (user.is_administrator ? "administrator" : "user")],
            ["Logs in with", "wide", user => (user.mechanisms.length > 0 ? "password" : "certificate or token")],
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

    #grants(grants: Grant[]): Piece {
        const remove = (grant: Grant): Piece =>
            this.#confirm(`Remove the grant of ${grant.user} on ${grant.resource} ${nameOf(grant)}?`, "Remove", { drop_grants: [grant] });
        return table(grants, grant => JSON.stringify(grant), [
            ["User or group", "strong", grant => (grant.is_user ? `User:${grant.user}` : grant.user)],
            ["Permission", "", grant => `${grant.is_denied ? "may not" : "may"} ${grant.operation}`],
            ["Resource", "", grant => `${grant.resource} ${nameOf(grant)}`],
            ["From", "wide", grant => (grant.host === "*" ? "any host" : grant.host)],
            ["Actions", "number", grant => this.#button("Remove…", "danger quiet", () => remove(grant))],
        ]);
    }

    #confirm(title: string, action: string, patch: object): Piece {
        return form(title, h("p", null, "The change applies to open connections too."), action, () => change(patch), this.frame, true);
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
                await ask("users", { method: "POST", body: { ...own, password: values.get("password"), is_new: user === null } });
                const padded = ["name", "password"].find(name => /^\s|\s$/u.test(String(values.get(name) ?? "")));
                if (padded !== undefined) {
                    this.frame.tell(`The ${padded} begins or ends with white space, and was saved exactly as written`, true);
                }
            },
            this.frame,
        );
    }

    #grant(access: Access): Piece {
        const { users } = access;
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
                await change({ grants: [grant] });
                const warning = findWarning(grant, access);
                if (warning !== null) {
                    this.frame.tell(warning, true);
                }
            },
            this.frame,
        );
    }
}
