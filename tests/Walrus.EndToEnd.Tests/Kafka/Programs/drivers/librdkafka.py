"""The driver for librdkafka's share consumer, which Confluent.Kafka does not expose. Its argument is the library. See README.md."""
import sys
from ctypes import CDLL, POINTER, Structure, byref, c_char_p, c_int, c_int16, c_int32, c_int64, c_size_t, c_void_p
from ctypes import create_string_buffer, sizeof, string_at

ACCEPT, RELEASE, REJECT = 1, 2, 3
POLL_TIMEOUT_MS = 500
COMMIT_TIMEOUT_MS = 60_000


class Message(Structure):
    _fields_ = [("error", c_int), ("topic", c_void_p), ("partition", c_int32), ("value", c_void_p), ("value_size", c_size_t)]


class Partition(Structure):
    _fields_ = [
        ("topic", c_char_p), ("partition", c_int32), ("offset", c_int64), ("metadata", c_void_p), ("metadata_size", c_size_t),
        ("opaque", c_void_p), ("error", c_int), ("private", c_void_p),
    ]


class PartitionList(Structure):
    _fields_ = [("count", c_int), ("capacity", c_int), ("items", POINTER(Partition))]


class Handle(c_void_p):
    """ctypes turns a plain c_void_p result into an integer, which it then passes with 32 bits."""


library = CDLL(sys.argv[1])


def call(name, result, *arguments):
    function = getattr(library, "rd_kafka_" + name)
    function.restype = result
    return function(*arguments)


def succeeded(error):
    if error:
        print(call("error_string", c_char_p, error).decode(), file=sys.stderr, flush=True)
        call("error_destroy", None, error)
    return not error


def subscribe(group, servers, topic):
    config, reason = call("conf_new", Handle), create_string_buffer(512)
    for name, value in {"bootstrap.servers": servers, "group.id": group, "share.acknowledgement.mode": "explicit"}.items():
        if call("conf_set", c_int, config, name.encode(), value.encode(), reason, c_size_t(sizeof(reason))):
            sys.exit(reason.value.decode())

    consumer = call("share_consumer_new", Handle, config, reason, c_size_t(sizeof(reason))) or sys.exit(reason.value.decode())
    topics = call("topic_partition_list_new", Handle, 1)
    call("topic_partition_list_add", Handle, topics, topic.encode(), -1)
    if error := call("share_subscribe", c_int, consumer, topics):
        sys.exit(call("err2str", c_char_p, error).decode())
    return consumer


def acknowledge(consumer, message):
    """Returns the partition, the value and the delivery count."""
    record = message.contents
    if record.error:
        sys.exit(call("err2str", c_char_p, record.error).decode())

    value, count = string_at(record.value, record.value_size).decode(), call("message_delivery_count", c_int16, message)
    kind = value.split("-")[0]
    acknowledgement = REJECT if kind == "reject" else RELEASE if kind == "fail" or (kind, count) == ("retry", 1) else ACCEPT
    if error := call("share_acknowledge_type", c_int, consumer, message, acknowledgement):
        sys.exit(call("err2str", c_char_p, error).decode())
    return record.partition, value, count


def commit(consumer):
    """Returns the partitions whose acknowledgements the broker confirmed."""
    results = POINTER(PartitionList)()
    if not succeeded(call("share_commit_sync", Handle, consumer, COMMIT_TIMEOUT_MS, byref(results))) or not results:
        return set()

    confirmed = {each.partition for each in results.contents.items[:results.contents.count] if not each.error}
    call("topic_partition_list_destroy", None, results)
    return confirmed


def work(consumer):
    while True:
        batch = Handle()
        if succeeded(call("share_poll", Handle, consumer, POLL_TIMEOUT_MS, byref(batch))) and batch:
            indexes = range(call("messages_count", c_size_t, batch))
            jobs = [acknowledge(consumer, call("messages_get", POINTER(Message), batch, c_size_t(index))) for index in indexes]
            confirmed = commit(consumer)
            call("messages_destroy", None, batch)
            for partition, value, count in jobs:
                print("job", value, count, "confirmed" if partition in confirmed else "failed", flush=True)


print("version", call("version_str", c_char_p).decode(), flush=True)
work(subscribe(*sys.stdin.readline().split()[1:]))
