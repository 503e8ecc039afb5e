// links/content.hpp for CAF 0.17.
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <typeinfo>
#include <unordered_map>
#include <utility>
#include <vector>

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/execution_unit.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>
#include <caf/type_nr.hpp>
#include <caf/uniform_type_info_map.hpp>

#include "actors/caf_0_17/remoting/links/handle_probe.hpp"
#include "actors/caf_0_17/remoting/links/handle_spy.hpp"
#include "actors/caf_0_17/remoting/links/received_values.hpp"
#include "actors/caf_0_17/remoting/links/type_summary.hpp"
#include "actors/cluster/common/serialization/content.hpp"
#include "actors/cluster/common/serialization/node_identity.hpp"
#include "actors/remoting/links/exposed_actors.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/for_each_value.hpp"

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

class content_writer final : public for_each_value<caf::serializer, content_writer> {
public:
  /// A value has no unit.
  content_writer(caf::execution_unit* unit, std::vector<char>& to, content_use use,
                 std::size_t bytes_max = SIZE_MAX)
      : for_each_value(unit), output_(to, use, bytes_max) {}

  /// It knows of an exceeded limit also if CAF has forgotten the error.
  [[nodiscard]] content_output& output() { return output_; }
  [[nodiscard]] const list_counts& lists() const { return lists_; }

  /// The offsets of the numbers that a node id follows.
  [[nodiscard]] const std::vector<std::size_t>& numbers_before_nodes() const {
    return before_nodes_;
  }

  /// Does what `caf::message::save` does.
  caf::error message(const caf::type_erased_tuple& values, message_types::trace* trace) {
    trace_ = trace;
    std::string storage;
    type_summary types;
    if (auto failed =
            summarize_types(context()->system(), trace_ != nullptr ? trace_->table_id() : 0, values,
                            storage, types))
      return failed;
    if (trace_ != nullptr)
      trace_->add(types.names);
    output_.put_type_names(types.names);
    for (std::size_t at = 0, size = values.size(); at < size; ++at) {
      number_end_ = 0;
      const auto write_list = [&]<class T>(T) {
        (void)output_.write_list(values.get_as<std::vector<T>>(at));
      };
      if (!types.may_have_vector || !visit_number_list(values.type(at), write_list))
        if (auto failed = values.save(at, *this))
          return failed;
    }
    if (trace_ != nullptr)
      trace_->set_fingerprint(output_.fingerprint().value());
    return {};
  }

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    output_.fingerprint().add_message();
    output_.put(number);
    if (number == 0)
      output_.put(name);
    if (number == 0 && trace_ != nullptr)
      trace_->add(name);
    return {};
  }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t& size) override {
    output_.write_length(size);
    lists_.begin(size);
    return output_.is_too_deep() ? content_errors::too_deep() : caf::error{};
  }
  caf::error end_sequence() override {
    lists_.end();
    return {};
  }
  caf::error apply_raw(std::size_t size, void* from) override {
    lists_.raw_block();
    return output_.write_raw(from, size) ? caf::error{} : caf::sec::end_of_stream;
  }

private:
  friend class for_each_value<caf::serializer, content_writer>;

  template <class T>
  caf::error pass_on(T& value) {
    if constexpr (std::is_same_v<T, std::uint64_t>)
      note_number(value);
    if constexpr (std::is_arithmetic_v<T>)
      return output_.write(value) ? caf::error{} : caf::sec::end_of_stream;
    else
      return output_.write(std::basic_string_view{value.data(), value.size()})
                 ? caf::error{}
                 : caf::sec::end_of_stream;
  }

  void note_number(std::uint64_t number) {
    constexpr auto kind_of_node = static_cast<std::uint64_t>(caf::node_id::default_data::class_id);
    const auto offset = output_.bytes().size();
    if (number == kind_of_node && number_end_ > 0 && number_end_ == offset)
      before_nodes_.push_back(offset - sizeof number);
    number_end_ = offset + sizeof number;
  }

  content_output output_;
  message_types::trace* trace_ = nullptr;
  list_counts lists_;
  /// Of the last `uint64_t` in the present value of a message.
  std::size_t number_end_ = 0;
  std::vector<std::size_t> before_nodes_;
};

bool has_refilled(caf::execution_unit* unit, const list_counts& loaded,
                  const std::function<caf::error(caf::serializer&)>& write) {
  if (!loaded.may_have_empty_bit_vector())
    return false;
  std::vector<char> bytes;
  content_writer sink{unit, bytes, content_use::entity_state};
  return !write(sink) && sink.lists().is_refill_of(loaded);
}

/// Does this list of types name one that steers CAF itself?
bool steers_caf(std::string_view names) {
  for (auto at = names.find('@'); at != std::string_view::npos; at = names.find('@', at + 1))
    if (const auto rest = names.substr(at);
        rest.starts_with("@group") || rest.starts_with("@open_stream_msg")
        || rest.starts_with("@upstream_msg") || rest.starts_with("@downstream_msg"))
      return true;
  return false;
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

class content_reader final : public for_each_value<caf::deserializer, content_reader> {
public:
  /// A number is a candidate for the handle of a local actor if the id of this node follows it.
  /// This says what to do at one, from the offset `begin` on: try it with `probe`, or without one
  /// stop reading.
  struct candidate_rule {
    const node_bytes* own = nullptr;
    std::size_t begin = 0;
    handle_probe* probe = nullptr;
  };

  /// A value has no unit and no candidates.
  content_reader(caf::execution_unit* unit, candidate_rule candidates, std::span<const char> from,
                 content_use use = content_use::message)
      : for_each_value(unit), input_(from, use), candidates_(candidates), size_(from.size()) {}

  [[nodiscard]] std::size_t remaining() const { return input_.rest().size(); }
  [[nodiscard]] const list_counts& lists() const { return lists_; }
  [[nodiscard]] const fingerprint_builder& fingerprint() { return input_.fingerprint(); }
  /// Also if CAF has forgotten the error.
  [[nodiscard]] bool has_failed() const { return failure_ != caf::sec::none; }
  [[nodiscard]] bool has_stopped_at_candidate() const { return has_stopped_; }
  [[nodiscard]] bool is_too_deep() const { return is_too_deep_; }
  [[nodiscard]] bool has_run_out() const { return failure_ == caf::sec::end_of_stream; }

  /// Does what `caf::message::load` does, with fewer copies and allocations.
  caf::error message(values_ptr& values, message_types::trace* trace) {
    trace_ = trace;
    std::uint16_t number = 0;
    std::string_view names;
    if (!input_.take_type_names(number, names))
      return caf::sec::end_of_stream;
    if (names == "@<>")
      return {};
    if (!names.starts_with("@<>+"))
      return caf::sec::unknown_type;
    if (trace_ != nullptr)
      trace_->add(names);
    names.remove_prefix(std::string_view{"@<>"}.size());
    std::size_t count = 0;
    for (auto rest = names; !rest.empty(); ++count)
      (void)take_type_name(rest);
    switch (count) {
      case 1:
        return load_all<std::array<received_value, 1>>(names, values);
      case 2:
        return load_all<std::array<received_value, 2>>(names, values);
      case 3:
        return load_all<std::array<received_value, 3>>(names, values);
      default:
        return load_all<std::vector<received_value>>(names, values);
    }
  }

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    input_.fingerprint().add_message();
    std::string_view names;
    if (!input_.take_type_names(number, names))
      return fail(caf::sec::end_of_stream);
    name = names;
    if (number == 0 && trace_ != nullptr)
      trace_->add(name);
    return steers_caf(name) ? fail(caf::sec::unknown_type) : enter();
  }
  caf::error end_object() override {
    input_.leave();
    return {};
  }

  caf::error begin_sequence(std::size_t& size) override {
    if (!input_.read_length(size))
      return fail(caf::sec::end_of_stream);
    lists_.begin(size);
    return enter();
  }
  caf::error end_sequence() override {
    lists_.end();
    input_.leave();
    return {};
  }

  caf::error apply_raw(std::size_t size, void* to) override {
    lists_.raw_block();
    return require(input_.read_raw(to, size));
  }

private:
  friend class for_each_value<caf::deserializer, content_reader>;

  template <class Values>
  caf::error load_all(std::string_view names, values_ptr& owner) {
    auto* const data = new received_values<Values>;
    owner.reset(data, false);
    for (std::size_t at = 0; !names.empty(); ++at) {
      if constexpr (std::is_same_v<Values, std::vector<received_value>>) {
        data->values().reserve(8); // The count of names may lie.
        data->values().emplace_back();
      }
      auto& value = data->values()[at];
      const auto type = take_type_name(names);
      if (auto failed = value.emplace(type) ? value.load(*this) : load_boxed(value, type))
        return failed;
    }
    data->finish();
    return {};
  }

  caf::error load_boxed(received_value& target, std::string_view type) {
    auto boxed = value_of_type(context()->system(), type);
    if (!boxed)
      return caf::make_error(caf::sec::unknown_type, std::string{type});
    auto& value = *boxed;
    target.box(std::move(boxed));
    lists_ = {};
    bool is_complete = false;
    const auto read_list = [&]<class T>(T) {
      is_complete = input_.read_list(*static_cast<std::vector<T>*>(value.get_mutable()));
    };
    if (value.type().first == caf::type_nr<std::vector<char>>::value)
      return read_list(char{}), require(is_complete);
    if (visit_number_list(value.type(), read_list))
      return require(is_complete);
    if (auto failed = value.load(*this))
      return failed;
    if (has_refilled(context(), lists_, [&](caf::serializer& sink) { return value.save(sink); }))
      return caf::make_error(caf::sec::invalid_argument,
                             "type '" + std::string{type} + "': " + refilled_bit_vector_text);
    return {};
  }

  template <class T>
  caf::error pass_on(T& value) {
    return require(input_.read(value));
  }

  caf::error pass_on(std::uint64_t& to) {
    if (!input_.read(to))
      return fail(caf::sec::end_of_stream);
    const auto offset = size_ - remaining() - sizeof to;
    if (candidates_.own == nullptr || offset < candidates_.begin
        || !begins_with_node(input_.rest(), *candidates_.own))
      return {};
    if (candidates_.probe != nullptr) {
      probed_process_ = {input_.rest().data() + node_process_offset,
                         candidates_.probe->add_candidate(offset)};
      return {};
    }
    has_stopped_ = true;
    input_.skip_rest(); // CAF may ignore the error.
    return fail(caf::sec::invalid_argument);
  }

  caf::error pass_on(std::uint32_t& to) {
    const bool is_probed = input_.rest().data() == probed_process_.first;
    if (!input_.read(to))
      return fail(caf::sec::end_of_stream);
    to = is_probed ? probed_process_.second : to;
    return {};
  }

  caf::error enter() {
    if (input_.enter())
      return {};
    is_too_deep_ = true;
    return fail(caf::sec::invalid_argument);
  }
  caf::error require(bool has_bytes) {
    return has_bytes ? caf::error{} : fail(caf::sec::end_of_stream);
  }

  caf::error fail(caf::sec why) {
    failure_ = why;
    return why;
  }

  content_input input_;
  const candidate_rule candidates_;
  const std::size_t size_;
  message_types::trace* trace_ = nullptr;
  /// The place of the process id behind the last candidate, and its replacement.
  std::pair<const char*, std::uint32_t> probed_process_{};
  bool has_stopped_ = false;
  bool is_too_deep_ = false;
  list_counts lists_;
  caf::sec failure_ = caf::sec::none;
};

caf::expected<caf::message> read_whole(content_reader& source, message_types::trace* types) {
  values_ptr values;
  std::optional<caf::error> failure;
  // Some types of CAF throw when they are not what they say.
  const auto thrown = thrown_by([&] {
    if (auto failed = source.message(values, types))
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
  std::size_t reported = 0;
  for (bool is_done = false; !is_done;) {
    const auto begin = probe.tried_until();
    content_reader source{&probe.unit(), {&own, begin, &probe}, bytes};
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
  if (thrown_by([&] { (void)sink->message(values, nullptr); })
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
  if (const auto thrown = thrown_by([&] { result = sink.message(values, types); }))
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

caf::error save_value(const std::function<caf::error(caf::serializer&)>& write,
                      std::vector<char>& to, value_kind kind, value_trace* trace) {
  content_writer sink{nullptr, to, use_of(kind)};
  auto failed = write(sink);
  if (trace != nullptr)
    *trace = {sink.lists(), sink.output().fingerprint(), true};
  if (!failed && sink.output().has_too_many_elements())
    return content_errors::too_many_elements();
  return failed;
}

caf::expected<std::size_t> load_value(const std::function<caf::error(caf::deserializer&)>& read,
                                      std::span<const char> from, value_kind kind,
                                      value_trace* trace) {
  content_reader source{nullptr, {}, from, use_of(kind)};
  if (auto failed = read(source))
    return failed;
  if (trace != nullptr)
    *trace = {source.lists(), source.fingerprint(), true};
  return source.remaining();
}

bool has_refilled_bit_vector(const list_counts& loaded,
                             const std::function<caf::error(caf::serializer&)>& write) {
  return has_refilled(nullptr, loaded, write);
}

} // namespace caf_gossip
