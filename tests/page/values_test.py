#!/usr/bin/python3
"""Values and sizes on the dashboard, in a real browser: values_test.py MEMBERS FAULTY_NODE [TEST...]."""

import json
import pathlib
import shutil
import struct
import sys
import tempfile
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from entity_host import ClusterMember, FaultyHost  # noqa: E402
from skipping import require_programs, skip_script  # noqa: E402
from timing import wait_until  # noqa: E402

try:
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service
    from selenium.webdriver.common.by import By
    from selenium.webdriver.common.keys import Keys
except ImportError:
    skip_script("selenium is missing (Debian package python3-selenium)")

MEMBERS, FAULTY_NODE, *TESTS = sys.argv[1:]

# The text of each cell, without the summary of a folded text.
ROWS = """
const text_of = (cell) => (cell.querySelector("details > bdi") ?? cell).textContent;
return [...document.querySelectorAll(arguments[0])].map((row) => [...row.cells].map(text_of));
"""


class Greeter(ClusterMember):
    """Shares `greeting` as a std::string."""

    def __init__(self, name, greeting, folder, seeds):
        self.settings = pathlib.Path(folder, f"{name}.json")
        self.settings.write_text(json.dumps({"greeting": greeting}, ensure_ascii=False), "utf-8")
        super().__init__(MEMBERS, name, "", folder, seeds)

    def program_options(self, types):
        return [f"--config-file={self.settings}"]


class ValuesTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        options = webdriver.ChromeOptions()
        for option in ("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--window-size=1280,1100"):
            options.add_argument(option)
        cls.browser = webdriver.Chrome(options=options, service=Service(shutil.which("chromedriver")))
        cls.addClassCleanup(cls.browser.quit)

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def start_greeters(self, greetings):
        nodes = []
        for name, greeting in greetings.items():
            nodes.append(Greeter(name, greeting, self.folder, [node.address for node in nodes[:1]]))
            self.addCleanup(nodes[-1].stop)
        return nodes[0]

    def wait_for_rows(self, selector, count):
        def rows():
            return self.browser.execute_script(ROWS, selector)

        wait_until(f"{selector} has {count} rows", lambda: len(rows()) == count, interval=0.1)
        return rows()

    def search(self, words):
        self.browser.find_element(By.ID, "search").send_keys(Keys.CONTROL + "a", Keys.NULL, words)

    def test_shows_strings_as_written_or_with_each_reading(self):
        exact = {f"n{size}": "W" * size for size in (31, 127, 128, 300)}
        exact["russian"] = "Здравствуй, " + "большой мир, " * 6 + "конец"
        uuid = "550e8400-e29b-41d4-a716-446655440000"
        node = self.start_greeters({**exact, "empty": "", "n32": "W" * 32, "uuid": uuid})
        self.browser.get(node.url + "#shared-state")
        shown = {member: value for member, _, value in self.wait_for_rows("#state tr", 8)}
        self.assertEqual(exact, {member: shown[member] for member in exact})
        self.assertEqual('0x00 (as string "", as int8 0, as bool false)', shown["empty"])
        self.assertEqual(f'0x2057575757575757... (as string "{"W" * 32}", as text " {"W" * 32}")', shown["n32"])
        self.assertEqual(f'0x2435353065383430... (as string "{uuid}", as text "${uuid}")', shown["uuid"])
        self.search("мир, конец")
        self.assertEqual("russian", self.wait_for_rows("#state tr", 1)[0][0])

    def test_shows_numbers_as_bytes_and_shortens_large_values(self):
        node = self.start_greeters({"a": "hello"})
        node.ask("/v1/state/number", "PUT", struct.pack(">h", 28523))
        node.ask("/v1/state/large", "PUT", b"word " * 12_001)
        node.ask("/v1/state/struct", "PUT", b"\0\0\0\7\x0a" + "синий".encode())
        self.browser.get(node.url + "#shared-state")
        shown = {key: value for _, key, value in self.wait_for_rows("#state tr", 4)}
        self.assertEqual('0x6f6b (as text "ok", as int16 28523)', shown["number"])
        self.assertEqual(f'"{("word " * 820)[:4096]}" ... (60005 bytes in all)', shown["large"])
        self.search("синий")
        self.assertEqual([["a", "struct", '0x000000070a "синий"']], self.wait_for_rows("#state tr", 1))

    def test_renders_each_space_of_a_value(self):
        words = "one    two  three"
        node = self.start_greeters({"a": words, "b": words + "W" * 300})
        self.browser.get(node.url + "#shared-state")
        self.wait_for_rows("#state tr", 2)
        short, folded = self.browser.execute_script(
            "return [...document.querySelectorAll('#state td:last-child')].map((cell) => cell.innerText)")
        self.assertEqual(words, short)
        self.assertEqual(words, folded[:len(words)])

    def test_ranks_a_state_by_the_size_on_its_own_page(self):
        host = FaultyHost(FAULTY_NODE, "a", "", self.folder)
        self.addCleanup(host.stop)
        wait_until("orders are hosted",
                   lambda: any(row["kind"] == "order" and row["slots"] for row in host.ask("/v1/entities")))
        host.command("order", "remind", "7")  # The reminder enlarges the record, but not the state.
        wait_until("the reminder is set", lambda: host.ask("/v1/entity/order?id=7")["reminders"], interval=0.1)
        self.browser.get(host.url + "#type?type=order")
        [[_, _, size]] = self.wait_for_rows("#largest tbody tr", 1)
        self.assertEqual("16", size)
        self.browser.get(host.url + "#entity?type=order&id=7")
        page_text = "return document.getElementById('view').textContent"
        wait_until("the page has that size", lambda: "16 bytes" in self.browser.execute_script(page_text), interval=0.1)


if __name__ == "__main__":
    require_programs("chromedriver")
    unittest.main(argv=sys.argv[:1] + TESTS)
