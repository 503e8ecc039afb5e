// The functions of content.hpp for messages, for CAF 0.17.
#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <string_view>
#include <typeinfo>
#include <unordered_map>
#include <vector>

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/execution_unit.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/type_nr.hpp>
#include <caf/uniform_type_info_map.hpp>

#include "actors/caf_0_17/cluster/serialization/content_streams.hpp"
#include "actors/caf_0_17/remoting/links/handle_probe.hpp"
#include "actors/caf_0_17/remoting/links/handle_spy.hpp"
#include "actors/caf_0_17/remoting/links/received_values.hpp"
#include "actors/caf_0_17/remoting/links/type_summary.hpp"
#include "actors/remoting/delivery/exposed_actors.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

namespace {

template <class... Numbers, class Visit>
bool visit_list_of(const std::type_info& type, const Visit& visit) {
  return ((type == typeid(std::vector<Numbers>) && (visit(Numbers{}), true)) || ...);
}

/// If `type` is a vector of numbers, calls `visit` with a number of that type and returns true. CAF
/// would make a virtual call for each element.
template <class Visit>
bool visit_number_list(const caf::rtti_pair& type, const Visit& visit) {
  // Comparing two different types compares their names, so other types are ruled out first.
  return type.second != nullptr && std::strstr(type.second->name(), "vector") != nullptr
         && visit_list_of<double, float, std::int64_t, std::uint64_t, std::int32_t, std::uint32_t,
                          std::int16_t, std::uint16_t>(*type.second, visit);
}

/// Does what `caf::message::save` does.
caf::error write_message(content_writer& sink, const caf::type_erased_tuple& values,
                         message_types::trace* trace) {
  sink.trace_types(trace);
  std::string storage;
  type_summary types;
  if (auto failed =
          summarize_types(sink.context()->system(), trace != nullptr ? trace->table_id() : 0,
                          values, storage, types))
    return failed;
  if (trace != nullptr)
    trace->add(types.names);
  sink.output().put_type_names(types.names);
  for (std::size_t at = 0, size = values.size(); at < size; ++at) {
    sink.begin_value();
    const auto write_list = [&]<class T>(T) {
      (void)sink.output().write_list(values.get_as<std::vector<T>>(at));
    };
    if (!types.may_have_vector || !visit_number_list(values.type(at), write_list))
      if (auto failed = values.save(at, sink))
        return failed;
  }
  if (trace != nullptr)
    trace->set_fingerprint(sink.output().fingerprint().value());
  return {};
}

/// Returns nothing for a type that is unknown or steers CAF. CAF would compare the name with all
/// of its own, one after the other.
caf::type_erased_value_ptr value_of_type(const caf::actor_system& sys, std::string_view name) {
  static const auto built_in = [] {
    std::unordered_map<std::string_view, std::uint16_t> result;
    for (std::uint16_t number = 1; number < caf::type_nrs; ++number)
      if (const auto* each = caf::numbered_type_names[number - 1]; !steers_caf(each))
        result.emplace(each, number);
    return result;
  }();
  if (const auto found = is_type_of_caf(name) ? built_in.find(name) : built_in.end();
      found != built_in.end())
    return sys.types().make_value(found->second);
  const auto& others = sys.config().value_factories_by_name;
  const auto found = others.find(std::string{name});
  return found == others.end() || steers_caf(name) ? nullptr : found->second();
}

/// Moving a `caf::message` or a `caf::error` is a call into libcaf_core, and moving this is not.
using values_ptr = caf::detail::message_data::cow_ptr;

caf::error load_boxed(content_reader& source, received_value& target, std::string_view type) {
  auto boxed = value_of_type(source.context()->system(), type);
  if (!boxed)
    return caf::make_error(caf::sec::unknown_type, std::string{type});
  auto& value = *boxed;
  target.box(std::move(boxed));
  source.begin_value();
  bool is_complete = false;
  const auto read_list = [&]<class T>(T) {
    is_complete = source.input().read_list(*static_cast<std::vector<T>*>(value.get_mutable()));
  };
  if (value.type().first == caf::type_nr<std::vector<char>>::value)
    return read_list(char{}), source.require(is_complete);
  if (visit_number_list(value.type(), read_list))
    return source.require(is_complete);
  if (auto failed = value.load(source))
    return failed;
  if (has_refilled(source.context(), source.lists(),
                   [&](caf::serializer& sink) { return value.save(sink); }))
    return caf::make_error(caf::sec::invalid_argument,
                           "type '" + std::string{type} + "': " + refilled_bit_vector_text);
  return {};
}

template <class Values>
caf::error load_all(content_reader& source, std::string_view names, values_ptr& owner) {
  auto* const data = new received_values<Values>;
  owner.reset(data, false);
  for (std::size_t at = 0; !names.empty(); ++at) {
    if constexpr (std::is_same_v<Values, std::vector<received_value>>) {
      data->values().reserve(8); // The count of names may lie.
      data->values().emplace_back();
    }
    auto& value = data->values()[at];
    const auto type = take_type_name(names);
    if (auto failed = value.emplace(type) ? value.load(source) : load_boxed(source, value, type))
      return failed;
  }
  data->finish();
  return {};
}

/// Does what `caf::message::load` does, with fewer copies and allocations.
caf::error read_message(content_reader& source, values_ptr& values, message_types::trace* trace) {
  source.trace_types(trace);
  std::uint16_t number = 0;
  std::string_view names;
  if (!source.input().take_type_names(number, names))
    return caf::sec::end_of_stream;
  if (names == "@<>")
    return {};
  if (!names.starts_with("@<>+"))
    return caf::sec::unknown_type;
  if (trace != nullptr)
    trace->add(names);
  names.remove_prefix(std::string_view{"@<>"}.size());
  std::size_t count = 0;
  for (auto rest = names; !rest.empty(); ++count)
    (void)take_type_name(rest);
  switch (count) {
    case 1:
      return load_all<std::array<received_value, 1>>(source, names, values);
    case 2:
      return load_all<std::array<received_value, 2>>(source, names, values);
    case 3:
      return load_all<std::array<received_value, 3>>(source, names, values);
    default:
      return load_all<std::vector<received_value>>(source, names, values);
  }
}

caf::expected<caf::message> read_whole(content_reader& source, message_types::trace* types) {
  values_ptr values;
  std::optional<caf::error> failure;
  // Some types of CAF throw when they are not what they say.
  const auto thrown = thrown_by([&] {
    if (auto failed = read_message(source, values, types))
      failure = std::move(failed);
  });
  if (thrown || source.has_stopped_at_candidate())
    return caf::sec::invalid_argument;
  if (source.is_too_deep())
    return content_errors::too_many_levels();
  if (types != nullptr && (!failure || source.has_run_out()))
    types->set_fingerprint(source.fingerprint().value());
  if (failure)
    return std::move(*failure);
  if (source.has_failed() || source.remaining() > 0)
    return caf::sec::invalid_argument;
  return caf::message{std::move(values)};
}

/// Tries all candidates, as far as the message can be loaded. A load callback may reject a replaced
/// node id, so each further round leaves the candidates alone that were tried before. By then
/// `on_handle` has got the offsets of the handles among them.
template <class OnHandle>
void try_candidates(handle_probe& probe, const node_bytes& own, std::span<const char> bytes,
                    const OnHandle& on_handle) {
  const content_reader::candidate_handler add_candidate = [&probe](std::size_t offset) {
    return probe.add_candidate(offset);
  };
  std::size_t reported = 0;
  for (bool is_done = false; !is_done;) {
    const auto begin = probe.tried_until();
    content_reader source{&probe.unit(), {&own, begin, &add_candidate}, bytes};
    is_done = read_whole(source, nullptr) || probe.tried_until() == begin;
    while (reported < probe.handles().size())
      on_handle(probe.handles()[reported++]);
  }
}

/// Returns the offsets of all handles in `bytes` that name a node, by writing `values` once more.
/// Returns nothing if that gives other bytes.
std::optional<std::vector<std::size_t>> spy_on_handles(caf::actor_system& sys,
                                                       const caf::type_erased_tuple& values,
                                                       std::span<const char> bytes) {
  std::vector<char> rewritten;
  std::vector<std::size_t> offsets;
  std::optional<content_writer> sink; // The spy may report until it is destroyed.
  handle_spy spy{sys, [&] {
                   if (sink)
                     offsets.push_back(sink->output().bytes().size() - sizeof(caf::actor_id)
                                       - sizeof(node_bytes));
                 }};
  sink.emplace(&spy.unit(), rewritten, content_use::message);
  if (thrown_by([&] { (void)write_message(*sink, values, nullptr); })
      || !std::ranges::equal(sink->output().bytes(), bytes))
    return std::nullopt;
  return offsets;
}

/// Gives the handles of local actors their numbers. `offsets` are those of possible candidates.
caf::error export_handles(caf::actor_system& sys, exposed_actors& own,
                          const caf::type_erased_tuple& values, std::vector<std::size_t> offsets,
                          std::span<char> bytes) {
  const auto wire_node = bytes_of(own.wire_node());
  std::erase_if(offsets, [&](std::size_t offset) {
    const auto behind = bytes.subspan(offset + sizeof(std::uint64_t));
    return behind.size() < own.node().size()
           || std::memcmp(behind.data(), own.node().data(), own.node().size()) != 0
           || (wire_node == own.node() && !sys.registry().get(number_at(bytes, offset)));
  });
  if (offsets.empty())
    return {};
  handle_probe probe{sys};
  try_candidates(probe, own.node(), bytes, [](std::size_t) {});
  // The probe does not get past a value that only its receiver can load.
  const auto handles =
      offsets.back() < probe.tried_until()
          ? std::vector<std::size_t>{probe.handles().begin(), probe.handles().end()}
          : spy_on_handles(sys, values, bytes);
  if (!handles)
    return caf::make_error(caf::sec::invalid_argument,
                           "its actor handles cannot be found, because this node can neither load "
                           "it nor write the same bytes for it in another actor system");
  for (const auto offset : offsets)
    if (std::ranges::binary_search(*handles, offset))
      put_handle(bytes, offset, own.number_for(number_at(bytes, offset)), wire_node);
  return {};
}

caf::expected<caf::message> load_with_local_handles(caf::execution_unit& unit, exposed_actors& own,
                                                    std::span<const char> from,
                                                    message_types::trace* types) {
  auto& sys = unit.system();
  handle_probe probe{sys};
  std::vector<char> imported{from.begin(), from.end()};
  bool has_guessed_id = false;
  try_candidates(probe, own.node(), imported, [&](std::size_t offset) {
    const auto number = number_at(from, offset);
    const auto id = own.id_for(number);
    has_guessed_id |= !id && sys.registry().get(number);
    put_handle(imported, offset, id.value_or(0), own.node());
  });
  if (has_guessed_id)
    return content_errors::guessed_handle();
  content_reader again{&unit, {&own.node(), probe.tried_until()}, imported};
  return read_whole(again, types);
}

} // namespace

caf::error save_content(caf::actor_system& sys, exposed_actors& own,
                        const caf::type_erased_tuple& values, std::vector<char>& to,
                        message_types::trace* types, std::size_t bytes_max) {
  caf::scoped_execution_unit unit{&sys};
  content_writer sink{&unit, to, content_use::message, bytes_max};
  caf::error result;
  if (const auto thrown = thrown_by([&] { result = write_message(sink, values, types); }))
    return content_errors::thrown(*thrown);
  if (sink.output().is_too_long())
    return content_errors::too_long(bytes_max);
  if (result || sink.numbers_before_nodes().empty())
    return result;
  return export_handles(sys, own, values, sink.numbers_before_nodes(), sink.output().bytes());
}

caf::expected<caf::message> load_content(caf::actor_system& sys, caf::proxy_registry* proxies,
                                         exposed_actors& own, std::span<const char> from,
                                         message_types::trace* types) {
  caf::scoped_execution_unit unit{&sys};
  unit.proxy_registry_ptr(proxies);
  content_reader source{&unit, {&own.node()}, from};
  auto result = read_whole(source, types);
  if (source.has_stopped_at_candidate())
    result = load_with_local_handles(unit, own, from, types);
  return result;
}

std::uint64_t fingerprint_of(caf::actor_system& sys, const caf::type_erased_tuple& values) {
  caf::scoped_execution_unit unit{&sys};
  std::vector<char> bytes;
  content_writer sink{&unit, bytes, content_use::message};
  (void)thrown_by([&] {
    for (std::size_t at = 0; at < values.size(); ++at)
      (void)values.save(at, sink);
  });
  return sink.output().fingerprint().value();
}

} // namespace caf_gossip
