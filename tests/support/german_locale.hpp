/// A locale with a decimal comma.
#pragma once

#include <clocale>
#include <cstdlib>
#include <fstream>
#include <locale>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

struct german_punctuation final : std::numpunct<char> {
  [[nodiscard]] char do_decimal_point() const override { return ','; }
  [[nodiscard]] char do_thousands_sep() const override { return '.'; }
  [[nodiscard]] std::string do_grouping() const override { return "\3"; }
};

/// Gives the C and the C++ locale a decimal comma. Needs no installed locale.
class german_locale {
public:
  german_locale() {
    std::ofstream{folder_.file("charmap")}
        << "CHARMAP\n<U002C> \\x2c\n<U002E> \\x2e\nEND CHARMAP\n";
    std::ofstream{folder_.file("source")}
        << "LC_NUMERIC\ndecimal_point \"<U002C>\"\nthousands_sep \"<U002E>\"\ngrouping 3\n"
           "END LC_NUMERIC\n";
    // It warns of the missing categories, also by its exit code.
    const auto command =
        "cd '" + folder_.file("") + "' && localedef -c -f ./charmap -i ./source ./comma 2>log";
    BOOST_REQUIRE(std::system(command.c_str()) != -1);
    ::setenv("LOCPATH", folder_.file("").c_str(), 1);
    const bool is_set = std::setlocale(LC_NUMERIC, "comma") != nullptr;
    ::unsetenv("LOCPATH");
    BOOST_REQUIRE(is_set);
    std::locale::global({std::locale::classic(), new german_punctuation});
  }
  /// A named locale also replaces the C locale.
  ~german_locale() { std::locale::global(std::locale::classic()); }
  german_locale(const german_locale&) = delete;
  german_locale& operator=(const german_locale&) = delete;

private:
  temporary_folder folder_;
};

} // namespace caf_gossip::test
