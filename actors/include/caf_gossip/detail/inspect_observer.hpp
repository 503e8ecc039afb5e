/// Shows the library what an `inspect` does not pass to a serializer. For the templates of this
/// library.
#pragma once

#include <cstddef>
#include <string_view>
#include <typeinfo>
#include <vector>

namespace caf_gossip::detail {

struct memory_extent {
  const void* address = nullptr;
  std::size_t size = 0;
};

/// One call of `compat::fields` for a class whose members cannot be counted.
struct class_listing {
  const std::type_info& type;
  std::size_t alignment = 1;
  memory_extent object;
  /// Listed or marked.
  std::vector<memory_extent> members{};
};

class inspect_observer {
public:
  /// The fields of a nested struct come between these two calls.
  virtual void begin_field(std::string_view name) = 0;
  virtual void end_field() = 0;
  /// `not_stored` has marked `count` members of this type.
  virtual void mark(const std::type_info& type, std::size_t count) = 0;
  virtual void list_class(class_listing listing) = 0;

protected:
  ~inspect_observer() = default;
};

/// Null, except while this thread examines a sample of a state type.
[[gnu::visibility("default")]] inline thread_local inspect_observer* current_observer = nullptr;

} // namespace caf_gossip::detail
