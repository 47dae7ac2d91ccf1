import type { Schedule } from "./api.js";
import { h, type Piece } from "./dom.js";
import { count, duration, time } from "./format.js";
import { link, topicLink } from "./page.js";

/** A record is briefly overdue during every delivery. */
const overdueMsMin = 1000;

export const scheduleView = (schedule: Schedule): Piece =>
    h(
        "section",
        null,
        h("h2", null, "Schedule"),
        h(
            "p",
            { class: "facts" },
            `${schedule.is_complete ? "" : "At least "}${count(schedule.pending, "record")} pending for `,
            link(topicLink(schedule.target), null, schedule.target),
            schedule.next_due ? `. The next is due at ${time(schedule.next_due)}.` : ".",
        ),
        schedule.overdue_ms >= overdueMsMin && h("p", { class: "fair" }, `Delivery is overdue by ${duration(schedule.overdue_ms)}.`),
        schedule.problem && h("p", { class: "fair" }, `Cause: ${schedule.problem}.`),
    );
