#!/usr/bin/python3
"""The dashboard in a real browser: page_test.py GOSSIPD DURABILITY_NODE FAULTY_NODE MEMBERS TABLE_NODE [--screenshots DIRECTORY] [TEST...]."""

import argparse
import contextlib
import pathlib
import signal
import socket
import sqlite3
import struct
import sys
import time
import unittest
import urllib.parse

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from browser import BrowserTest, By, Keys, WebDriverWait, webdriver
from entity_host import ClusterMember, EntityHost, FaultyHost
from gossipd import PATIENCE, Node
from skipping import require_programs
from table_node import TableNode
from timing import patient_options

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("gossipd")
parser.add_argument("durability_node")
parser.add_argument("faulty_node")
parser.add_argument("members", help="the program of examples/members")
parser.add_argument("table_node")
parser.add_argument("--screenshots")
ARGUMENTS, TESTS = parser.parse_known_args()
ANY_PORTS = ("--gossip.port=0", "--gossip.admin-address=127.0.0.1:0")

# Replaces the responses to the paths in `window.responses`.
CANNED_RESPONSES = """
const real = window.fetch;
window.responses = {};
window.fetch = async (path, how) => (path in window.responses ? Response.json(await window.responses[path]()) : real(path, how));
"""

# Answers of a node with 300 members. They change each time, so that the page has to draw them anew.
MANY_MEMBERS = """
const real = window.fetch;
let asked = 0;
window.fetch = async (path, how) => {
  if (path !== "/v1/members?dead=true") return real(path, how);
  asked += 1;
  window.drawn = asked;
  return Response.json(Array.from({length: 300}, (_, i) => (
    {id: `m${i}`, address: `10.0.0.1:${i + 1}`, zone: "", roles: [], status: (i + asked) % 37 ? "up" : "suspect"})));
};
"""

# The pods of a deployment, of which those in `window.dead` are dead.
PODS = """
window.dead = [];
responses["/v1/members?dead=true"] = () => Array.from({length: arguments[0]}, (_, i) => ({
  id: `shop-backend-7d9f8c6b5-x${1000 + i}`, address: `10.244.12.${100 + i}:7946`, zone: `eu-central-1${"abc"[i % 3]}`, roles: ["backend"],
  labels: {"app.kubernetes.io/name": "shop-backend", "kubernetes.io/hostname": `ip-10-0-${i}-17.eu-central-1.compute.internal`},
  status: dead.includes(i) ? "dead" : "up"}));
"""

# Whether the names in the ring lie within the picture, and none touches another.
RING_IS_LEGIBLE = """
const ring = document.getElementById("ring").getBoundingClientRect();
const boxes = [...document.querySelectorAll("#ring g text")].map(text => text.getBoundingClientRect());
const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom - 1 && b.top < a.bottom - 1;
return boxes.every((box, i) => box.left >= ring.left && box.right <= ring.right && !boxes.slice(i + 1).some(other => overlap(box, other)));
"""

# Calls back with the pauses of a source whose loads take the given milliseconds. A negative time ends without a response.
PAUSES = """
const [durations, done] = arguments;
import("/page/source.js").then(async ({source}) => {
  const [real_timeout, pauses] = [window.setTimeout, []];
  let now = 0;
  performance.now = () => now;
  const input = new source(async () => {
    const duration = durations.shift();
    now += Math.abs(duration);
    if (duration < 0) throw Object.assign(new Error(), {is_unanswered: true});
  });
  let last;
  window.setTimeout = (_, milliseconds) => void (last = milliseconds);
  while (durations.length > 0) pauses.push(await input.refresh().then(() => last));
  window.setTimeout = real_timeout;
  done(pauses);
});
"""

# Counters of a node that is started again after every third answer.
RESTARTED_NODE = """
const real = window.fetch;
window.asked = 0;
window.fetch = async (path, how) => {
  if (path !== "/metrics") return real(path, how);
  const bytes = 1000 * (window.asked++ % 3);
  return new Response(`\\ncaf_gossip_network_bytes_sent_total ${bytes}\\ncaf_gossip_network_bytes_received_total ${bytes}\\n`);
};
"""

# What the Tab key visits before the events.
TAB_STOPS = """
const all = [...document.querySelectorAll("button, input, summary, [tabindex]")].filter(one => one.checkVisibility() && one.tabIndex >= 0);
return all.indexOf(document.getElementById("events"));
"""

# The least distance between the edges of two dots.
LEAST_GAP = """
const dots = [...document.querySelectorAll("#ring circle")].map(one => ["cx", "cy", "r"].map(name => Number(one.getAttribute(name))));
return Math.min(...dots.flatMap(([x, y, r], i) => dots.slice(i + 1).map(([x2, y2, r2]) => Math.hypot(x - x2, y - y2) - r - r2)));
"""

# Calls back with the longest time between two frames of three seconds, in milliseconds.
LONGEST_FRAME = """
const done = arguments[arguments.length - 1];
const end = performance.now() + 3000;
let last = performance.now(), longest = 0;
requestAnimationFrame(function next(now) {
  longest = Math.max(longest, now - last);
  last = now;
  now < end ? requestAnimationFrame(next) : done(longest);
});
"""


class PageTest(BrowserTest):
    screenshots = ARGUMENTS.screenshots

    def start(self, name, *seeds, options=ANY_PORTS, **how):
        node = Node(ARGUMENTS.gossipd, name, self.folder, [seed.address for seed in seeds],
                    [*options, *patient_options()], **how)
        self.addCleanup(node.stop)
        return node

    def start_host(self, name, zone, *seeds):
        host = EntityHost(ARGUMENTS.durability_node, name, zone, self.folder, [seed.address for seed in seeds])
        self.addCleanup(host.stop)
        return host

    def start_faulty_host(self, name="node-1", *seeds):
        host = FaultyHost(ARGUMENTS.faulty_node, name, "", self.folder, [seed.address for seed in seeds])
        self.addCleanup(host.stop)
        is_settled = lambda stats: len(stats) >= 7 and all(row["slots"] or row["kind"] == "service:card" for row in stats)
        WebDriverWait(host, PATIENCE, 0.1).until(lambda node: is_settled(node.ask("/v1/entities")), "the types are hosted")
        return host

    def test_shows_what_happens(self):
        a = self.start("a")
        b = self.start("b", a)
        c = self.start("c", a, options=(*ANY_PORTS, "--gossip.zone=west", '--gossip.roles=["front", "cache"]',
                                        '--gossip.labels=["rack=r1"]'))
        b.ask("/v1/state/load", "PUT", struct.pack(">d", 0.75))  # as CAF serializes a double
        self.browser.get(a.url + "#cluster")
        self.wait("all members are up", "document.getElementById('summary').textContent.includes('3 of 3 members up')")
        self.go("shared-state")
        self.wait("the state of b is shown", "document.getElementById('state').textContent.includes('0.75')")
        self.wait_for_text("#zones", "no zone: 2 of 2 upwest: 1 of 1 up")
        self.assertIn(["c", "up", "west", c.address, "frontcache", "rack=r1"], self.rows("#members tr"))
        self.go("overview")
        self.wait_for_text("#findings", "No problems found")

        c.process.send_signal(signal.SIGKILL)
        begin = time.monotonic()
        self.wait("the death of c is shown", "document.querySelector('#ring [data-id=c] .dead') !== null")
        print(f"a killed member is shown after {time.monotonic() - begin:.3f} s")
        self.browser.refresh()  # The node, not the page, remembers the dead member.
        self.wait_for_text("#summary", "2 of 3 members up, 1 dead")
        self.wait_for_text("#zones", "west: 0 of 1 up")
        self.assertEqual(["c", "dead", "west", c.address, "frontcache", "rack=r1"], self.rows("#members tr")[0])
        self.wait_for_text("#findings", "c is dead")

        self.go("cluster")
        self.find("[data-view=cluster]:not([hidden])")
        self.browser.execute_script("document.querySelector('#members [data-id=b] button').focus()")
        webdriver.ActionChains(self.browser).send_keys(Keys.ENTER).perform()
        self.wait("the history of b is shown", "document.querySelectorAll('#history li').length > 0")
        self.wait("b keeps the focus", "document.activeElement.textContent === 'b'")
        self.go("shared-state")
        self.wait_for_text("#state", "0.75")
        self.browser.find_element(By.ID, "search").send_keys("no such value")
        self.browser.refresh()  # The URL has the search.
        self.wait_for_text("#found", "Nothing matches the search.")
        self.assertFalse(self.find("table.state").is_displayed())
        self.browser.find_element(By.ID, "search").send_keys(Keys.CONTROL + "a", Keys.DELETE)
        self.go("network")
        self.wait("the graph is drawn", "document.querySelector('#traffic canvas') !== null")
        a.ask("/v1/down/c", "POST")
        self.wait_for_text("#summary", "2 of 2 members up")
        self.check_console()

    def test_shows_labels_as_text_and_marks_the_oldest_member(self):
        b = self.start("b", options=(*ANY_PORTS, '--gossip.labels=["rack=r1", "version=1.4.2"]'))
        a = self.start("a", b, options=(*ANY_PORTS, "--gossip.zone=west", '--gossip.roles=["front"]'))
        self.browser.get(a.url + "#cluster")
        oldest = "[...document.querySelectorAll('#members tr')].filter(row => row.cells[0].textContent.endsWith('oldest'))"
        self.wait("b is the oldest", f"{oldest}.map(row => row.dataset.id).join() === 'b'")
        note = "note=<b>bold</b> & <img src=x>, role=primary " + "long " * 30
        a.ask("/v1/labels", "POST", urllib.parse.urlencode({"set": note}))
        self.wait_for_rows("#members tr", lambda rows: rows[-1][5] == note)
        self.assertEqual(["rack=r1", "version=1.4.2", note], self.texts("#members td:last-child .tag"))
        self.press("#members [data-id=a] button")
        self.wait_for_text("#fields", note)
        self.assertEqual([], self.browser.find_elements(By.CSS_SELECTOR, ":is(#members, #fields) :is(b, img)"))
        self.save_screenshot("labels")
        b.process.kill()
        self.wait("a is the oldest", f"{oldest}.map(row => row.dataset.id).join() === 'a'")
        self.press("#members [data-id=b] button")
        self.wait_for_text("#fields", "rack=r1version=1.4.2")
        self.check_console()

    def test_shows_entities_singletons_and_messages(self):
        first = self.start_host("node-1", "zone-a")
        others = [self.start_host(f"node-{i}", f"zone-{zone}", first) for i, zone in enumerate("abbc", 2)]
        # After a slow response, as during these migrations, the page pauses for up to a minute.
        is_settled = lambda stats: len(stats) == 10 and all(host["slots"] and not host["coming"] for host in stats)
        WebDriverWait(first, 3 * PATIENCE).until(lambda node: is_settled(node.ask("/v1/entities")), "the shards have migrated")
        self.browser.get(first.url + "#type?type=sqlite")
        hosts = "#hosts tbody tr"
        is_balanced = lambda count: lambda rows: len(rows) == count and all(row[2] != "0" and row[3] == "none" for row in rows)
        self.wait_for_rows(hosts, is_balanced(5))
        self.enterContext(first.load(["sqlite", "replicas"], keys=40))
        rows = self.wait_for_rows(hosts, lambda rows: sum(int(row[4]) for row in rows) == 40 and is_balanced(5)(rows))
        self.assertEqual([["node-1", "zone-a"], ["node-5", "zone-c"]], [rows[0][:2], rows[-1][:2]])
        self.wait_for_text("#hosts .hint", "5 hosts, 4,096 shards, 40 activations")
        self.wait_for_rows("#busiest tbody tr", lambda rows: len(rows) == 5 and all(int(row[0]) < 40 for row in rows))
        self.wait_for_text("#latency", "handler time")
        self.wait_for_text("#hosts .hint", "key type int32, ")
        self.go("cluster")
        self.wait_for_rows("#actors tr", lambda rows: rows == [["sqlite", "singleton", "node-1", "node-2, node-3, node-4, node-5"]])
        self.go("network")
        self.wait_for_rows("#peers tr", lambda rows: len(rows) == 4 and all(row[1] == "direct" and "0" not in row[2:4] for row in rows))
        self.wait("the chart shows sent messages", "import('/page/traffic.js').then(({charts}) => Math.max(...charts[1].samples[1]) > 0)")

        self.go("shared-state")
        self.wait("internal keys are counted", r"/\([1-9]\d*\)/.test(document.getElementById('internal-count').textContent)")
        self.assertEqual([], self.rows("#state tr"))
        self.browser.find_element(By.ID, "internal").click()
        self.assertIn("caf.census / sqlite", [row[1] for row in self.rows("#state tr")])

        self.go("type", type="sqlite")
        others[2].process.kill()
        self.wait_for_text("#summary", "4 of 5 members up, 1 dead")
        self.wait_for_rows(hosts, is_balanced(4))
        self.wait_for_text("#hosts .hint", "4 hosts, 4,096 shards")
        self.check_console()

    def test_shows_reminders_and_a_store_that_hangs(self):
        host = EntityHost(ARGUMENTS.durability_node, "a", "", self.folder, types=["sqlite-alarms"])
        self.addCleanup(host.stop)
        self.browser.get(host.url + "#type?type=sqlite-alarms")
        hosts = "#hosts tbody tr"
        self.wait_for_rows(hosts, lambda rows: [(row[2], row[9]) for row in rows] == [("4,096", "none")])

        def shows_activation(rows):  # A request can time out on a slow machine.
            host.request("sqlite-alarms", 7, 3_600_000)  # sets the reminder "alarm" to an hour from now
            return rows[0][4] == "1"

        self.wait_for_rows(hosts, shows_activation)
        for entity, panel, text in (("7", "#reminders", "alarm"), ("8", "#entity", "does not exist"), ("seven", "#entity .status", "invalid_argument")):
            self.find("#lookup-id").send_keys(entity, Keys.ENTER)
            self.wait_for_text(panel, text)
            self.browser.back()

        with contextlib.closing(sqlite3.connect(host.database, timeout=PATIENCE)) as database:
            database.execute("BEGIN EXCLUSIVE")
            host.request("sqlite-alarms", 9, 3_600_000)
            self.wait("the store is highlighted", f"document.querySelector('{hosts} td:last-child mark') !== null")
            self.wait_for_text("#findings", "entity type sqlite-alarms on a")

    def test_points_at_a_slow_handler_a_failing_service_and_dead_letters(self):
        host = self.start_faulty_host()
        for command in ("ship", "charge", "remind"):
            host.command("order", command, "17", "18", "19")
        self.enterContext(host.repeating("invoice", "render", "march"))
        self.resize(1280, 800)
        self.browser.get(host.url)
        self.wait_for_text("#types td.parked mark", "3")
        self.wait_for_text("#queues td.failing mark", "3")
        self.wait_for_text("#followers", "best-sellers")
        for text in ("slow: its handler", "service card on node-1", "keep failing", "are parked", "no <b>postcode</b>"):
            self.wait_for_text("#findings", text)
        self.wait_for_text("#findings-tile mark", "Needs attention")
        slow_turn = self.find("#types td.slowest a[href$=invoice]:has(mark)")
        self.assertEqual(6, len(self.rows("#types tbody tr")))
        self.assertEqual([], self.rows("#types tr:has([href$=cart]):has(mark)"))
        self.assertEqual([1280, 800], self.page_size())
        self.assertTrue(self.browser.execute_script(
            "return [...document.querySelectorAll('.headlines a')].every((line) => line.scrollWidth <= line.clientWidth)"), "no error is cut off")
        self.save_screenshot("overview")

        slow_turn.send_keys(Keys.ENTER)
        self.wait_for_text("#findings", "move blocking calls")
        self.check_fits("type")
        self.press("#slowest a", "march")
        self.wait_for_text("#activity mark", " s")
        self.wait_for_text("#entity-state", '"render"')
        self.browser.back()
        self.browser.back()

        self.press("#queues a", "card")
        self.wait_for_text("#inbox", "HTTP 503 from the card provider")
        self.check_fits("service")
        self.press("#inbox a", "17")
        self.wait_for_text("#reminders", "deadline")
        self.wait_for_text("#entity-history", '"ship"')
        self.save_screenshot("entity")
        self.press("#requests a", "service card")
        self.press("#inbox tr:has([href$='id=17']) button", "Refuse")
        self.find("#reason").send_keys("expired & blocked", Keys.ENTER)
        self.wait_for_text("#outcome", "1 call refused")

        self.press("#tabs a", "Overview")
        self.press("#dead-letters-tile")
        self.wait_for_text("#inbox", "no <b>postcode</b> in the address")
        self.check_fits("dead-letters")
        host.repair()
        self.press("#inbox tr:has([href$='id=17']) button", "Discard")
        self.save_screenshot("discard")
        self.browser.switch_to.active_element.send_keys(Keys.ENTER)  # cancels
        self.press("#inbox tr:has([href$='id=18']) button", "Discard")
        self.press("#confirm")
        self.wait_for_text("#outcome", "1 message discarded")
        self.press("#inbox tr:has([href$='id=17']) button", "Retry")
        self.wait_for_text("#outcome", "1 message retried")
        self.wait_for_rows("#inbox tbody tr", lambda rows: [row[0] for row in rows] == ["shipment 19"])
        self.go("entity", type="shipment", id="17")
        self.wait_for_text("#entity-state", '"label"')
        self.go("entity", type="order", id="17")
        self.wait_for_text("#entity-state", "expired & blocked")

    def test_keeps_contents_exact_and_as_text(self):
        host = self.start_faulty_host()
        odd_id = '../a b+c&id=%41#?"<img src=x>\u00e4'
        host.command("order", "fill", odd_id)
        host.command("order", "ship", odd_id)
        self.browser.get(host.url + "#entities?type=order")
        self.press("#ids a", odd_id)
        self.browser.refresh()
        for text in (str(2**64 - 1), "<img src=x>"):
            self.wait_for_text("#entity-state", text)
        self.assertEqual([], self.browser.find_elements(By.TAG_NAME, "img"))
        self.go("entity", type="order", id=odd_id + " ")
        self.wait_for_text(".trail", '\u00e4 "')
        self.press("#entity a", odd_id)
        self.wait_for_text("#entity-state", "<img src=x>")
        self.go("entity", type="shipment", id=odd_id)
        self.wait_for_text("#inbox mark", "parked")
        self.press("#inbox button", "Discard")
        self.press("#confirm")
        self.wait_for_text("#outcome", "1 message discarded")

    def test_explains_an_entity_that_is_stuck(self):
        host = self.start_faulty_host()
        host.command("cart", "hang", "anna")
        self.browser.get(host.url)
        self.press("#types td.slowest a", "1 stuck")
        self.press("#slowest a", "anna")
        self.wait_for_text("#activity mark", " ")
        self.wait_for_text("#findings", "its handler has been running")
        self.wait_for_text("#inbox", "None")
        self.save_screenshot("stuck")
        host.repair()
        self.wait_for_text("#entity-state", '"hang"')

    def test_pages_through_dead_letters_and_retries_all(self):
        host = self.start_faulty_host()
        host.command("order", "ship", *range(53))
        self.browser.get(host.url + "#dead-letters?type=shipment")
        self.wait_for_text("#parked-types mark", "53")
        self.browser.refresh()
        self.press("#inbox a", "Next page")
        self.wait_for_rows("#inbox tbody tr", lambda rows: len(rows) == 3)
        host.repair()
        self.press("#parked-types button", "Discard all")
        self.wait_for_text("#warning", "A follower will miss")
        self.press("#cancel")
        self.press("#parked-types button", "Retry all")
        self.press("#confirm")
        self.wait_for_text("#outcome", "53 messages retried")

    def test_shows_the_bad_type_among_60_while_other_requests_hang_or_fail(self):
        self.browser.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": CANNED_RESPONSES + """
            responses["/v1/messages"] = () => Array.from({length: 60}, (_, i) => ({type: `type${i}`, hosts: 1, waiting: 0, parked: i === 59 ? 4 : 0}));
            responses["/v1/top?limit=3"] = () => new Promise(() => {});
            responses["/v1/doctor?poll=true"] = () => Promise.reject(new TypeError("no network"));"""})
        self.resize(1280, 800)
        self.browser.get(self.start("a").url)
        self.wait_for_rows("#types tbody tr", lambda rows: len(rows) == 60 and rows[0][0] == "type59")
        self.wait_for_text("#findings-tile", "Unknown")
        self.wait_for_text("#findings .status", "does not respond")
        self.wait_for_text("#cluster-tile", "1 of 1 up")
        self.assertEqual([1280, 800], self.page_size())
        self.save_screenshot("many-types")
        self.resize(360, 800)
        self.assertEqual(360, self.page_size()[0])
        self.find("#types input").send_keys("type5")
        self.browser.refresh()
        self.wait_for_rows("#types tbody tr", lambda rows: len(rows) == 11)

    def test_shows_migrations_and_errors(self):
        self.browser.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": CANNED_RESPONSES})
        self.browser.get(self.start("a").url)
        self.wait_for_text("#types", "No member hosts an entity type")
        self.browser.execute_script("""
            const host = {kind: "user", running: 0, states: 0, slots: 512, coming: 0, going: 0, waiting: 0, refused: 0, problem: "", dropped: 0,
                          unsaved: 0, unreadable: 0, overdue_reminders: 0, stalled_shards: 0, store_conflicts: 0, store_failures: 0, store_delay_ms: 0};
            responses["/v1/entities"] = () => [{...host, member: "a", coming: 9, unsaved: 1, is_store_problem: window.has_store_problem},
              {...host, member: "b", going: 9, stalled_shards: 9, running: 1, waiting: 2, refused: 3, dropped: 4, overdue_reminders: 5,
               store_conflicts: 1, store_failures: 7, unsaved: 6, problem: "<b>disk full</b>"}];
            responses["/v1/top?type=user&limit=5"] = () => ({types: []});
            responses["/v1/messages/user?limit=5"] = () => ({messages: []});
            responses["/v1/state/caf.hosts"] = () => [];
            responses["/v1/actors?after="] = () => ({next: null, entries: [["caf.entities/user", "a"], ["caf.singleton/clock", "a"], ["caf.topic/news", "b"],
              ["worker", "b"], ["worker", "b"], ["worker", "a"]].map(([name, member]) => ({name, member}))});
            responses["/v1/traffic"] = () => [{peer: "b", connection: "relayed", messages_sent: Math.round(performance.now()), messages_received: 5,
              messages_failed: 2, requests_failed: 1, messages_refused: 0, connections_lost: 0}];""")
        self.go("type", type="user")
        self.wait_for_rows("#hosts tbody tr", lambda rows: rows == [
            ["b", "", "512", "9 out, 9 stalled", "1", "2", "3", "4", "5", "7 failures, 1 conflict, 6 unsaved"],
            ["a", "", "512", "9 in", "0", "0", "0", "0", "0", "none"]])
        self.wait_for_text("#hosts .problems", "b: <b>disk full</b>")
        self.assertEqual([], self.texts("#hosts td:last-child mark"), "old errors are not marked")
        self.browser.execute_script("window.has_store_problem = true")
        self.wait("a's store is marked", "document.querySelectorAll('#hosts td:last-child mark').length === 1")
        self.go("cluster")
        self.wait_for_rows("#actors tr", lambda rows: rows == [
            ["clock", "singleton", "not running", "a"], ["news", "topic", "b", ""], ["worker", "actor", "a, b \u00d72", ""]])
        self.go("network")
        [peer] = self.wait_for_rows("#peers tr", lambda rows: rows and 950 < float(rows[0][2].replace(",", "")) < 1050)
        self.assertEqual(["b", "relayed", "0", "2 undelivered messages, 1 unanswered request"], peer[:2] + peer[3:])
        self.check_fits("traffic")
        self.browser.execute_script("""
            responses["/v1/actors?after="] = () => ({next: "2", entries: Array.from({length: 500}, (_, i) => ({name: `n${i}`, member: "a"}))});
            responses["/v1/actors?after=2"] = () => ({next: null, entries: [{name: "last", member: "a"}]});""")
        self.go("cluster")
        self.wait_for_text("#actors-note", "first 500 of 501")
        self.assertEqual(500, len(self.rows("#actors tr")))
        self.check_console()

    def test_leaves_the_findings_of_gossipctl_doctor_alone(self):
        node = self.start("a")
        self.browser.get(node.url)
        self.wait_for_text("#findings", "No problems found")
        host, port = node.address.rsplit(":", 1)
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.sendto(b"?", (host, int(port)))
            self.wait_for_text("#findings", "1 finding")
        [finding] = node.ask("/v1/doctor")
        self.assertEqual([], node.ask("/v1/doctor"))
        self.assertEqual([finding], node.ask("/v1/doctor?poll=true"))
        self.wait_for_text("#findings", finding["what"])

    def test_every_control_has_a_name(self):
        self.browser.get(self.start("a").url)
        self.wait("the ring is drawn", "document.querySelector('#ring [data-id=a]') !== null")
        unnamed = self.browser.execute_script("""
            return [...document.querySelectorAll("button, input, select, [tabindex], [role]")]
              .filter(one => !one.getAttribute("aria-label") && !one.getAttribute("aria-labelledby")
                && !one.textContent.trim() && !document.querySelector(`label[for="${one.id}"]`))
              .map(one => one.outerHTML)""")
        self.assertEqual([], unnamed)

    def test_draws_300_members_without_a_pause(self):
        self.browser.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": MANY_MEMBERS})
        self.browser.get(self.start("a").url + "#cluster")
        self.wait("the suspects are drawn", "document.querySelectorAll('#ring .suspect').length >= 8")
        self.wait("the suspects are listed", "document.querySelectorAll('#members .suspect').length >= 8")
        self.assertRegex(" ".join(self.texts("#members td:nth-child(2)")), "^(suspect ){8,9}(up ?){291,292}$")
        self.assertGreater(self.browser.execute_script(LEAST_GAP), 0)
        self.assertLess(self.browser.execute_script(TAB_STOPS), 15)
        before = self.browser.execute_script("return window.drawn")
        longest = self.browser.execute_async_script(LONGEST_FRAME)
        self.wait("the members are drawn again", f"window.drawn > {before}")
        print(f"the longest frame with 300 members took {longest:.0f} ms")
        self.check_console()

    def test_shows_members_with_the_names_of_pods(self):
        names = ["shop-backend-7d9f8c6b5-x2k4p", "shop-backend-7d9f8c6b5-q8w7z", "shop-backend-7d9f8c6b5-zm5tv"]
        options = (*ANY_PORTS, '--gossip.labels=["app.kubernetes.io/name=shop-backend"]')
        nodes = [self.start(names[0], options=options)]
        nodes += [self.start(name, nodes[0], options=options) for name in names[1:]]
        self.browser.get(nodes[0].url + "#cluster")
        self.wait_for_text("#summary", "3 of 3 members up")
        self.assertEqual(["app.kubernetes.io/name=shop-backend"], self.texts("#common-labels .tag"))
        self.assertCountEqual([f"\u2068…{name[-15:]}\u2069" for name in names], self.texts("#ring g text"))
        self.check_fits("members")
        self.assertLess(self.find("#members tr").size["height"], 35)

        self.press("#members button", names[2])
        self.browser.refresh()
        self.wait_for_text("#fields", names[2])
        self.find("#members button", names[2]).send_keys("")
        nodes[2].process.kill()
        self.wait_for_rows("#members tr", lambda rows: rows[0][:2] == [names[2], "dead"])
        self.assertEqual(names[2], self.browser.switch_to.active_element.text)
        self.browser.switch_to.active_element.send_keys(Keys.DOWN)
        self.assertEqual(names[1], self.browser.switch_to.active_element.text)
        self.check_console()

    def test_finds_a_member_among_100_also_on_a_phone(self):
        self.browser.get(self.start("a").url + "#cluster")
        self.browser.execute_script(CANNED_RESPONSES + PODS, 30)
        self.wait_for_rows("#members tr", lambda rows: len(rows) == 30)
        for width in (390, 1280):
            self.resize(width, 800)
            self.assertTrue(self.browser.execute_script(RING_IS_LEGIBLE))
        self.save_screenshot("members-30")
        self.browser.execute_script(PODS + """dead.push(77);
            responses["/v1/members/shop-backend-7d9f8c6b5-x1077"] = () => ({cause: "suspicion timed out", history: []});""", 100)
        self.wait_for_rows("#members tr", lambda rows: len(rows) == 100 and rows[0][1] == "dead")
        self.check_fits("members-100")
        self.assertLess(self.find("#members tr").size["height"], 35)

        self.resize(390, 600)
        self.find("#members tr").click()
        self.wait_for_text("#fields", "ip-10-0-77-17.eu-central-1.compute.internal")
        self.wait("the details are on the screen", "document.getElementById('fields').getBoundingClientRect().bottom <= innerHeight")
        self.save_screenshot("member-390")
        self.find("#member-filter").send_keys("IP-10-0-42-")
        self.assertEqual(["shop-backend-7d9f8c6b5-x1042"], self.texts("#members button"))
        self.browser.refresh()
        self.wait_for_text("#members-note", "No member matches")

    def test_pauses_for_a_slow_node_but_not_after_a_hang(self):
        self.browser.get(self.start("a").url + "#none")
        durations = [10, 15_000, 10, -20_000, -20_000, 15_000, 3000, 9000, 10]
        self.assertEqual([2000] * 6 + [9000, 9000, 2000], self.browser.execute_async_script(PAUSES, durations))

    def test_shows_the_tabs_of_a_program_that_takes_over_the_port(self):
        member = ClusterMember(ARGUMENTS.members, "a", "", self.folder)
        self.addCleanup(member.stop)
        self.browser.get(member.url)
        self.wait_for_text("#cluster-tile", "1 of 1 up")
        self.assertFalse(self.find("#tabs a", "Services").is_displayed())
        member.stop()
        self.start("a", options=("--gossip.port=0", f"--gossip.admin-address={member.url.removeprefix('http://')}"))
        self.wait_for_text("#types", "No member hosts an entity type")
        self.assertTrue(self.find("#tabs a", "Services").is_displayed())

    def test_goes_on_after_text_of_any_kind(self):
        node = self.start("a\u202e\u05d0")  # turns round what follows
        self.browser.get(node.url + "#cluster")
        for i in range(8):  # more than a browser has connections
            node.ask(f"/v1/quarantine/10.0.0.1:{i + 1}", "PUT", f"first\u2028second {i}".encode())
            self.wait("the event is shown", f"document.getElementById('events').textContent.includes('second {i}')")
        self.wait("the name stands apart", "document.querySelector('#events bdi')?.textContent === 'a\\\\u202e\\u05d0'")
        node.ask("/v1/state/key%C2%9B%E2%80%AE", "PUT", "value\x85\u202d".encode())
        self.go("shared-state")
        self.wait("the key is shown", r"document.body.textContent.includes('key\\u009b\\u202e')")
        self.assertNotRegex(self.browser.execute_script("return document.documentElement.textContent"), "[\x80-\x9f\u202a-\u202e]")
        self.check_console()

    def test_many_tabs_show_one_node(self):
        node = self.start("a")
        tabs = []
        for _ in range(8):
            self.browser.switch_to.new_window("tab")
            tabs.append(self.browser.current_window_handle)
            self.browser.get(node.url)
        node.ask("/v1/quarantine/10.0.0.1:1", "PUT", b"for all tabs")
        for tab in tabs:
            self.browser.switch_to.window(tab)
            self.wait("the event is shown", "document.getElementById('events').textContent.includes('for all tabs')")

    def test_works_without_a_shared_connection(self):
        self.browser.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": "delete window.SharedWorker"})
        node = self.start("a")
        self.browser.get(node.url)
        self.wait("the node is ready", "document.getElementById('summary').textContent.includes('ready')")
        node.ask("/v1/quarantine/10.0.0.1:1", "PUT", b"asked for")
        self.wait("the event is shown", "document.getElementById('events').textContent.includes('asked for')")
        self.check_console()

    def test_hides_actors_and_entities_on_a_node_of_the_cluster_library(self):
        def visible(selector):
            return [element.text for element in self.browser.find_elements(By.CSS_SELECTOR, selector) if element.is_displayed()]

        def check_view(name, headings):
            self.assertEqual(headings, visible("h2"))
            self.assertEqual(["Overview", "Cluster", "Traffic", "Shared state", "Data"], visible("#tabs a"))
            self.assertEqual([], [text for text in visible(".status") if text and not text.startswith("waiting for the node")])
            self.save_screenshot(f"cluster-only-{name}")

        member = ClusterMember(ARGUMENTS.members, "anna", "", self.folder)
        self.addCleanup(member.stop)
        self.browser.get(member.url)
        self.wait_for_text("#findings-tile", "Healthy")
        self.wait_for_text("#cluster-tile", "1 of 1 up")
        self.assertEqual(2, len(visible(".tile")))
        check_view("overview", ["Findings"])
        for view, selector, headings in (("cluster", "[data-view=cluster]:not([hidden]) #members tr", ["Members", "Events"]),
                                         ("network", "#traffic canvas", ["Gossip traffic of this node"]),
                                         ("shared-state", "#state tr", ["Shared state"]),
                                         ("data", "#tables .hint", ["Replicated tables"])):
            self.go(view)
            self.find(selector)
            check_view(view, headings)
        self.wait_for_text("#tables", "This node has opened no replicated table.")
        for view in ("type", "entities", "entity", "messages", "services", "calls", "dead-letters"):
            self.browser.get("about:blank")
            self.browser.get(f"{member.url}#{view}?type=order&id=1")
            self.wait_for_text("#view", "needs a node that links caf_gossip::actors")
        self.check_console()  # It lists each request that the node has refused.

    def start_table_node(self, name, seeds, *options):
        node = TableNode(ARGUMENTS.table_node, name, self.folder, seeds)
        self.addCleanup(node.stop)
        return node.start(*options).wait_until_ready()

    def test_pages_and_searches_the_rows_of_a_table(self):
        node = self.start_table_node("a", [], "--rows=250")
        self.browser.get(node.url + "#data")
        tables = self.wait_for_rows("#tables tbody tr", lambda rows: len(rows) == 5)
        size = f"{round(node.ask('/v1/data')[0]['bytes'] / 1024)} KiB"
        self.assertEqual(["flags", "map", "ready", "250", size, "1", "0", "0"], tables[0])
        self.press("#tables a", "flags")
        keys = []
        for page in range(3):
            if page > 0:
                self.press("#rows .pager a", "Next page")
            rows = self.wait_for_rows("#rows tbody tr", lambda rows: rows and rows[0][0] not in keys)
            self.assertLess(len(rows), 120)
            keys += [key for key, _ in rows]
        self.assertCountEqual([f"flag-{index}" for index in range(250)], keys)
        self.assertEqual("First page", self.find("#rows .pager").text)
        self.find("#row-search").send_keys("flag-24", Keys.ENTER)
        self.wait_for_rows("#rows tbody tr", lambda rows: len(rows) == 11 and all(key.startswith("flag-24") for key, _ in rows))
        self.save_screenshot("data-rows")
        self.press("#rows button", "Find key")
        self.wait_for_rows("#rows tbody tr", lambda rows: rows == [["flag-24", "24"]])
        self.check_console()
        self.go("data", table="flags", key="flag-")
        self.wait_for_text("#rows", "No key matches.")
        self.go("data", table="other")
        self.wait_for_text("#tables", "This node has not opened this table.")

    def test_renders_each_space_of_a_folded_row(self):
        node = self.start_table_node("a", [])
        words = "one    two  three"
        node.ask("/v1/data/flags?key=spaced", "PUT", (words + "W" * 300).encode())
        self.browser.get(node.url + "#data?table=flags")
        self.wait_for_text("#rows", "spaced")
        rendered = self.browser.execute_script("return document.querySelector('#rows summary').innerText")
        self.assertEqual(words, rendered[:len(words)])

    def test_shows_rows_exactly_and_the_problems_of_tables(self):
        a = self.start_table_node("a", [])
        b = self.start_table_node("b", [a], "--limits=strings")
        markup = "<img src=x> <b>a+b&c</b>"
        a.ask(f"/v1/data/flags?key={urllib.parse.quote(markup)}", "PUT", (markup + "\x1b\u202e").encode())
        a.ask("/v1/data/flags?key=%FF", "PUT", b"\xfe")
        a.ask("/v1/data/flags?key=" + "k" * 1000, "PUT", b"v" * 60_000)
        a.ask(f"/v1/data/usage?key=acme&amount={2**64 - 1}", "POST")
        a.ask("/v1/data/revoked?key=token&expires=16740864000000", "PUT")
        b.ask("/v1/data/limits?key=acme&members=2", "PUT", b"many")
        self.browser.get(a.url + "#data")
        self.wait_for_text("#tables .findings", "'limits' has values of another type")
        self.assertEqual(["limits", "1"], self.rows("#tables tbody tr")[0][::7])
        self.save_screenshot("data")
        self.resize(360, 800)
        self.save_screenshot("data-phone")
        self.assertEqual(360, self.page_size()[0])
        for table, text in (("usage", "18,446,744,073,709,551,615"), ("revoked", "2500"), ("limits", "has a different type"), ("flags", markup)):
            self.go("data", table=table)
            self.wait_for_text("#rows", text)
            self.save_screenshot(f"data-phone-{table}")
            self.assertEqual(360, self.page_size()[0])
        self.assertLess(self.page_size()[1], 1600)
        self.assertIn([markup, markup + r"\u001b\u202e"], self.rows("#rows tbody tr"))
        self.assertIn(["bytes ff", "bytes fe"], self.rows("#rows tbody tr"))
        self.assertEqual([], self.browser.find_elements(By.CSS_SELECTOR, "#rows :is(b, img)"))
        self.find("#row-search").send_keys(markup, Keys.ENTER)
        self.wait_for_rows("#rows tbody tr", lambda rows: [key for key, _ in rows] == [markup])
        self.check_console()

    def test_wants_the_right_token(self):
        token = "z\u0142oty-0123456789"
        file = pathlib.Path(self.folder, "token")
        file.touch(0o600)
        file.write_text(token + "\n", encoding="utf-8")
        node = self.start("a", token=token, options=(*ANY_PORTS, f"--gossip.admin-token-file={file}"))
        self.browser.get(node.url)
        for path in ("/v1/entity/a?id=1", "/v1/messages/a", "/v1/calls", "/v1/feed-events"):
            self.assertEqual(401, self.browser.execute_script("return fetch(arguments[0]).then(({status}) => status)", path))
        self.wait("the token is asked for", "!document.getElementById('login').hidden")
        field = self.browser.find_element(By.ID, "token")
        field.send_keys("  ", Keys.ENTER)
        self.wait_for_text("#refused", "The token is empty")
        for wrong in ("wrong", "b\u0142\u0119dny"):
            field.clear()
            field.send_keys(wrong, Keys.ENTER)
            self.wait("the token is refused", "document.getElementById('refused').textContent.includes('Invalid token')")
            self.assertTrue(field.is_displayed())
        field.clear()
        field.send_keys(f"  {token}\u200b ", Keys.ENTER)
        self.wait("the node is shown", "document.getElementById('summary').textContent.includes('1 of 1 members up')")
        self.assertFalse(field.is_displayed())
        self.browser.refresh()
        self.wait("the token is remembered", "document.getElementById('summary').textContent.includes('1 of 1 members up')")
        self.press("#sign-out")
        self.wait_for_text("#summary", "requires its admin token")
        self.assertEqual([True, False], [self.find(selector).is_displayed() for selector in ("#token", "#sign-out")])

    def test_keeps_what_somebody_has_selected(self):
        node = self.start("a")
        node.ask("/v1/state/long", "PUT", b"word " * 400)
        node.ask("/v1/state/kept", "PUT", b"selection")
        self.browser.get(node.url + "#shared-state")
        self.wait("the state is shown", "document.querySelectorAll('#state tr').length === 2")
        self.browser.execute_script("getSelection().selectAllChildren(document.querySelector('#state tr td:last-child'))")
        self.assertEqual("selection", self.browser.execute_script("return getSelection().toString()"))
        self.assertLess(self.browser.execute_script("return document.querySelector('#state tr:last-child').offsetHeight"), 150)
        node.ask("/v1/state/another", "PUT", b"1")
        self.wait("the new value is shown", "document.querySelectorAll('#state tr').length === 3")
        self.assertEqual("selection", self.browser.execute_script("return getSelection().toString()"))

    def test_loads_the_first_pages_of_a_large_state(self):
        node = self.start("a")
        for number in range(20):  # more than a page
            node.ask(f"/v1/state/large{number}", "PUT", b"x" * 60_000)
        self.browser.get(node.url + "#shared-state")
        self.wait("both pages are shown", "document.querySelectorAll('#state tr').length === 20")
        self.browser.execute_script(CANNED_RESPONSES + """
            let count = 0;
            responses["/v1/state?after="] = responses["/v1/state?after=more"] = () => ({next: "more", entries: [{member: "a", key: `k${count++}`, text: ""}]});""")
        self.wait_for_text("#found", "Only the first 16 entries are loaded")

    def test_shows_nothing_of_another_member_when_a_request_fails(self):
        a = self.start("a")
        self.start("b", a)
        self.browser.get(a.url + "#cluster")
        self.wait("both are listed", "document.querySelectorAll('#members button').length === 2")
        self.browser.find_element(By.CSS_SELECTOR, "#members [data-id=a]").click()
        self.wait("the history of a is shown", "document.querySelectorAll('#history li').length > 0")
        self.browser.execute_script("""
            const real = window.fetch;
            window.fetch = (path, how) => path === "/v1/members/b" ? Promise.reject(new TypeError("no network")) : real(path, how)""")
        self.browser.find_element(By.CSS_SELECTOR, "#members [data-id=b]").click()
        self.wait("the failure is shown", "document.getElementById('fields').textContent.includes('does not respond')")
        self.assertEqual("", self.browser.find_element(By.ID, "history").text)

    def test_the_graph_of_a_restarted_node_has_no_negative_traffic(self):
        self.browser.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": RESTARTED_NODE})
        self.browser.get(self.start("a").url + "#network")
        self.wait("the graph is drawn", "document.querySelector('#traffic canvas') !== null")
        graph = "import('/page/traffic.js').then(({charts: [{plot}]}) => done([plot.scales.x.max - plot.scales.x.min, Math.min(...plot.data[1])]))"
        read = f"const done = arguments[arguments.length - 1]; {graph}"
        self.assertLessEqual(self.browser.execute_async_script(read)[0], 3600)
        self.wait("the node is started again", "window.asked > 4")
        self.assertGreaterEqual(self.browser.execute_async_script(read)[1], 0)


if __name__ == "__main__":
    require_programs("chromedriver")
    unittest.main(argv=sys.argv[:1] + TESTS)
