/// A serializer and a deserializer of CAF 0.17 for the format of content.hpp.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include <caf/node_id.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "caf_gossip/detail/for_each_value.hpp"
#include "caf_gossip/detail/number_lists.hpp"

namespace caf_gossip {

class content_writer final : public for_each_value<caf::serializer, content_writer>,
                             public detail::number_list_sink {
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

  void trace_types(message_types::trace* trace) { trace_ = trace; }
  /// The next value of a message begins.
  void begin_value() { number_end_ = 0; }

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

  /// CAF decides which lists of bytes are raw blocks, because the first fingerprint shows that.
  bool take_list(detail::number_list_ptr numbers) override {
    const auto write = [this]<class T>(const std::vector<T>* list) {
      if (sizeof(T) == 1 || !output_.takes_whole_lists())
        return false;
      lists_.begin(list->size());
      lists_.end();
      return output_.write_list(*list);
    };
    return std::visit(write, numbers);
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

inline bool has_refilled(caf::execution_unit* unit, const list_counts& loaded,
                         const std::function<caf::error(caf::serializer&)>& write) {
  if (!loaded.may_have_empty_bit_vector())
    return false;
  std::vector<char> bytes;
  content_writer sink{unit, bytes, content_use::entity_state};
  return !write(sink) && sink.lists().is_refill_of(loaded);
}

/// Does this list of types name one that steers CAF itself?
inline bool steers_caf(std::string_view names) {
  for (auto at = names.find('@'); at != std::string_view::npos; at = names.find('@', at + 1))
    if (const auto rest = names.substr(at);
        rest.starts_with("@group") || rest.starts_with("@open_stream_msg")
        || rest.starts_with("@upstream_msg") || rest.starts_with("@downstream_msg"))
      return true;
  return false;
}

class content_reader final : public for_each_value<caf::deserializer, content_reader> {
public:
  /// Takes the offset of a candidate, and returns the process id to read behind it.
  using candidate_handler = std::function<std::uint32_t(std::size_t)>;

  /// A number is a candidate for the handle of a local actor if the id of this node follows it.
  /// This says what to do at one, from the offset `begin` on: try it with `probe`, or without one
  /// stop reading.
  struct candidate_rule {
    const node_bytes* own = nullptr;
    std::size_t begin = 0;
    const candidate_handler* probe = nullptr;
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

  [[nodiscard]] content_input& input() { return input_; }
  void trace_types(message_types::trace* trace) { trace_ = trace; }
  /// The next value of a message begins.
  void begin_value() { lists_ = {}; }

  caf::error require(bool has_bytes) {
    return has_bytes ? caf::error{} : fail(caf::sec::end_of_stream);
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
      probed_process_ = {input_.rest().data() + node_process_offset, (*candidates_.probe)(offset)};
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

} // namespace caf_gossip
