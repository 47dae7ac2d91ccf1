import { admin, type GroupInTopic, type Offsets, type Topic } from "./api.js";
import { h, type Piece } from "./dom.js";
import { count, localTime, number } from "./format.js";
import { field, form, select, type Frame } from "./page.js";
import { scrolling, table } from "./table.js";

const kindOf = (group: GroupInTopic): string => (group.kafka ? "kafka" : "native");

/** The dialog that resets a group's offsets in one topic. It shows a preview before it changes anything. */
export function resetForm(frame: Frame, group: GroupInTopic, partitions: number[]): Piece {
    const places = {
        end: "the end: skip what is left",
        start: "the start: read everything again",
        time: "a time",
        offset: "an offset",
        shift: "a shift from the current offset",
    };
    const timeHint = "in your time zone, used with “a time”";
    const edited = new Set<string>();
    const input = (name: string, props: Record<string, unknown>): Piece =>
        h("input", { name, required: true, oninput: () => edited.add(name), ...props });
    return form(
        `Reset the offsets of ${group.group} in ${group.topic}`,
        [
            h("p", null, group.kafka ? "The group's consumers must be stopped." : "In-flight records may be redelivered."),
            field("Partitions", select({ name: "partition" }, { "": "all" }, partitions.map(String))),
            field("To", select({ name: "place" }, places)),
            field("Time", input("time", { type: "datetime-local", step: "1", value: localTime(Date.now() - 3_600_000) }), timeHint),
            field("Offset", input("offset", { type: "number", min: 0, value: 0 }), "used with “an offset”"),
            field("Shift by", input("shift", { type: "number", value: 1 }), "used with “a shift”; negative goes back"),
        ],
        "Preview",
        async values => {
            const text = (name: string): string => String(values.get(name));
            const unused = ["time", "offset", "shift"].find(name => edited.has(name) && text("place") !== name);
            const distance = Number(text("shift"));
            const shift = `current${distance < 0 ? "" : "+"}${distance}`;
            const request = {
                group: group.group,
                kind: kindOf(group),
                topic: group.topic,
                to: { time: `@${new Date(text("time")).getTime()}`, offset: text("offset"), shift }[text("place")] ?? text("place"),
                partitions: text("partition") === "" ? null : [Number(text("partition"))],
            };
            const preview = await admin<Offsets>("reset-offsets", { ...request, dry_run: true });
            const isClamped = text("place") === "offset" && preview.partitions.some(row => row.offset !== Number(text("offset")));
            const warnings = [
                unused !== undefined && `The ${unused} that you entered is not used, because “To” does not select it.`,
                isClamped && `Offset ${text("offset")} is outside a partition's range, so the nearest offset is used.`,
                text("place") === "shift" &&
                    preview.partitions.some(row => row.offset !== (row.previous ?? 0) + distance) &&
                    "The shift stops at the start or the end of a partition.",
                preview.partitions.every(row => row.offset === row.previous) && "The group is already at these offsets.",
            ];
            return previewForm(frame, group, request, preview, warnings.filter(Boolean).join(" "));
        },
        frame,
    );
}

function previewForm(frame: Frame, group: GroupInTopic, request: object, preview: Offsets, warning: string): Piece {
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
export const deleteForm = (frame: Frame, title: string, send: () => Promise<unknown>, openLetters = 0): Piece =>
    form(
        title,
        [
            h("p", null, "Consumers that start later will not find these offsets."),
            openLetters > 0 && h("p", { class: "fair" }, `Nothing will count its ${count(openLetters, "open dead letter")} any more.`),
        ],
        "Delete permanently",
        async () => {
            await send();
            frame.tell("Deleted");
        },
        frame,
        true,
    );

/** The dialog that deletes the oldest records of a topic. It shows a preview before it deletes anything. */
export function deleteRecordsForm(frame: Frame, topic: Topic, openLetters: number): Piece {
    const partitions = topic.partitions.map(one => String(one.partition));
    return form(
        `Delete records of ${topic.name}`,
        [
            field("Partitions", select({ name: "partition" }, { "": "all" }, partitions)),
            field("Before offset", h("input", { name: "before", type: "number", min: 0 }), "leave empty to delete all records"),
        ],
        "Preview",
        async values => {
            const partition = String(values.get("partition"));
            const chosen = partition === "" ? null : [Number(partition)];
            const request = { topic: topic.name, before: String(values.get("before")) || "end", partitions: chosen, dry_run: true };
            const rows = (await admin<Offsets>("delete-records", request)).partitions.filter(row => row.offset !== row.previous);
            if (rows.length === 0) {
                throw new Error("There are no records before this offset.");
            }

            // The previewed offsets are sent, so that records which arrive meanwhile stay.
            const submit = async (): Promise<void> => {
                for (const row of rows) {
                    await admin("delete-records", { topic: topic.name, before: String(row.offset), partitions: [row.partition] });
                }

                frame.tell("The records were deleted");
            };
            const preview = table(rows, row => row.partition, [
                ["Partition", "number", row => row.partition],
                ["Deleted offsets", "number strong", row => `${number(row.previous ?? 0)} to ${number(row.offset - 1)}`],
                ["Remaining", "number", row => number(row.end - row.offset)],
            ]);
            const warning = `This topic has ${count(openLetters, "open dead letter")}. Those at these offsets will be lost.`;
            const body = [openLetters > 0 && h("p", { class: "fair" }, warning), scrolling("Offsets", preview)];
            return form(`Delete these records of ${topic.name}?`, body, "Delete permanently", submit, frame, true);
        },
        frame,
    );
}
