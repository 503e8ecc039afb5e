#include "actors/links/content.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeinfo>
#include <unordered_map>
#include <utility>
#include <vector>

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>
#include <caf/detail/dynamic_message_data.hpp>
#include <caf/execution_unit.hpp>
#include <caf/make_counted.hpp>
#include <caf/sec.hpp>
#include <caf/type_nr.hpp>
#include <caf/uniform_type_info_map.hpp>

#include "actors/links/exposed_actors.hpp"
#include "actors/links/handle_probe.hpp"
#include "actors/links/handle_spy.hpp"
#include "actors/links/long_double_text.hpp"
#include "actors/links/node_identity.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/for_each_value.hpp"
#include "caf_gossip/net/stack_end.hpp"

namespace caf_gossip {

namespace {

/// A number travels as its bits, the highest first. A length has seven bits in each byte, the
/// lowest first, and the eighth bit says that more follow.
template <class T>
concept plain_number = std::is_arithmetic_v<T> && !std::is_same_v<T, long double>;

template <plain_number T>
using number_bytes = std::array<char, sizeof(T)>;

/// Compilers do not turn `std::reverse` into one instruction.
template <std::size_t Size>
std::array<char, Size> in_other_order(std::array<char, Size> bytes) {
  if constexpr (std::endian::native != std::endian::little || Size == 1)
    return bytes;
  else if constexpr (Size == 2)
    return {bytes[1], bytes[0]};
  else if constexpr (Size == 4)
    return std::bit_cast<decltype(bytes)>(__builtin_bswap32(std::bit_cast<std::uint32_t>(bytes)));
  else
    return std::bit_cast<decltype(bytes)>(__builtin_bswap64(std::bit_cast<std::uint64_t>(bytes)));
}

/// A number is a candidate for the handle of a local actor (handle_probe.hpp) if the id of this
/// node follows it, with any process id.
bool begins_with_node(std::string_view bytes, const node_bytes& own) {
  const std::string_view node{reinterpret_cast<const char*>(own.data()), own.size()};
  return bytes.size() >= node.size() && bytes.starts_with(node.substr(0, node_process_offset))
         && bytes.substr(node_host_offset).starts_with(node.substr(node_host_offset));
}

std::uint64_t number_at(std::span<const char> bytes, std::size_t offset) {
  number_bytes<std::uint64_t> number{};
  std::ranges::copy(bytes.subspan(offset, number.size()), number.begin());
  return std::bit_cast<std::uint64_t>(in_other_order(number));
}

void put_handle(std::span<char> bytes, std::size_t offset, std::uint64_t number,
                const node_bytes& node) {
  const auto digits = in_other_order(std::bit_cast<number_bytes<std::uint64_t>>(number));
  const auto handle = bytes.subspan(offset, digits.size() + node.size());
  std::ranges::copy(std::bit_cast<std::array<char, sizeof node>>(node),
                    std::ranges::copy(digits, handle.begin()).out);
}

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

long_double_use use_of_long_double(const caf::execution_unit* unit, bool is_state) {
  if (is_state)
    return long_double_use::entity_state;
  return unit == nullptr ? long_double_use::value : long_double_use::message;
}

/// Elements of all lists together that a reader accepts. A byte of `std::vector<bool>` counts nine
/// times, and empty types have no bytes.
constexpr std::size_t elements_max(std::size_t bytes) {
  return 9 * bytes + (std::size_t{1} << 16U);
}

/// Appends to `names` unless it is null. Also checks nested messages, whose errors CAF forgets.
caf::error name_types(const caf::uniform_type_info_map& types, const caf::type_erased_tuple& values,
                      std::string* names) {
  for (std::size_t at = 0; at < values.size(); ++at) {
    const auto type = values.type(at);
    const auto& name = types.portable_name(type);
    if (name == types.default_type_name())
      return caf::make_error(caf::sec::unknown_type, type.second ? type.second->name() : "");
    if (type.first == caf::type_nr<caf::message>::value)
      if (auto failed = name_types(types, values.get_as<caf::message>(at), nullptr))
        return failed;
    if (names != nullptr)
      names->append(1, '+').append(name);
  }
  return {};
}

class content_writer final : public for_each_value<caf::serializer, content_writer> {
public:
  content_writer(caf::execution_unit* unit, std::vector<char>& to, bool is_state = false,
                 std::size_t bytes_max = SIZE_MAX)
      : for_each_value(unit),
        to_(to),
        is_state_(is_state),
        is_value_(unit == nullptr && !is_state),
        bytes_max_(bytes_max) {
    to_.clear();
  }

  [[nodiscard]] const list_counts& lists() const { return lists_; }
  [[nodiscard]] const fingerprint_builder& fingerprint() const { return fingerprint_; }
  [[nodiscard]] bool has_too_many_elements() const { return elements_ > elements_max(to_.size()); }

  /// Also if CAF has forgotten the error.
  [[nodiscard]] bool is_too_long() const { return is_too_long_ || to_.size() > bytes_max_; }
  /// The offsets of the numbers that a node id follows.
  [[nodiscard]] const std::vector<std::size_t>& numbers_before_nodes() const {
    return before_nodes_;
  }

  /// Does what `caf::message::save` does.
  caf::error message(const caf::type_erased_tuple& values, message_types::trace* trace) {
    trace_ = trace;
    std::string names{"@<>"};
    if (auto failed = name_types(context()->system().types(), values, &names))
      return failed;
    if (trace_ != nullptr)
      trace_->add(names);
    put(std::uint16_t{0});
    put(names);
    for (std::size_t at = 0; at < values.size(); ++at) {
      number_end_ = 0;
      const auto write_list = [&]<class T>(T) { put_list(values.get_as<std::vector<T>>(at)); };
      if (!visit_number_list(values.type(at), write_list))
        if (auto failed = values.save(at, *this))
          return failed;
    }
    if (trace_ != nullptr)
      trace_->set_fingerprint(fingerprint_.value());
    return {};
  }

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    fingerprint_.add_message();
    put(number);
    if (number == 0)
      put(name);
    if (number == 0 && trace_ != nullptr)
      trace_->add(name);
    return {};
  }
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t& size) override {
    put_length(size);
    lists_.begin(size);
    fingerprint_.add_list();
    if (!is_state_)
      return {};
    elements_ += size;
    const auto here = net::stack_position();
    if (std::max(here, bottom_) - std::min(here, bottom_)
        > std::min<std::uintptr_t>(state_writer_stack_bytes_max, (bottom_ - net::stack_end()) / 2))
      return caf::make_error(caf::sec::invalid_argument, "it is nested too deeply");
    return {};
  }
  caf::error end_sequence() override {
    lists_.end();
    return {};
  }
  caf::error apply_raw(std::size_t size, void* from) override {
    lists_.raw_block();
    fingerprint_.add_bytes(size);
    if (!has_room_for(size))
      return caf::sec::end_of_stream;
    to_.insert(to_.end(), static_cast<char*>(from), static_cast<char*>(from) + size);
    return {};
  }

private:
  friend class for_each_value<caf::serializer, content_writer>;

  template <class T>
  caf::error pass_on(T& value) {
    fingerprint_.add_value<T>();
    std::size_t bytes_min = 1;
    if constexpr (!std::is_arithmetic_v<T>)
      bytes_min += value.size();
    return has_room_for(bytes_min) ? write(value) : caf::sec::end_of_stream;
  }

  bool has_room_for(std::size_t bytes) {
    is_too_long_ |= to_.size() + bytes > bytes_max_;
    return !is_too_long_;
  }

  caf::error write(std::uint64_t& what) {
    constexpr auto kind_of_node = static_cast<std::uint64_t>(caf::node_id::default_data::class_id);
    if (what == kind_of_node && number_end_ > 0 && number_end_ == to_.size())
      before_nodes_.push_back(number_end_ - sizeof what);
    put(what);
    number_end_ = to_.size();
    return {};
  }

  /// CAF's text depends on the locale.
  caf::error write(long double& number) {
    const auto text = long_double_text(number, use_of_long_double(context(), is_state_));
    if (!text)
      return caf::binary_serializer{context(), to_}.apply(number);
    put(*text);
    return {};
  }

  template <class T>
  caf::error write(T& what) {
    if constexpr (plain_number<T> || std::is_same_v<T, std::string>) {
      put(what);
      return {};
    } else {
      return caf::binary_serializer{context(), to_}.apply(what);
    }
  }

  /// In a value, -0.0 becomes 0.0: equal entity ids need equal bytes, and the oldest nodes read
  /// shared values with CAF's deserializer, which misreads -0.0.
  template <plain_number T>
  [[nodiscard]] number_bytes<T> bytes_for(T what) const {
    return in_other_order(std::bit_cast<number_bytes<T>>(what == 0 && is_value_ ? T{} : what));
  }

  template <plain_number T>
  void put(T what) {
    const auto bytes = bytes_for(what);
    to_.insert(to_.end(), bytes.begin(), bytes.end());
  }

  template <plain_number T>
  void put_list(const std::vector<T>& numbers) {
    put_length(numbers.size());
    fingerprint_.add_list();
    if (!has_room_for(numbers.size() * sizeof(T)))
      return;
    const auto begin = to_.size();
    to_.resize(begin + numbers.size() * sizeof(T));
    auto* next = to_.data() + begin;
    auto fingerprint = fingerprint_; // A member could be changed by each write of bytes.
    for (const T number : numbers) {
      fingerprint.add_value<T>();
      std::memcpy(std::exchange(next, next + sizeof(T)), bytes_for(number).data(), sizeof(T));
    }
    fingerprint_ = fingerprint;
  }

  void put(const std::string& what) {
    put_length(what.size());
    to_.insert(to_.end(), what.data(), what.data() + what.size());
  }

  void put_length(std::size_t size) {
    for (; size > 0x7fU; size >>= 7U)
      to_.push_back(static_cast<char>((size & 0x7fU) | 0x80U));
    to_.push_back(static_cast<char>(size));
  }

  std::vector<char>& to_;
  message_types::trace* trace_ = nullptr;
  const bool is_state_;
  const bool is_value_;
  const std::size_t bytes_max_;
  bool is_too_long_ = false;
  std::size_t elements_ = 0;
  list_counts lists_;
  fingerprint_builder fingerprint_;
  const std::uintptr_t bottom_ = net::stack_position();
  /// Of the last `uint64_t` in the present value of a message.
  std::size_t number_end_ = 0;
  std::vector<std::size_t> before_nodes_;
};

bool has_refilled(caf::execution_unit* unit, const list_counts& loaded,
                  const std::function<caf::error(caf::serializer&)>& write) {
  if (!loaded.may_have_empty_bit_vector())
    return false;
  std::vector<char> bytes;
  content_writer sink{unit, bytes, true};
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
  if (const auto found = built_in.find(name); found != built_in.end())
    return sys.types().make_value(found->second);
  const auto& others = sys.config().value_factories_by_name;
  const auto found = others.find(std::string{name});
  return found == others.end() || steers_caf(name) ? nullptr : found->second();
}

class content_reader final : public for_each_value<caf::deserializer, content_reader> {
public:
  /// Levels of a message, with itself.
  static constexpr std::size_t depth_max = 64;
  /// Values of the state may nest deeper, as far as this and half of the thread's stack allow. A
  /// level takes up to 8 KiB with the address sanitizer.
  static constexpr std::uintptr_t stack_bytes_max = std::uintptr_t{1} << 20U;
  /// Of one list. CAF takes the memory for a list of bytes before it reads them.
  static constexpr std::size_t elements_beyond_bytes_max = std::size_t{1} << 24U;

  /// What to do at a candidate for the handle of a local actor, from the offset `begin` on: try it
  /// with `probe`, or without one stop reading.
  struct candidate_rule {
    const node_bytes* own = nullptr;
    std::size_t begin = 0;
    handle_probe* probe = nullptr;
  };

  /// A value has no unit and no candidates.
  content_reader(caf::execution_unit* unit, candidate_rule candidates, std::span<const char> from,
                 bool is_state = false)
      : for_each_value(unit),
        candidates_(candidates),
        size_(from.size()),
        is_state_(is_state),
        rest_(from.data(), from.size()),
        elements_left_(elements_max(from.size())) {}

  [[nodiscard]] std::size_t remaining() const { return rest_.size(); }
  [[nodiscard]] const list_counts& lists() const { return lists_; }
  [[nodiscard]] const fingerprint_builder& fingerprint() const { return fingerprint_; }
  /// Also if CAF has forgotten the error.
  [[nodiscard]] bool has_failed() const { return failure_ != caf::sec::none; }
  [[nodiscard]] bool has_stopped_at_candidate() const { return has_stopped_; }
  [[nodiscard]] bool has_run_out() const { return failure_ == caf::sec::end_of_stream; }

  /// Does what `caf::message::load` does, with fewer copies and allocations.
  caf::expected<caf::message> message(message_types::trace* trace) {
    trace_ = trace;
    std::uint16_t number = 0;
    std::string_view names;
    if (!take(number) || (number == 0 && !take(names)))
      return caf::sec::end_of_stream;
    if (names == "@<>")
      return caf::message{};
    if (!names.starts_with("@<>+"))
      return caf::sec::unknown_type;
    if (trace_ != nullptr)
      trace_->add(names);
    caf::detail::dynamic_message_data::elements values;
    values.reserve(4);
    for (auto rest = names.substr(names.find('+')); !rest.empty();) {
      const auto name = take_type_name(rest);
      if (!values.emplace_back(value_of_type(context()->system(), name)))
        return caf::make_error(caf::sec::unknown_type, std::string{name});
      if (auto failed = load(*values.back(), name))
        return failed;
    }
    return caf::message{caf::detail::message_data::cow_ptr{
        caf::make_counted<caf::detail::dynamic_message_data>(std::move(values))}};
  }

  caf::error begin_object(std::uint16_t& number, std::string& name) override {
    fingerprint_.add_message();
    if (!take(number) || (number == 0 && !take(name)))
      return fail(caf::sec::end_of_stream);
    if (number == 0 && trace_ != nullptr)
      trace_->add(name);
    return steers_caf(name) ? fail(caf::sec::unknown_type) : enter();
  }
  caf::error end_object() override { return leave(); }

  caf::error begin_sequence(std::size_t& size) override {
    if (!take_length(size) || size > elements_left_
        || (!is_state_ && size > rest_.size() + elements_beyond_bytes_max))
      return fail(caf::sec::end_of_stream);
    elements_left_ -= size;
    lists_.begin(size);
    fingerprint_.add_list();
    return enter();
  }
  caf::error end_sequence() override {
    lists_.end();
    return leave();
  }

  caf::error apply_raw(std::size_t size, void* to) override {
    lists_.raw_block();
    fingerprint_.add_bytes(size);
    return take_raw(size, to) ? caf::error{} : fail(caf::sec::end_of_stream);
  }

private:
  friend class for_each_value<caf::deserializer, content_reader>;

  caf::error load(caf::type_erased_value& value, std::string_view type) {
    lists_ = {};
    if (value.type().first == caf::type_nr<std::vector<char>>::value)
      return take_bytes(*static_cast<std::vector<char>*>(value.get_mutable()))
                 ? caf::error{}
                 : fail(caf::sec::end_of_stream);
    bool is_complete = false;
    const auto read_list = [&]<class T>(T) {
      is_complete = take_list(*static_cast<std::vector<T>*>(value.get_mutable()));
    };
    if (visit_number_list(value.type(), read_list))
      return is_complete ? caf::error{} : fail(caf::sec::end_of_stream);
    if (auto failed = value.load(*this))
      return failed;
    if (has_refilled(context(), lists_, [&](caf::serializer& sink) { return value.save(sink); }))
      return caf::make_error(caf::sec::invalid_argument,
                             "type '" + std::string{type} + "': " + refilled_bit_vector_text);
    return {};
  }

  template <class T>
  caf::error pass_on(T& value) {
    fingerprint_.add_value<T>();
    return read(value);
  }

  caf::error read(std::uint64_t& to) {
    if (!take(to))
      return fail(caf::sec::end_of_stream);
    const auto offset = size_ - rest_.size() - sizeof to;
    if (candidates_.own == nullptr || offset < candidates_.begin
        || !begins_with_node(rest_, *candidates_.own))
      return {};
    if (candidates_.probe != nullptr) {
      probed_process_ = {rest_.data() + node_process_offset,
                         candidates_.probe->add_candidate(offset)};
      return {};
    }
    has_stopped_ = true;
    rest_ = {}; // CAF may ignore the error.
    return fail(caf::sec::invalid_argument);
  }

  caf::error read(std::uint32_t& to) {
    const bool is_probed = rest_.data() == probed_process_.first;
    if (!take(to))
      return fail(caf::sec::end_of_stream);
    to = is_probed ? probed_process_.second : to;
    return {};
  }

  /// CAF reads neither infinity nor NaN. It remains the fallback for a text in another locale.
  caf::error read(long double& to) {
    const auto before = rest_;
    std::string text;
    if (const auto number = take(text)
                                ? parse_long_double(text, use_of_long_double(context(), is_state_))
                                : std::nullopt) {
      to = *number;
      return {};
    }
    rest_ = before;
    return read<long double>(to);
  }

  template <class T>
  caf::error read(T& to) {
    if constexpr (plain_number<T> || std::is_same_v<T, std::string>) {
      return take(to) ? caf::error{} : fail(caf::sec::end_of_stream);
    } else {
      caf::binary_deserializer source{context(), rest_.data(), rest_.size()};
      to = {}; // CAF appends to wide strings.
      if (source.apply(to))
        return fail(caf::sec::end_of_stream);
      rest_.remove_prefix(rest_.size() - source.remaining());
      return {};
    }
  }

  bool take_raw(std::size_t size, void* to) {
    if (size > rest_.size())
      return false;
    std::copy_n(rest_.begin(), size, static_cast<char*>(to));
    rest_.remove_prefix(size);
    return true;
  }

  template <plain_number T>
  bool take(T& to) {
    number_bytes<T> bytes{};
    if (!take_raw(bytes.size(), bytes.data()))
      return false;
    to = std::bit_cast<T>(in_other_order(bytes));
    return true;
  }

  template <class Text>
  requires std::is_assignable_v<Text&, std::string_view>
  bool take(Text& to) {
    std::size_t size = 0;
    if (!take_length(size) || size > rest_.size())
      return false;
    to = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return true;
  }

  template <plain_number T>
  bool take_list(std::vector<T>& numbers) {
    std::size_t size = 0;
    fingerprint_.add_list();
    if (!take_length(size) || size > rest_.size() / sizeof(T))
      return false;
    numbers.resize(size);
    const auto* next = rest_.data();
    auto fingerprint = fingerprint_;
    for (T& number : numbers) {
      number_bytes<T> bytes;
      std::memcpy(bytes.data(), std::exchange(next, next + sizeof(T)), sizeof(T));
      number = std::bit_cast<T>(in_other_order(bytes));
      fingerprint.add_value<T>();
    }
    fingerprint_ = fingerprint;
    rest_.remove_prefix(size * sizeof(T));
    return true;
  }

  /// CAF would clear the vector's memory before it fills it.
  bool take_bytes(std::vector<char>& to) {
    std::string_view bytes;
    fingerprint_.add_list();
    if (!take(bytes))
      return false;
    fingerprint_.add_bytes(bytes.size());
    to.assign(bytes.begin(), bytes.end());
    return true;
  }

  bool take_length(std::size_t& to) {
    to = 0;
    std::uint8_t next = 0;
    for (unsigned shift = 0; shift < 32 && take(next); shift += 7) {
      to |= std::size_t{next & 0x7fU} << shift;
      if (next <= 0x7fU)
        return true;
    }
    return false;
  }

  caf::error enter() {
    const auto here = net::stack_position();
    const auto used = std::max(here, bottom_) - std::min(here, bottom_);
    if (used > (bottom_ - net::stack_end()) / 2 || (!is_state_ && used > stack_bytes_max))
      return fail(caf::sec::invalid_argument);
    if (context() == nullptr) // a value
      return {};
    // CAF does not tell the end of a list of bits or of an empty message, but the stack does.
    while (depth_ > 0 && levels_[depth_ - 1] >= used)
      --depth_;
    if (depth_ == levels_.size())
      return fail(caf::sec::invalid_argument);
    levels_[depth_++] = static_cast<std::uint32_t>(used);
    return {};
  }

  caf::error leave() {
    depth_ -= depth_ > 0 ? 1 : 0;
    return {};
  }

  caf::error fail(caf::sec why) {
    failure_ = why;
    return why;
  }

  const candidate_rule candidates_;
  const std::size_t size_;
  message_types::trace* trace_ = nullptr;
  const bool is_state_;
  /// The place of the process id behind the last candidate, and its replacement.
  std::pair<const char*, std::uint32_t> probed_process_{};
  bool has_stopped_ = false;
  std::string_view rest_;
  std::size_t elements_left_;
  list_counts lists_;
  fingerprint_builder fingerprint_;
  const std::uintptr_t bottom_ = net::stack_position();
  /// How much stack was used when each open level inside of the message began.
  std::array<std::uint32_t, depth_max - 1> levels_{};
  std::size_t depth_ = 0;
  caf::sec failure_ = caf::sec::none;
};

caf::expected<caf::message> read_whole(content_reader& source, message_types::trace* types) {
  caf::expected<caf::message> result{caf::message{}};
  // Some types of CAF throw when they are not what they say.
  if (thrown_by([&] { result = source.message(types); }) || source.has_stopped_at_candidate())
    return caf::sec::invalid_argument;
  if (types != nullptr && (result || source.has_run_out()))
    types->set_fingerprint(source.fingerprint().value());
  if (result && (source.has_failed() || source.remaining() > 0))
    return caf::sec::invalid_argument;
  return result;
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
  handle_spy spy{sys, [&] {
                   offsets.push_back(rewritten.size() - sizeof(caf::actor_id) - sizeof(node_bytes));
                 }};
  content_writer sink{&spy.unit(), rewritten};
  if (thrown_by([&] { (void)sink.message(values, nullptr); })
      || !std::ranges::equal(rewritten, bytes))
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

} // namespace

caf::error save_content(caf::execution_unit& unit, exposed_actors& own,
                        const caf::type_erased_tuple& values, std::vector<char>& to,
                        message_types::trace* types, std::size_t bytes_max) {
  content_writer sink{&unit, to, false, bytes_max};
  caf::error result;
  if (const auto thrown = thrown_by([&] { result = sink.message(values, types); }))
    return caf::make_error(caf::sec::invalid_argument,
                           "a value has thrown while it was written: " + *thrown);
  if (sink.is_too_long())
    return to_caf({errc::limit_reached, "a message has more than " + std::to_string(bytes_max)
                                            + " bytes, which is gossip.actors-message-bytes-max"});
  if (result || sink.numbers_before_nodes().empty())
    return result;
  return export_handles(unit.system(), own, values, sink.numbers_before_nodes(), to);
}

caf::expected<caf::message> load_content(caf::execution_unit& unit, exposed_actors& own,
                                         std::span<const char> from, message_types::trace* types) {
  content_reader source{&unit, {&own.node()}, from};
  if (auto result = read_whole(source, types); !source.has_stopped_at_candidate())
    return result;
  handle_probe probe{unit.system()};
  std::vector<char> imported{from.begin(), from.end()};
  bool has_guessed_id = false;
  try_candidates(probe, own.node(), imported, [&](std::size_t offset) {
    const auto number = number_at(from, offset);
    const auto id = own.id_for(number);
    has_guessed_id |= !id && unit.system().registry().get(number);
    put_handle(imported, offset, id.value_or(0), own.node());
  });
  if (has_guessed_id)
    return caf::make_error(caf::sec::invalid_argument, "it names an actor without its number");
  content_reader again{&unit, {&own.node(), probe.tried_until()}, imported};
  return read_whole(again, types);
}

std::uint64_t fingerprint_of(caf::execution_unit& unit, const caf::type_erased_tuple& values) {
  std::vector<char> bytes;
  content_writer sink{&unit, bytes};
  (void)thrown_by([&] {
    for (std::size_t at = 0; at < values.size(); ++at)
      (void)values.save(at, sink);
  });
  return sink.fingerprint().value();
}

caf::error save_value(const std::function<caf::error(caf::serializer&)>& write,
                      std::vector<char>& to, value_kind kind, value_trace* trace) {
  content_writer sink{nullptr, to, kind == value_kind::entity_state};
  auto failed = write(sink);
  if (trace != nullptr)
    *trace = {sink.lists(), sink.fingerprint()};
  if (!failed && sink.has_too_many_elements())
    return caf::make_error(caf::sec::invalid_argument,
                           "its lists have more than 65536 elements that take no bytes");
  return failed;
}

caf::expected<std::size_t> load_value(const std::function<caf::error(caf::deserializer&)>& read,
                                      std::span<const char> from, value_kind kind,
                                      value_trace* trace) {
  content_reader source{nullptr, {}, from, kind == value_kind::entity_state};
  if (auto failed = read(source))
    return failed;
  if (trace != nullptr)
    *trace = {source.lists(), source.fingerprint()};
  return source.remaining();
}

bool has_refilled_bit_vector(const list_counts& loaded,
                             const std::function<caf::error(caf::serializer&)>& write) {
  return has_refilled(nullptr, loaded, write);
}

} // namespace caf_gossip
