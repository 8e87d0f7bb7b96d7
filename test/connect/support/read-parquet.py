"""Prints the rows of each Parquet file as one line of JSON, in the notation of parquet-rows.ts.

Usage: read-parquet.py pyarrow|duckdb FILE...
"""
import json
import struct
import sys

import duckdb
import pyarrow as pa
import pyarrow.parquet as pq


def describe(scalar):
    kind = scalar.type
    if not scalar.is_valid:
        return None
    if pa.types.is_struct(kind):
        return [[field.name, describe(scalar[index])] for index, field in enumerate(kind)]
    if pa.types.is_map(kind):
        return [[describe(entry[0]), describe(entry[1])] for entry in scalar.values]
    if pa.types.is_list(kind):
        return [describe(item) for item in scalar.values]
    if pa.types.is_date(kind):
        return f"date {scalar.value}"
    if pa.types.is_time(kind) or pa.types.is_timestamp(kind):
        name = "time" if pa.types.is_time(kind) else "timestamp"
        return f"{name} {scalar.value * {'ms': 10**6, 'us': 1000, 'ns': 1}[kind.unit]}"
    value = scalar.as_py()
    if pa.types.is_decimal(kind):
        return f"decimal {value:f}"
    if pa.types.is_floating(kind):
        return "NaN" if value != value else f"float {struct.pack('>d', value).hex()}"
    if pa.types.is_integer(kind):
        return f"int {value}"
    return f"bytes {value.hex()}" if isinstance(value, bytes) else value


reader, *paths = sys.argv[1:]
database = duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1})
for path in paths:
    if reader == "pyarrow":
        table = pq.ParquetFile(path).read()
    else:
        table = pa.table(database.read_parquet(path))
    columns = list(zip(table.column_names, table.columns))
    rows = [[[name, describe(column[row])] for name, column in columns] for row in range(len(table))]
    print(json.dumps(rows))
