#include "actors/entities/state_survey.hpp"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <optional>
#include <string_view>
#include <typeindex>
#include <utility>
#include <vector>

#include <boost/core/demangle.hpp>

#include "actors/entities/key_type_trace.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/detail/inspect_observer.hpp"
#include "caf_gossip/entities/placement/field_order.hpp"

namespace caf_gossip {

namespace {

using detail::sample_builder;
using sample_parts = std::vector<sample_builder::part>;

/// Each checked part takes a sample of its own.
constexpr std::size_t checked_parts_max = 1024;

/// What one run of `inspect` has reported.
class inspect_report final : detail::inspect_observer {
public:
  explicit inspect_report(const state_class& type) {
    auto* const outer = detail::current_observer;
    (void)thrown_by([&] {
      sample_builder builder;
      key_type_trace unused;
      if (const auto state = type.sample(builder)) {
        detail::current_observer = this;
        trace_writing([&](caf::serializer& sink) { return type.write(sink, state.get()); }, unused);
      }
    });
    detail::current_observer = outer;
  }

  [[nodiscard]] const std::vector<nested_name>& names() const { return names_; }

  /// Each mark excuses one member.
  bool take_mark(const std::type_info& type) {
    const auto mark = std::ranges::find(marks_, std::type_index{type});
    if (mark == marks_.end())
      return false;
    marks_.erase(mark);
    return true;
  }

private:
  void begin_field(std::string_view name) override {
    names_.push_back({depth_++, std::string{name}});
  }
  void end_field() override { depth_ -= depth_ > 0 ? 1 : 0; }
  void mark(const std::type_info& type, std::size_t count) override {
    marks_.insert(marks_.end(), std::min(count, checked_parts_max), type);
  }

  std::vector<nested_name> names_;
  std::size_t depth_ = 0;
  std::vector<std::type_index> marks_;
};

std::optional<std::string> sample_bytes(const state_class& type, sample_builder& builder) {
  std::shared_ptr<void> state;
  if (thrown_by([&] { state = type.sample(builder); }) || !state)
    return std::nullopt;
  auto saved = save_state([&](caf::serializer& sink) { return type.write(sink, state.get()); });
  return saved ? std::optional{std::move(saved->bytes)} : std::nullopt;
}

auto omitted_member(const sample_parts& parts, std::size_t index) {
  const auto name_of = [&](std::size_t part) {
    return in_quotes(boost::core::demangle(parts[part].type->name()));
  };
  const auto parent = parts[index].parent;
  std::size_t position = 1;
  for (auto sibling = parent + 1; sibling != index; sibling = parts[sibling].end)
    ++position;
  return fail(errc::invalid_argument,
              "`inspect` omits member " + std::to_string(position) + " of " + name_of(parent)
                  + ", of type " + name_of(index)
                  + ", so its value would be lost; list the member (with `added_in` if states "
                    "exist), or mark it with caf_gossip::not_stored");
}

} // namespace

sample_builder::scope::scope(sample_builder& builder, const std::type_info& type, bool is_struct)
    : builder_(builder) {
  builder.parts_.push_back({&type, is_struct, builder.innermost_});
  builder.innermost_ = builder.parts_.size() - 1;
}

sample_builder::scope::~scope() {
  assert(builder_.innermost_ != no_part);
  auto& closed = builder_.parts_[builder_.innermost_];
  closed.end = builder_.parts_.size();
  builder_.innermost_ = closed.parent;
}

bool sample_builder::fill() {
  bool is_cleared = false;
  for (auto open = innermost_; open != no_part; open = parts_[open].parent) {
    parts_[open].can_be_cleared = true;
    is_cleared |= open == cleared_;
  }
  return !is_cleared;
}

bool sample_builder::is_open(const std::type_info& type) const {
  for (auto open = innermost_; open != no_part; open = parts_[open].parent)
    if (*parts_[open].type == type)
      return true;
  return false;
}

expected<void> check_members(const state_class& type) {
  sample_builder filled;
  const auto bytes = sample_bytes(type, filled);
  if (!bytes)
    return {};
  const auto& parts = filled.parts();
  inspect_report report{type};
  for (std::size_t index = 1; index < std::min(parts.size(), checked_parts_max); ++index) {
    const auto& part = parts[index];
    if (sample_builder cleared{index}; !part.can_be_cleared || !parts[part.parent].is_struct
                                       || sample_bytes(type, cleared) != bytes)
      continue;
    // A mark also covers the members within the marked member.
    auto marked = index;
    while (marked != sample_builder::no_part && !report.take_mark(*parts[marked].type))
      marked = parts[marked].parent;
    if (marked != sample_builder::no_part)
      index = parts[marked].end - 1;
    else if (!part.is_struct) // The members of a struct may have marks of their own.
      return omitted_member(parts, index);
  }
  return {};
}

std::string field_names_of(const state_class& type) {
  return join_field_names(inspect_report{type}.names());
}

} // namespace caf_gossip
