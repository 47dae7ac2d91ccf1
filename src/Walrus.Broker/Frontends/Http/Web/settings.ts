import { ask, path, type Topic } from "./api.js";
import { h, type Child, type Piece } from "./dom.js";
import { field, form, select, type Frame } from "./page.js";

type Units = Record<string, bigint>;

const times: Units = { d: 86_400_000n, h: 3_600_000n, min: 60_000n, s: 1_000n, ms: 1n };
const sizes: Units = { TiB: 1n << 40n, GiB: 1n << 30n, MiB: 1n << 20n, KiB: 1n << 10n, bytes: 1n };
const longMax = "9223372036854775807";

interface Setting {
    name: string;
    label: string;
    value: string;
    isOwn: boolean;
    choices?: Record<string, string> | undefined;
}

const labels: Record<string, string> = {
    replication_factor: "Replication factor",
    acks: "Acknowledged by",
    partitioner: "Partitioner",
    retention_age: "Retention time",
    retention_bytes: "Retention size per partition",
    segment_entries: "Records per segment",
    segment_bytes: "Segment size",
};

const choices: Record<string, Record<string, string>> = {
    acks: { quorum: "a majority of replicas", leader: "the leader", none: "nobody" },
    partitioner: { crc32c: "CRC-32C", murmur2: "Murmur2, like Java clients", crc32: "CRC-32, like Confluent.Kafka" },
};

export const partitionerOf = (topic: Topic): string => choices["partitioner"]![String(topic.settings?.["partitioner"] ?? "crc32c")]!;

const unitsOf = (name: string): Units | null => (/(\.ms|_age)$/u.test(name) ? times : /[._]bytes$/u.test(name) ? sizes : null);

/** The value that means "no limit" for a setting. */
const unlimitedOf = (name: string): string => (name.startsWith("retention_") ? "0" : longMax);

/** Formats a value in the largest unit that represents it exactly, so that `parse` restores it. */
function show({ name, value }: Pick<Setting, "name" | "value">): string {
    const units = Object.entries(unitsOf(name) ?? {});
    const unit = /^[1-9]\d*$/u.test(value) ? units.find(([, factor]) => BigInt(value) % factor === 0n) : undefined;
    return value === unlimitedOf(name) ? "unlimited" : unit ? `${BigInt(value) / unit[1]} ${unit[0]}` : value;
}

export const retentionOf = ({ retention_ms: age, retention_bytes: size }: Topic): string =>
    [age !== null && show({ name: "retention.ms", value: `${age}` }), size !== null && show({ name: "retention.bytes", value: `${size}` })]
        .filter(Boolean)
        .join(", ") || "unlimited";

/** Converts text such as "7 d" to the setting's plain value. The broker validates the result. */
function parse(name: string, text: string): string | number {
    const [, digits, word] = /^(\d+)\s*([a-z]+)$/iu.exec(text) ?? [];
    const factor = Object.entries(unitsOf(name) ?? {}).find(([unit]) => unit.toLowerCase() === word?.toLowerCase())?.[1];
    const units = unitsOf(name);
    if (units !== null && word !== undefined && factor === undefined) {
        throw new Error(`${labels[name] ?? name}: “${word}” is not a unit. Use one of ${Object.keys(units).join(", ")}.`);
    }

    if (name === "retention_age" && /^0*[1-9]\d*$/u.test(text)) {
        throw new Error(`${labels[name]}: add a unit, such as “${text} d” or “${text} ms”.`);
    }

    const plain = text === "unlimited" ? unlimitedOf(name) : factor ? String(BigInt(digits!) * factor) : text;
    const isNumber = name in labels && /^\d+$/u.test(plain);
    if (isNumber && !Number.isSafeInteger(Number(plain))) {
        throw new Error(`${labels[name]}: “${text}” is too large.`);
    }

    return isNumber ? Number(plain) : plain;
}

/** Returns two lists: the topic's native Walrus settings and its Kafka configs. */
function settingsOf(topic: Topic): [Setting[], Setting[]] {
    return [
        Object.entries(labels).map(([name, label]) => ({
            name,
            label,
            value: String(topic.settings?.[name] ?? "crc32c"), // Only the partitioner can be missing, if it is the default.
            isOwn: topic.own_settings?.[name] != null,
            choices: choices[name],
        })),
        (topic.configs ?? []).map(({ name, value, own }) => ({ name, label: name, value: value ?? "", isOwn: own })),
    ];
}

/** Renders the common settings and those that the topic sets. The others are collapsed. */
function grouped(topic: Topic, render: (settings: Setting[]) => Child): Child {
    const [common, kafka] = settingsOf(topic);
    return [
        render([...common, ...kafka.filter(setting => setting.isOwn)]),
        h("details", null, h("summary", null, "Other Kafka settings"), render(kafka.filter(setting => !setting.isOwn))),
    ];
}

export const settingsView = (topic: Topic): Child =>
    grouped(topic, settings =>
        h(
            "dl",
            { class: "card" },
            settings.map(setting =>
                h(
                    "div",
                    { key: setting.name },
                    h("dt", null, setting.label),
                    h("dd", null, setting.choices?.[setting.value] ?? show(setting), !setting.isOwn && h("small", null, "default")),
                ),
            ),
        ),
    );

export function settingsForm(frame: Frame, topic: Topic): Piece {
    const initial = (setting: Setting): string => (setting.isOwn ? show(setting) : "");
    const control = (setting: Setting): Piece =>
        setting.choices
            ? select({ name: setting.name, value: initial(setting) }, { "": "default", ...setting.choices })
            : h("input", { name: setting.name, value: initial(setting), placeholder: show(setting), autocomplete: "off" });
    return form(
        `Settings of ${topic.name}`,
        [
            h("p", null, "An empty field uses the default. Units: ms, s, min, h, d; KiB, MiB, GiB, TiB; or “unlimited”."),
            grouped(topic, settings => settings.map(setting => field(setting.label, control(setting)))),
        ],
        "Save",
        async values => {
            const changed = settingsOf(topic)
                .flat()
                .map(setting => [setting, String(values.get(setting.name)).trim()] as const)
                .filter(([setting, text]) => text !== initial(setting))
                .map(([{ name }, text]) => [name, text === "" ? null : parse(name, text)] as const);
            if (changed.length > 0) {
                await ask(path(["topics", topic.name]), { method: "PATCH", body: Object.fromEntries(changed) });
                const saved = changed.map(
                    ([name, value]) => `${labels[name] ?? name} ${show({ name, value: String(value ?? "default") })}`,
                );
                frame.tell(`The settings were saved: ${saved.join(", ")}`);
            } else {
                frame.tell("No setting was changed");
            }
        },
        frame,
    );
}

const initialNames = ["replication_factor", "retention_age", "retention_bytes"];
const switches = {
    "deletion.protection": "Protect against deletion",
    "confluent.value.schema.validation": "Reject values without a schema ID of the topic's subject",
};

/** The settings in the dialog that creates a topic. */
export const initialSettingsFields = (): Child => [
    initialNames.map(name =>
        field(
            labels[name]!,
            h("input", { name, placeholder: "default", autocomplete: "off" }),
            { retention_age: "such as 7 d, or unlimited", retention_bytes: "such as 10 GiB" }[name],
        ),
    ),
    field("Cleanup policy", select({ name: "cleanup.policy" }, { "": "delete" }, ["compact", "compact,delete"])),
    Object.entries(switches).map(([name, label]) =>
        h("label", { class: "check" }, h("input", { name, type: "checkbox" }), label),
    ),
    field("Other settings", h("textarea", { name: "others", rows: 2, spellcheck: "false" }), "one per line, such as segment.ms=1 h"),
];

/** Reads the fields of `initialSettingsFields`. */
export function initialSettings(values: FormData): Record<string, string | number> {
    const lines = [...initialNames, "cleanup.policy", ...Object.keys(switches)]
        .filter(name => String(values.get(name) ?? "").trim() !== "")
        .map(name => `${name}=${name in switches ? "true" : String(values.get(name))}`);
    const settings = new Map<string, string | number>();
    for (const line of [...lines, ...String(values.get("others")).split("\n")].filter(one => one.trim() !== "")) {
        const [, name, text] = /^\s*([^=\s]+)\s*=(.*)$/su.exec(line) ?? [];
        if (name === undefined || settings.has(name)) {
            throw new Error(name === undefined ? `Write “${line}” as name=value.` : `${name} is set twice.`);
        }

        settings.set(name, parse(name, text!.trim()));
    }

    return Object.fromEntries(settings);
}
