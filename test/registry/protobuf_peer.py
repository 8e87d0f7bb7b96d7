"""Compiles schemas with protoc, and fills their messages with seeded values. Usage: protobuf_peer.py CASES ANSWERS"""
import base64
import json
import pathlib
import random
import sys
import tempfile

import grpc_tools
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from grpc_tools import protoc

INCLUDE = pathlib.Path(grpc_tools.__file__).parent / "_proto"
MESSAGES_MAX = 12
REALS = [0.0, -0.0, 0.1, float("nan"), float("inf"), float("-inf")]
# By FieldDescriptor.cpp_type.
SCALARS = {
    1: [0, 1, -1, 2**31 - 1, -(2**31)],
    2: [0, -1, 2**53 + 1, 2**63 - 1, -(2**63)],
    3: [0, 1, 2**32 - 1],
    4: [0, 2**63, 2**64 - 1],
    5: REALS + [5e-324, 1.7976931348623157e308, 1e20],
    6: REALS + [3.4028234663852886e38, 16777216.0],
    7: [False, True],
    9: ["", "__proto__", '\ufeff\u00fc"\n\U0001f600\ufffd'],
}
WELL_KNOWN = {
    "Any": [{}],
    "Duration": ["0s", "0.000000001s", "1.500s", "315576000000s"],
    "FieldMask": ["", "a,b.cD"],
    "ListValue": [[], [None, [], {}, "a"]],
    "Struct": [{}, {"__proto__": {"a": [1.5, None, False]}, "": ""}],
    "Timestamp": ["0001-01-01T00:00:00Z", "1969-12-31T23:59:59.000100Z", "9999-12-31T23:59:59.999999999Z"],
    "Value": [None, 0, "", False, [], {}, 1e300],
}


def choose_scalar(field):
    enum = field.enum_type
    if enum is not None:
        has_unknown = not enum.is_closed and enum.name != "NullValue"
        return random.choice([value.number for value in enum.values] + [-77] * has_unknown)
    return random.choice([b"", b"\xff\x00\xfe"] if field.type == field.TYPE_BYTES else SCALARS[field.cpp_type])


def fill(message, depth, root):
    descriptor = message.DESCRIPTOR
    message.SetInParent()
    if descriptor.full_name == "google.protobuf.Any" and depth < 2:
        message.Pack(fill(root(), depth + 1, root))
    elif descriptor.file.package == "google.protobuf" and descriptor.name in WELL_KNOWN:
        json_format.ParseDict(random.choice(WELL_KNOWN[descriptor.name]), message)
    else:
        extensions = sorted(descriptor.file.pool.FindAllExtensions(descriptor), key=lambda field: field.number)
        for field in [*descriptor.fields, *extensions]:
            if field.is_required or random.random() < 0.8 - 0.3 * depth:
                fill_field(message, field, depth, root)
    return message


def fill_field(message, field, depth, root):
    member = message.Extensions[field] if field.is_extension else getattr(message, field.name)
    inner = field.message_type
    for _ in range(2 if field.is_repeated else 1):
        if inner and inner.GetOptions().map_entry:
            key, value = inner.fields
            if value.message_type:
                fill(member[choose_scalar(key)], depth + 1, root)
            else:
                member[choose_scalar(key)] = choose_scalar(value)
        elif inner:
            fill(member.add() if field.is_repeated else member, depth + 1, root)
        elif field.is_repeated:
            member.append(choose_scalar(field))
        elif field.is_extension:
            message.Extensions[field] = choose_scalar(field)
        else:
            setattr(message, field.name, choose_scalar(field))


def list_messages(messages, scope, outer):
    for index, message in enumerate(messages):
        name = f"{scope}.{message.name}".lstrip(".")
        if not message.options.map_entry:
            yield name, outer + [index]
            yield from list_messages(message.nested_type, name, outer + [index])


def encode(data):
    return base64.b64encode(data).decode()


def answer(case, folder):
    for name, text in case["files"].items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    flags = [f"-I{folder}", f"-I{INCLUDE}", "--include_imports", "--retain_options", f"-o{folder}/out"]
    if protoc.main(["protoc", *flags, case["root"]]) != 0:
        return None
    files = descriptor_pb2.FileDescriptorSet.FromString((folder / "out").read_bytes()).file
    pool = descriptor_pool.DescriptorPool()
    for file in files:
        pool.Add(file)
    message_factory.GetMessageClassesForFiles([file.name for file in files], pool)
    random.seed(case["seed"])
    values = []
    for name, indexes in list(list_messages(files[-1].message_type, files[-1].package, []))[:MESSAGES_MAX]:
        root = message_factory.GetMessageClass(pool.FindMessageTypeByName(name))
        first, second = (fill(root(), 0, root).SerializeToString() for _ in range(2))
        # A reader merges two messages that follow each other.
        for data in first, first + second:
            message = root.FromString(data)
            text = json_format.MessageToJson(message, descriptor_pool=pool, indent=None)
            written = encode(message.SerializeToString())
            values.append({"name": name, "indexes": indexes, "read": encode(data), "written": written, "json": text})
    return {"descriptor": encode(files[-1].SerializeToString()), "values": values}


if __name__ == "__main__":
    answers = []
    for each in json.loads(pathlib.Path(sys.argv[1]).read_bytes()):
        with tempfile.TemporaryDirectory() as temporary:
            answers.append(answer(each, pathlib.Path(temporary)))
    pathlib.Path(sys.argv[2]).write_text(json.dumps(answers))
