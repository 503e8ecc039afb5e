#include "actors/entities/serialization/state_survey.hpp"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <typeindex>
#include <utility>
#include <vector>

#include <boost/core/demangle.hpp>

#include "actors/entities/ids/key_type_trace.hpp"
#include "actors/entities/serialization/state_codec.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/detail/inspect_observer.hpp"
#include "caf_gossip/entities/placement/field_order.hpp"

namespace caf_gossip {

namespace {

using detail::sample_builder;
using sample_parts = std::vector<sample_builder::part>;

/// Each checked part takes samples of its own.
constexpr std::size_t checked_parts_max = 1024;

std::string name_of(const std::type_info& type) {
  return in_quotes(boost::core::demangle(type.name()));
}

/// Padding ends at the next multiple of some alignment.
bool can_be_padding(std::size_t begin, std::size_t end, std::size_t alignment_max) {
  for (std::size_t alignment = 1; alignment <= alignment_max; alignment *= 2)
    if ((begin + alignment - 1) / alignment * alignment == end)
      return true;
  return false;
}

/// Describes the first bytes that neither a listed member nor padding explains. A field outside the
/// object may be computed from any member, so nothing is known then.
std::optional<std::string> unlisted_bytes(const detail::class_listing& listing) {
  const auto size = listing.object.size;
  std::vector<std::pair<std::size_t, std::size_t>> ranges{{size, size}};
  for (const auto& member : listing.members) {
    const std::size_t offset = reinterpret_cast<std::uintptr_t>(member.address)
                               - reinterpret_cast<std::uintptr_t>(listing.object.address);
    if (offset >= size)
      return std::nullopt;
    ranges.emplace_back(offset, offset + member.size);
  }
  std::ranges::sort(ranges);
  std::size_t covered = 0;
  for (const auto& [begin, end] : ranges) {
    if (begin > covered && !can_be_padding(covered, begin, listing.alignment))
      return "a member of " + name_of(listing.type) + " within its bytes " + std::to_string(covered)
             + " to " + std::to_string(begin - 1);
    covered = std::max(covered, end);
  }
  return std::nullopt;
}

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

  /// The first one in a class that is no aggregate.
  [[nodiscard]] const std::optional<std::string>& omission() const { return omission_; }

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
  void list_class(detail::class_listing listing) override {
    if (!omission_)
      omission_ = unlisted_bytes(listing);
  }

  std::optional<std::string> omission_;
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

/// `inspect` may save a member only while a flag is set, or only while it is not.
bool is_saved(const state_class& type, std::size_t part, const std::string& bytes_of_ones) {
  sample_builder among_ones{true, part};
  sample_builder among_zeros{false, part};
  sample_builder zeros{false};
  return sample_bytes(type, among_ones) != bytes_of_ones
         || sample_bytes(type, among_zeros) != sample_bytes(type, zeros);
}

std::string member_text(const sample_parts& parts, std::size_t index) {
  const auto parent = parts[index].parent;
  std::size_t position = 1;
  for (auto sibling = parent + 1; sibling != index; sibling = parts[sibling].end)
    ++position;
  return "member " + std::to_string(position) + " of " + name_of(*parts[parent].type) + ", of type "
         + name_of(*parts[index].type);
}

auto omitted_member(const std::string& member) {
  return fail(errc::invalid_argument,
              "`inspect` omits " + member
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

bool sample_builder::number() {
  return vary() != number_;
}

bool sample_builder::keeps_element() {
  return parts_[innermost_].can_vary || !vary();
}

bool sample_builder::vary() {
  bool is_varied = false;
  for (auto open = innermost_; open != no_part; open = parts_[open].parent) {
    parts_[open].can_vary = true;
    is_varied |= open == varied_;
  }
  return is_varied;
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
  if (const auto& omission = report.omission())
    return omitted_member(*omission);
  for (std::size_t index = 1; index < std::min(parts.size(), checked_parts_max); ++index) {
    const auto& part = parts[index];
    if (!part.can_vary || !parts[part.parent].is_struct || is_saved(type, index, *bytes))
      continue;
    // A mark also covers the members within the marked member.
    auto marked = index;
    while (marked != sample_builder::no_part && !report.take_mark(*parts[marked].type))
      marked = parts[marked].parent;
    if (marked != sample_builder::no_part)
      index = parts[marked].end - 1;
    else if (!part.is_struct) // The members of a struct may have marks of their own.
      return omitted_member(member_text(parts, index));
  }
  return {};
}

std::string field_names_of(const state_class& type) {
  return join_field_names(inspect_report{type}.names());
}

} // namespace caf_gossip
