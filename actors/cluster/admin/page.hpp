/// The live page: files that the build puts into the library.
#pragma once

#include <string_view>

namespace caf_gossip {

struct page_file {
  std::string_view path;
  std::string_view type;
  std::string_view text;
};

/// Returns nullptr when there is no such file.
[[nodiscard]] const page_file* find_page_file(std::string_view path);

} // namespace caf_gossip
