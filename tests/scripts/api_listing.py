#!/usr/bin/env python3
"""scripts/api_listing shows each change of a public declaration, and no other. The step api-listing runs this test."""

import unittest

from checkout import CheckoutTest

HEADER = """
#define CAF_GOSSIP_MAIN(...) int main() {}
namespace caf_gossip {
namespace detail { struct helper { int internal; }; }
namespace compat { int portable(); }
struct options { int wait = 5; int copies = 0; };
enum class color { red, green };
class node {
public:
  void stop();
  void join(int seed = 1) const;
private:
  struct state { int secret; };
};
template <class T> requires small<T> void send(T value);
template <class T> requires large<T> void send(T value);
#if CAF_GOSSIP_CAF_1
void observe();
#endif
}
"""
LISTING = """
<caf_gossip/version.hpp>
#define CAF_GOSSIP_MAIN(...)
enum class color
    red
    green
int compat::portable()
class node
    void join(int seed=1) const
    void stop()
void observe()  // CAF 1.x
struct options
    int wait = 5
    int copies = 0
template <class T> requires large<T> void send(T value)
template <class T> requires small<T> void send(T value)
"""


class ApiListing(CheckoutTest):
    def setUp(self):
        super().setUp()
        self.write("CMakeLists.txt", "cmake_minimum_required(VERSION 3.25)\nproject(sample NONE)\n"
                                     "install(FILES version.hpp DESTINATION include/caf_gossip)\n")
        self.write("version.hpp", HEADER)
        self.listing = self.write("tests/install/api_listing.txt", "")
        self.output("cmake", "-B", "build", "-G", "Ninja")
        self.output("scripts/api_listing", "build")

    def check_after(self, old, new, status):
        self.assertIn(old, HEADER)
        self.write("version.hpp", HEADER.replace(old, new))
        return self.output("scripts/api_listing", "--check", "build", status=status)

    def test_lists_the_public_declarations(self):
        self.assertEqual(self.listing.read_text().partition("\n\n")[2], LISTING.lstrip())

    def test_a_public_change_fails_and_names_the_command(self):
        for old, new in (("void stop();", ""), ("int wait = 5; int copies = 0;", "int copies = 0; int wait = 5;"),
                         ("red, green", "green, red"), ("void observe()", "int observe()")):
            self.assertIn("run: scripts/api_listing build", self.check_after(old, new, 1))

    def test_other_changes_pass(self):
        for old, new in (("internal", "renamed"), ("secret", "renamed"), ("class node", "\n/// A node.\nclass node")):
            self.check_after(old, new, 0)


if __name__ == "__main__":
    unittest.main()
