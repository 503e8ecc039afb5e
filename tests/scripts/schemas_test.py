#!/usr/bin/env python3
"""The rules of schemas/README.md that `flatc --conform` does not check."""

import re
import unittest

from checkout import ROOT

SCHEMAS = ROOT / "schemas"


def without_comments(text):
    return re.sub(r"//.*", "", text)


def structs(text):
    return {name: body.split() for name, body in re.findall(r"\bstruct (\w+)([^}]*)}", without_comments(text))}


def violations(released, present):
    changed = [name for name, body in structs(released).items() if structs(present).get(name) != body]
    return changed + re.findall(r"(\w+) *:[^;{]*\([^)]*\brequired\b", without_comments(present))


class Schemas(unittest.TestCase):
    def test_no_released_struct_has_changed_and_no_field_is_required(self):
        for schema in SCHEMAS.glob("*.fbs"):
            for released in [schema, *SCHEMAS.glob(f"released/{schema.stem}-*.fbs")]:
                with self.subTest(released.name):
                    self.assertEqual(violations(released.read_text(), schema.read_text()), [])

    def test_the_check_finds_both(self):
        released = "struct point { x:int; }\ntable shape { name:string (id: 0); } // not (required)"
        self.assertEqual(violations(released, released), [])
        self.assertEqual(violations(released, released.replace("x:int;", "x:int; y:int;")), ["point"])
        self.assertEqual(violations(released, released.replace("id: 0", "id: 0, required")), ["name"])


if __name__ == "__main__":
    unittest.main()
