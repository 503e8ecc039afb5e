#include "actors/caf_1/cluster/serialization/content_reader.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/node_id.hpp>

#include "actors/caf_1/cluster/stream_items.hpp"
#include "actors/cluster/serialization/content.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/detail/caf_typed_streams.hpp"

namespace caf_gossip {

namespace {

/// By type id. Like CAF's table of types, it belongs to the process.
std::array<std::atomic<bool>, std::size_t{caf::invalid_type_id} + 1> streamed_item_types{};

} // namespace

bool detail::inspect_item_type(caf::deserializer& source, caf::type_id_t type) {
  auto* reader = dynamic_cast<content_reader*>(&source);
  return reader == nullptr || reader->end_typed_stream(type);
}

bool content_reader::message(caf::message& values, message_types::trace* types) {
  types_ = types;
  const auto* layout = read_type_names(false);
  if (layout == nullptr || layout->ids().empty())
    return layout != nullptr;
  compat::message_builder result{*layout};
  for (std::size_t index = 0; index < layout->ids().size(); ++index) {
    const auto& meta = caf::detail::global_meta_object(layout->ids()[index]);
    void* const value = result.add(meta, meta.default_construct);
    const auto read_list = [&]<class T>(T) {
      return input_.read_list(*static_cast<std::vector<T>*>(value))
             || refuse(caf::sec::end_of_stream);
    };
    const auto numbers = layout->numbers_at(index);
    if (numbers == compat::message_layout::list_of::other ? !meta.load(*this, value)
                                                          : !visit_numbers(numbers, read_list))
      return false;
  }
  values = result.finish();
  return true;
}

/// An atom of CAF 0.17 has no counterpart that a handler could take. It may only explain an error,
/// whose context also travels alone, as that of an exit reason.
const compat::message_layout* content_reader::read_type_names(bool is_error_context) {
  std::uint16_t number = 0;
  std::string_view names;
  if (!input_.take_type_names(number, names))
    return refuse(caf::sec::end_of_stream), nullptr;
  if (types_ != nullptr)
    types_->add(names);
  const auto layout = compat::message_layout::named(names);
  if (!layout)
    return refuse(layout.error()), nullptr;
  if ((*layout)->has_atom() && !is_error_context
      && (types_ != nullptr || names != "@<>+@str+@atom"))
    return refuse(caf::make_error(caf::sec::unknown_type, "@atom")), nullptr;
  return *layout;
}

/// A value has no bytes for a message, which is empty.
bool content_reader::begin_nested_message() {
  const bool is_error_context =
      std::exchange(next_, next_part::type_list) == next_part::error_context;
  nested_types_ = {};
  if (context() == nullptr)
    return true;
  input_.fingerprint().add_message();
  const auto* layout = read_type_names(is_error_context);
  if (layout != nullptr)
    nested_types_ = layout->ids();
  return layout != nullptr;
}

bool content_reader::begin_object(caf::type_id_t type, std::string_view) {
  switch (type) {
    case caf::type_id_v<caf::message>: // The stack shows when this level has ended.
      return (input_.enter() || refuse(content_errors::too_many_levels()))
             && begin_nested_message();
    case caf::type_id_v<caf::error>:
      next_ = next_part::error_presence;
      break;
    case caf::type_id_v<caf::node_id>:
      next_ = next_part::node;
      break;
    case caf::type_id_v<caf::exit_reason>:
      next_ = next_part::exit_reason;
      break;
    case caf::type_id_v<caf::sec>:
      next_ = next_part::system_code;
      break;
    case caf::type_id_v<caf::strong_actor_ptr>:
      next_ = next_part::actor_id;
      return context() != nullptr || refuse(caf::sec::no_context);
    case caf::type_id_v<caf::stream>:
      item_owner_ = item_owner::stream;
      break;
    case caf::type_id_v<stream_items>:
      item_owner_ = item_owner::batch;
      break;
    default:
      break;
  }
  return input_.has_stack() || refuse(caf::sec::invalid_argument);
}

bool content_reader::begin_field(std::string_view name) {
  if (next_ == next_part::type_list && name == "values")
    next_ = next_part::plain;
  return true;
}

bool content_reader::begin_field(std::string_view, bool& is_present) {
  return next_ == next_part::error_presence ? begin_error(is_present) : value(is_present);
}

bool content_reader::begin_error(bool& is_present) {
  error_number number;
  if (!read(number.code) || !read(number.category))
    return false;
  is_present = number.code != 0;
  if (!is_present) {
    const bool has_context = !begin_nested_message() || !nested_types_.empty();
    next_ = next_part::plain;
    return !has_context || refuse(caf::sec::invalid_argument);
  }
  auto kind = compat::kind_of(number);
  // A stored error must not change. A response had better arrive as another error than not at all.
  if (context() == nullptr && (!kind || compat::number_of(*kind).category != number.category))
    return refuse(caf::make_error(caf::sec::unknown_type,
                                  "it holds a caf::error of a category unknown to this program"));
  error_ = kind.value_or(compat::runtime_error_kind);
  next_ = next_part::error_code;
  return true;
}

bool content_reader::begin_field(std::string_view, caf::span<const caf::type_id_t> types,
                                 std::size_t& index) {
  std::uint8_t number = 0;
  if (!read(number))
    return false;
  const auto& indexes = config_value_indexes;
  index = is_config_value(types) ? static_cast<std::size_t>(
              std::find(indexes.begin(), indexes.end(), number) - indexes.begin())
                                 : number;
  return index < types.size() || refuse(caf::sec::invalid_field_type);
}

bool content_reader::begin_field(std::string_view name, bool& is_present,
                                 caf::span<const caf::type_id_t> types, std::size_t& index) {
  if (std::exchange(next_, next_part::plain) != next_part::node)
    return value(is_present) && (!is_present || begin_field(name, types, index));
  std::uint64_t kind = 0;
  if (!read(kind))
    return false;
  is_present = kind == atom_number("default");
  index = static_cast<std::size_t>(
      std::find(types.begin(), types.end(), caf::type_id_v<caf::hashed_node_id>) - types.begin());
  return is_present || kind == atom_number("") || refuse(caf::sec::invalid_argument);
}

bool content_reader::begin_sequence(std::size_t& size) {
  if (next_ == next_part::type_list) {
    size = nested_types_.size();
    return true;
  }
  return (input_.read_length(size) || refuse(caf::sec::end_of_stream))
         && (input_.enter() || refuse(content_errors::too_many_levels()));
}

bool content_reader::end_sequence() {
  if (next_ != next_part::type_list)
    input_.leave();
  return true;
}

bool content_reader::value(std::byte& byte) {
  std::uint8_t number = 0;
  return read(number) && (byte = std::byte{number}, true);
}

bool content_reader::value(bool& flag) {
  std::uint8_t number = 0;
  return read(number) && (flag = number != 0, true);
}

bool content_reader::value(std::uint8_t& number) {
  switch (std::exchange(next_, next_part::plain)) {
    case next_part::error_code:
      number = error_.code;
      next_ = next_part::error_category;
      return true;
    case next_part::exit_reason:
      return read_code(caf::exit_reason::kill, number);
    case next_part::system_code:
      return read_code(caf::sec::runtime_error, number);
    default:
      return read(number);
  }
}

bool content_reader::read_code(const caf::error& example, std::uint8_t& code) {
  if (!read(code))
    return false;
  if (code == 0)
    return true;
  const auto kind = compat::kind_of({code, compat::number_of(example).category});
  if (!kind || kind->category != example.category())
    return refuse(
        caf::make_error(caf::sec::unknown_type, "it holds an exit reason that CAF 1.x lacks"));
  code = kind->code;
  return true;
}

bool content_reader::read_item_type(item_owner owner, caf::type_id_t& type) {
  if (!read(type) || (type != stream_mark && type != caf::invalid_type_id))
    return refuse(caf::make_error(
        caf::sec::invalid_stream,
        "it holds a stream without an item type; upgrade caf_gossip on the sending node, and "
        "include <caf_gossip/cluster.hpp> where that program registers its types"));
  if (type == caf::invalid_type_id)
    return true;
  const auto* layout = read_type_names(false);
  if (layout == nullptr)
    return false;
  if (layout->ids().size() != 1)
    return refuse(caf::sec::invalid_argument);
  type = layout->ids().front();
  if (owner == item_owner::stream)
    streamed_item_types.at(type) = true;
  return true;
}

bool content_reader::end_typed_stream(caf::type_id_t item_type) {
  auto sent = item_type;
  if (!was_last_handle_null_ && !read_item_type(item_owner::stream, sent))
    return false;
  return sent == item_type
         || refuse(caf::make_error(caf::sec::type_clash,
                                   "it holds a stream of " + in_quotes(caf::query_type_name(sent))
                                       + ", but this node expects a stream of "
                                       + in_quotes(caf::query_type_name(item_type))));
}

bool content_reader::has_read_stream_of(caf::type_id_t item_type) {
  return streamed_item_types.at(item_type);
}

bool content_reader::value(std::uint16_t& number) {
  if (item_owner_ != item_owner::none)
    return read_item_type(std::exchange(item_owner_, item_owner::none), number);
  if (next_ == next_part::error_category) {
    number = error_.category;
    next_ = next_part::error_context;
  } else if (next_ == next_part::type_list) {
    number = nested_types_.front();
    nested_types_ = nested_types_.subspan(1);
  } else {
    return read(number);
  }
  return true;
}

/// The process id of a local actor's node may differ from the one that travels.
bool content_reader::value(std::uint32_t& number) {
  if (!read(number))
    return false;
  if (std::exchange(is_local_handle_, false))
    number = process_of(context()->node());
  return true;
}

bool content_reader::value(std::uint64_t& number) {
  if (!read(number))
    return false;
  if (next_ == next_part::actor_id)
    was_last_handle_null_ = number == 0;
  if (std::exchange(next_, next_part::plain) != next_part::actor_id
      || !begins_with_node(input_.rest(), exposed_->node()))
    return true;
  is_local_handle_ = true;
  const auto id = exposed_->id_for(number);
  if (!id && context()->registry().get(number))
    return refuse(content_errors::guessed_handle());
  number = id.value_or(0);
  return true;
}

/// CAF aligns the values of a message to 8 bytes only.
bool content_reader::value(long double& number) {
  long double aligned = 0;
  if (!read(aligned))
    return false;
  std::memcpy(static_cast<void*>(&number), &aligned, sizeof aligned);
  return true;
}

bool content_reader::list(std::vector<bool>& bits) {
  std::size_t size = 0;
  std::vector<std::uint8_t> packed;
  if (!input_.read_length(size) || (size > 0 && !input_.read_list(packed))
      || packed.size() != (size + 7) / 8)
    return refuse(caf::sec::end_of_stream);
  bits.resize(size);
  for (std::size_t index = 0; index < size; ++index)
    bits[index] = ((unsigned{packed[index / 8]} >> (index % 8)) & 1U) != 0;
  return true;
}

} // namespace caf_gossip
