#include "caf_gossip/fingerprint.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeindex>
#include <utility>

#include <caf/atom.hpp>
#include <caf/deserializer.hpp>
#include <caf/node_id.hpp>
#include <caf/proxy_registry.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>
#include <caf/type_erased_value.hpp>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/for_each_value.hpp"

namespace caf_gossip {

namespace {

std::uint64_t hash_description(std::string_view description) {
  return std::max<std::uint64_t>(hash_bytes(description.data(), description.size()), 1);
}

/// Supplies sample data, and records which types are asked for.
class sample_source final : public for_each_value<caf::deserializer, sample_source> {
public:
  using for_each_value::for_each_value;

  /// Deeper lists are empty, which ends the recursion of a type.
  static constexpr std::size_t depth_max = 6;
  /// After this many lists, later ones are empty. After this many numbers, later ones are 0 and
  /// optionals are empty. That ends any other recursion.
  static constexpr std::size_t samples_max = 256;

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    number = 0;
    name = "@<>"; // an empty message
    return add("object");
  }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t& size) override {
    size = ++depth_ <= depth_max && lists_++ < samples_max ? 1 : 0;
    return add("list(");
  }
  caf::error end_sequence() override {
    depth_ -= depth_ > 0 ? 1 : 0;
    return add(")");
  }
  caf::error apply_raw(std::size_t size, void* bytes) override {
    std::fill_n(static_cast<char*>(bytes), size, 0);
    return add("bytes" + std::to_string(size));
  }

  template <class T>
  caf::error pass_on(T& value) {
    if constexpr (std::is_same_v<T, std::uint64_t>) // also the kind of a node id: none
      value = take_sample() ? static_cast<std::uint64_t>(caf::atom("")) : 0;
    else if constexpr (std::is_arithmetic_v<T>) // also the flag of an optional
      value = take_sample() ? T{1} : T{0};
    else
      value = {};
    // The sign of `char` depends on the platform.
    return add(std::is_same_v<T, std::int8_t> ? "uint8" : primitive_name<T>());
  }

  std::string description;

private:
  bool take_sample() { return samples_++ < samples_max; }

  caf::error add(std::string_view word) {
    if (description.size() >= structure_inspector::description_bytes_max)
      return caf::sec::end_of_stream;
    description.append(word).append(" ");
    return {};
  }

  std::size_t depth_ = 0;
  std::size_t lists_ = 0;
  std::size_t samples_ = 0;
};

/// CAF needs a registry of proxies even to load an empty handle.
class no_proxies final : public caf::proxy_registry::backend {
public:
  caf::strong_actor_ptr make_proxy(caf::node_id, caf::actor_id) override { return nullptr; }
  void set_last_hop(caf::node_id*) override {}
};

} // namespace

type_structure structure_inspector::run(void (*describe)(structure_inspector&)) {
  structure_inspector inspector;
  if (thrown_by([&] { describe(inspector); }))
    return {};
  inspector.result_.fingerprint = hash_description(inspector.result_.description);
  return std::move(inspector.result_);
}

caf::error structure_inspector::begin_object(std::uint16_t&, std::string&) {
  add("object");
  return {};
}

caf::error structure_inspector::begin_sequence(std::size_t&) {
  add("list");
  ++open_lists_;
  return {};
}

caf::error structure_inspector::end_sequence() {
  open_lists_ -= open_lists_ > 0 ? 1 : 0;
  return {};
}

caf::error structure_inspector::apply_raw(std::size_t, void*) {
  add("bytes");
  return {};
}

bool structure_inspector::enter(std::type_index type) {
  if (result_.description.size() >= description_bytes_max)
    return false;
  if (const auto open = std::ranges::find(open_types_, type); open != open_types_.end()) {
    add("recursion" + std::to_string(open_types_.end() - open));
    return false;
  }
  open_types_.push_back(type);
  return true;
}

void structure_inspector::add(std::string_view word) {
  if (open_lists_ == 0)
    result_.description.append(result_.description.empty() ? "" : " ").append(word);
}

void structure_inspector::add_handle(std::string_view word) {
  result_.has_handles = true;
  add(word);
}

std::uint64_t fingerprint_of(caf::type_erased_value& value, caf::actor_system& sys) {
  no_proxies backend;
  caf::proxy_registry proxies{sys, backend};
  caf::scoped_execution_unit unit{&sys};
  unit.proxy_registry_ptr(&proxies);
  caf::type_erased_value_ptr original;
  (void)thrown_by([&] { original = value.copy(); });
  sample_source source{&unit};
  caf::error failure;
  const bool has_failed = thrown_by([&] { failure = value.load(source); }) || failure;
  // Only if needed, because a program may never save a default-constructed value.
  structure_inspector saved{&unit};
  if (has_failed && original)
    (void)thrown_by([&] { (void)original->save(saved); });
  return hash_description(source.description + saved.description());
}

} // namespace caf_gossip
