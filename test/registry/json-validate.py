"""Reads generated schemas with their values, and prints for each schema which of its values are valid."""
import json
import sys

from jsonschema.validators import validator_for
from referencing import Registry, Resource

cases_path, base_uri, main_path = sys.argv[1:]
results = []
with open(cases_path, encoding="utf-8") as cases:
    for case in json.load(cases):
        files = case["files"]
        validator_class = validator_for(files[main_path])
        resources = [(base_uri + path, Resource.from_contents(schema)) for path, schema in files.items()]
        # A registry without a retrieve function fetches nothing.
        registry = Registry().with_resources(resources).crawl()
        main_uri = registry[base_uri + main_path].id() or base_uri + main_path
        validator = validator_class({"$ref": main_uri}, registry=registry)
        results.append([validator.is_valid(value) for value in case["values"]])
json.dump(results, sys.stdout)
