import { ask, type Session } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import type { Frame } from "./page.js";

/** Leaves for the identity provider, which returns to the current page. */
export function signInButton(session: Session, classes: string): Child {
    const leave = (): void => location.assign(`/sign-in?return=${encodeURIComponent(location.pathname + location.search)}`);
    return session.has_sign_in && h("button", { type: "button", class: classes, onclick: leave }, "Sign in with single sign-on");
}

/** The header's buttons for the current user. */
export function accountButtons(frame: Frame, loggedOut: () => void): Child {
    const { session } = frame;
    const fail = (problem: Error): void => frame.tell(problem.message, true);
    const logOut = (): void =>
        void ask<{ next?: string }>("logout", { method: "POST" }).then(({ next }) => (next ? location.assign(next) : loggedOut()), fail);
    const show = (): void => void ask<Session>("session").then(current => frame.ask(details(current, frame)), fail);
    return session.user === null
        ? signInButton(session, "quiet")
        : [
              h("button", { class: "quiet account", onclick: show }, session.display_name ?? session.user),
              h("button", { class: "quiet", onclick: logOut }, "Log out"),
          ];
}

function details(session: Session, frame: Frame): Piece {
    const principals = [`User:${session.user ?? ""}`, ...session.groups.map(group => `Group:${group}`)];
    return h(
        "form",
        null,
        h("h2", null, session.display_name ?? session.user),
        h("p", null, "Grants for these principals apply to you:"),
        h(
            "ul",
            null,
            principals.map(principal => h("li", null, h("code", null, principal))),
        ),
        session.has_sign_in && h("p", null, "Groups that no grant names are not listed. “walrus-cli whoami” lists them all."),
        h("button", { type: "button", onclick: () => frame.ask(null) }, "Close"),
    );
}
