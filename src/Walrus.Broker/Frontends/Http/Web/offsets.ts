import { admin, type Group, type Offsets } from "./api.js";
import { h, type Piece } from "./dom.js";
import { localTime, number } from "./format.js";
import { field, form, select, type Frame } from "./page.js";
import { scrolling, table } from "./table.js";

const kindOf = (group: Group): string => (group.kafka ? "kafka" : "native");

/** The dialog that resets a group's offsets in one topic. It shows a preview before it changes anything. */
export function resetForm(frame: Frame, group: Group, partitions: number[]): Piece {
    const places = { end: "the end: skip what is left", start: "the start: read everything again", time: "a time", offset: "an offset" };
    const timeHint = "in your time zone, used with “a time”";
    const edited = new Set<string>();
    const input = (name: string, props: Record<string, unknown>): Piece =>
        h("input", { name, required: true, oninput: () => edited.add(name), ...props });
    return form(
        `Reset the offsets of ${group.group} in ${group.topic}`,
        [
            h("p", null, group.kafka ? "The group's consumers must be stopped." : "In-flight messages may be redelivered."),
            field("Partitions", select({ name: "partition" }, { "": "all" }, partitions.map(String))),
            field("To", select({ name: "place" }, places)),
            field("Time", input("time", { type: "datetime-local", step: "1", value: localTime(Date.now() - 3_600_000) }), timeHint),
            field("Offset", input("offset", { type: "number", min: 0, value: 0 }), "used with “an offset”"),
        ],
        "Preview",
        async values => {
            const text = (name: string): string => String(values.get(name));
            const unused = ["time", "offset"].find(name => edited.has(name) && text("place") !== name);
            const request = {
                group: group.group,
                kind: kindOf(group),
                topic: group.topic,
                to: { time: `@${new Date(text("time")).getTime()}`, offset: text("offset") }[text("place")] ?? text("place"),
                partitions: text("partition") === "" ? null : [Number(text("partition"))],
            };
            const preview = await admin<Offsets>("reset-offsets", { ...request, dry_run: true });
            const isClamped = text("place") === "offset" && preview.partitions.some(row => row.offset !== Number(text("offset")));
            const warnings = [
                unused !== undefined && `The ${unused} that you entered is not used, because “To” does not select it.`,
                isClamped && `Offset ${text("offset")} is outside a partition's range, so the nearest offset is used.`,
                preview.partitions.every(row => row.offset === row.previous) && "The group is already at these offsets.",
            ];
            return previewForm(frame, group, request, preview, warnings.filter(Boolean).join(" "));
        },
        frame,
    );
}

function previewForm(frame: Frame, group: Group, request: object, preview: Offsets, warning: string): Piece {
    return form(
        `Reset the offsets of ${group.group}?`,
        [
            warning !== "" && h("p", { class: "fair" }, warning),
            scrolling(
                "New offsets",
                table(preview.partitions, row => row.partition, [
                    ["Partition", "number", row => row.partition],
                    ["Now", "number", row => (row.previous === null ? "—" : number(row.previous))],
                    ["New offset", "number strong", row => number(row.offset)],
                    ["New lag", "number", row => number(row.end - row.offset)],
                ]),
            ),
        ],
        "Reset",
        async () => {
            await admin("reset-offsets", request);
            frame.tell(`The offsets of ${group.group} were reset`);
        },
        frame,
        true,
    );
}

/** A confirmation dialog for deleting a consumer group or its offsets in one topic. */
export const deleteForm = (frame: Frame, title: string, send: () => Promise<unknown>): Piece =>
    form(
        title,
        h("p", null, "Consumers that start later will not find these offsets."),
        "Delete permanently",
        async () => {
            await send();
            frame.tell("Deleted");
        },
        frame,
        true,
    );
