#include "actors/cluster/serialization/message_types.hpp"

#include <cxxabi.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <memory>
#include <span>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"
#include "seam/errors.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

namespace {

/// With this limit, an error fits into the notice about lost messages.
constexpr std::size_t type_name_bytes_max = 100;

std::atomic<std::uint64_t> type_tables = 0;

/// What an empty trace has made of a list of names.
struct cached_trace {
  std::uint64_t table_id = 0;
  std::size_t list_size = 0;
  std::size_t name_count = 0;
  std::array<char, 128> list{};
  std::array<std::string_view, message_types::trace::named_max + 1> names{};
};

bool is_type_of_library(std::string_view name) {
  return name.starts_with("caf_gossip::");
}

/// CAF 0.17 has one type for all atoms, and CAF 1.x has one for each. Neither knows the other's.
bool is_atom_of_caf(std::string_view name) {
  return name == "@atom" || (name.starts_with("caf::") && name.ends_with("_atom"));
}

std::string quoted_type(std::string_view name) {
  return in_quotes(beginning_of(name, type_name_bytes_max));
}

std::string demangled(const std::string& name) {
  const std::unique_ptr<char, decltype(&std::free)> text{
      abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr), &std::free};
  return text ? text.get() : name;
}

std::string text_in(const caf::error& failure) {
  const auto context = failure ? failure.context() : caf::message{};
  return context.match_elements<std::string>() ? context.get_as<std::string>(0) : "";
}

} // namespace

message_types::message_types(caf::actor_system& sys, node_id self)
    : id_(++type_tables), self_(std::move(self)) {
  for (const auto name : compat::registered_names(sys))
    registered_.insert(name);
}

caf::error message_types::explain_unsent(const caf::error& failure) const {
  if (failure != caf::sec::unknown_type || text_in(failure).empty())
    return failure;
  const auto type = without_controls(demangled(text_in(failure)));
  return caf::make_error(caf::sec::unknown_type,
                         "node " + in_quotes(self_) + " cannot serialize type " + in_quotes(type)
                             + "; " + std::string{compat::unserializable_advice});
}

void message_types::trace::add(std::string_view names) {
  thread_local std::array<cached_trace, 16> cache;
  if (name_count_ > 0 || names.empty() || names.size() > cache.front().list.size())
    return add_uncached(names);
  auto& slot = cache[(names.size() + static_cast<unsigned char>(names.back())) % cache.size()];
  if (slot.table_id == types_.id_ && std::string_view{slot.list.data(), slot.list_size} == names) {
    name_count_ = slot.name_count;
    std::copy_n(slot.names.begin(), name_count_, names_.begin());
    return;
  }
  add_uncached(names);
  if (!unregistered_.empty())
    return;
  slot = {types_.id_, names.size(), name_count_, {}, names_};
  std::ranges::copy(names, slot.list.begin());
}

void message_types::trace::add_uncached(std::string_view names) {
  names.remove_prefix(std::min(names.find('+'), names.size()));
  while (!names.empty())
    if (const auto name = take_type_name(names); !is_type_of_caf(name) && !is_type_of_library(name))
      add_type(name);
}

void message_types::trace::add_type(std::string_view name) {
  const auto known = types_.registered_.find(name);
  if (known == types_.registered_.end()) {
    if (unregistered_.empty())
      unregistered_ = quoted_type(name);
    return;
  }
  if (name_count_ < names_.size()
      && std::ranges::count(std::span{names_}.first(name_count_), name) == 0)
    names_.at(name_count_++) = *known;
}

std::string message_types::trace::subject() const {
  std::string text = name_count_ == 0 ? "a message" : "type ";
  for (std::size_t index = 0; index < name_count_; ++index)
    text += (index == 0 ? "" : " or ")
            + (index < named_max ? quoted_type(names_.at(index)) : "another");
  return text;
}

caf::error message_types::trace::explain(const caf::error& failure, std::uint64_t sent,
                                         const node_id& sender) const {
  const auto cannot_read = [&](const std::string& type) {
    return "node " + in_quotes(types_.self_) + " cannot deserialize " + type + " from "
           + (sender.empty() ? "another node" : "node " + in_quotes(sender)) + ": ";
  };
  const std::string advice = "; give the changed type a new name in "
                             + std::string{compat::registration_name}
                             + ", and send it only when all nodes have it";
  if (failure == caf::sec::unknown_type && is_atom_of_caf(text_in(failure)))
    return caf::make_error(
        caf::sec::unknown_type,
        cannot_read("type " + quoted_type(text_in(failure)))
            + "an atom cannot pass between CAF 0.17 and CAF 1.x; use an empty struct that is "
              "registered on every node under one name");
  if (!unregistered_.empty())
    return caf::make_error(
        caf::sec::unknown_type,
        cannot_read("type " + unregistered_)
            + "it is not registered; register it on every node under this name with "
            + std::string{compat::registration_call});
  if (contradicts(sent))
    return to_caf({errc::wrong_interface,
                   cannot_read(subject()) + "its fields differ between the two nodes" + advice});
  if (failure == caf::sec::unknown_type && is_type_of_library(text_in(failure)))
    return caf::make_error(caf::sec::unknown_type,
                           cannot_read("type " + quoted_type(text_in(failure)))
                               + "upgrade caf_gossip on the receiving node");
  if (name_count_ == 0 && !text_in(failure).empty())
    return failure;
  auto reason = text_in(failure);
  if (reason.empty() && sent == 0 && name_count_ > 0)
    reason = "the bytes do not fit, so its fields may differ between the two nodes" + advice;
  else if (reason.empty())
    reason = "the bytes do not fit; check that each inspect reads what it writes, and that the "
             "sender has registered the types of nested messages";
  return compat::with_context(failure, caf::make_message(cannot_read(subject()) + reason));
}

} // namespace caf_gossip
