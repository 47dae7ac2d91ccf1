"""read_protobuf.py REGISTRY HEX: compiles order.proto with protoc, and reads one value with Confluent's deserializer."""
import decimal
import pathlib
import subprocess
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, message_factory

# protoc needs a definition of each import.
stub = pathlib.Path("confluent/types/decimal.proto")
stub.parent.mkdir(parents=True)
stub.write_text('syntax = "proto3"; package confluent.type; message Decimal { bytes value = 1; int32 scale = 3; }')
subprocess.run([f"{sys.prefix}/bin/protoc", "--include_imports", "-oorder.set", "order.proto"], check=True)
files = descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path("order.set").read_bytes()).file

registry = SchemaRegistryClient({"url": sys.argv[1]})
deserializer = ProtobufDeserializer(message_factory.GetMessages(files)["Order"], {}, registry)
order = deserializer(bytes.fromhex(sys.argv[2]), SerializationContext("orders", MessageField.VALUE))
total = decimal.Decimal(int.from_bytes(order.total.value, "big", signed=True)).scaleb(-order.total.scale)
print(order.customer.name, total, order.time.ToJsonString(), order.WhichOneof("remark"), order.note)
