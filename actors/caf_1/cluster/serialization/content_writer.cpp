#include "actors/caf_1/cluster/serialization/content_writer.hpp"

#include <cstring>
#include <variant>

#include <caf/node_id.hpp>

#include "actors/caf_1/cluster/stream_items.hpp"
#include "actors/cluster/serialization/content.hpp"
#include "caf_gossip/detail/caf_fallbacks.hpp"
#include "caf_gossip/detail/caf_typed_streams.hpp"

namespace caf_gossip {

bool detail::writes_stored_value(const caf::serializer& sink) {
  const auto* writer = dynamic_cast<const content_writer*>(&sink);
  return writer != nullptr ? writer->use() == content_use::entity_state
                           : dynamic_cast<const stored_value_writer*>(&sink) != nullptr;
}

bool detail::inspect_item_type(caf::serializer& sink, caf::type_id_t type) {
  auto* writer = dynamic_cast<content_writer*>(&sink);
  return writer == nullptr || writer->end_typed_stream(type);
}

bool content_writer::message(const caf::message& values, message_types::trace* types) {
  types_ = types;
  const auto& layout = compat::message_layout::of({values.types().begin(), values.size()});
  if (!write_type_names(layout))
    return false;
  const auto* next = values.empty() ? nullptr : values.cdata().storage();
  for (std::size_t index = 0; index < values.size(); ++index) {
    const auto& meta = caf::detail::global_meta_object(values.type_at(index));
    const auto write_list = [&]<class T>(T) {
      return output_.write_list(*reinterpret_cast<const std::vector<T>*>(next));
    };
    if (const auto numbers = layout.numbers_at(index);
        numbers != compat::message_layout::list_of::other) {
      if (!visit_numbers(numbers, write_list))
        return refuse(caf::sec::end_of_stream);
    } else if (!meta.save(*this, next)) {
      return get_error() == caf::sec::unsafe_type && refuse_unsafe_type(values, index);
    }
    next += meta.padded_size;
  }
  if (types_ != nullptr)
    types_->set_fingerprint(output_.fingerprint().value());
  return true;
}

/// CAF does not tell which type it has refused, so a nested message is written again by itself.
bool content_writer::refuse_unsafe_type(const caf::message& values, std::size_t index) {
  caf::message nested;
  if (values.match_element<caf::message>(index))
    nested = values.get_as<caf::message>(index);
  else if (values.match_element<caf::error>(index))
    nested = values.get_as<caf::error>(index).context();
  std::vector<char> bytes;
  if (content_writer trial{context(), nullptr, bytes, content_use::message};
      !trial.message(nested, nullptr))
    return refuse(trial.get_error());
  return refuse(caf::make_error(caf::sec::unknown_type,
                                std::string{caf::query_type_name(values.type_at(index))}));
}

bool content_writer::write_type_names(const compat::message_layout& layout) {
  if (!layout.local_type().empty())
    return refuse(caf::make_error(caf::sec::unknown_type, std::string{layout.local_type()}));
  if (types_ != nullptr)
    types_->add(layout.names());
  output_.put_type_names(layout.names());
  return true;
}

/// Without a context, CAF 0.17 writes nothing for a message. That is right only for an empty one.
bool content_writer::begin_nested_message() {
  next_ = next_part::plain;
  if (context() == nullptr)
    return nested_types_.empty() || refuse(caf::sec::state_not_serializable);
  output_.fingerprint().add_message();
  return write_type_names(compat::message_layout::of(nested_types_));
}

bool content_writer::begin_object(caf::type_id_t type, std::string_view) {
  ++depth_;
  switch (type) {
    case caf::type_id_v<caf::message>:
      next_ = next_part::type_list;
      nested_types_.clear();
      break;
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
      handle_depth_ = depth_;
      handle_offset_ = output_.bytes().size();
      return context() != nullptr || refuse(caf::sec::no_context);
    case caf::type_id_v<caf::stream>:
    case caf::type_id_v<stream_items>:
      expects_item_type_ = true;
      break;
    default:
      break;
  }
  return !output_.is_too_deep() || refuse(content_errors::too_deep());
}

bool content_writer::end_object() {
  if (depth_-- == handle_depth_)
    export_handle();
  return true;
}

/// CAF has put a local actor into its registry just now.
void content_writer::export_handle() {
  handle_depth_ = 0;
  const auto bytes = output_.bytes();
  const auto node = bytes.subspan(handle_offset_ + sizeof(caf::actor_id));
  if (exposed_ != nullptr && node.size() == sizeof(node_bytes)
      && std::memcmp(node.data(), exposed_->node().data(), node.size()) == 0)
    put_handle(bytes, handle_offset_, exposed_->number_for(number_at(bytes, handle_offset_)),
               bytes_of(exposed_->wire_node()));
}

bool content_writer::begin_field(std::string_view name) {
  return next_ != next_part::type_list || name != "values" || begin_nested_message();
}

bool content_writer::begin_field(std::string_view, bool is_present) {
  if (next_ != next_part::error_presence)
    return value(is_present);
  next_ = next_part::error_code;
  if (is_present)
    return true;
  nested_types_.clear();
  return write(std::uint8_t{0}) && write(atom_number("")) && begin_nested_message();
}

bool content_writer::begin_field(std::string_view, caf::span<const caf::type_id_t> types,
                                 std::size_t index) {
  if (is_config_value(types))
    index = config_value_indexes[index];
  return index <= UINT8_MAX ? write(static_cast<std::uint8_t>(index))
                            : refuse(caf::sec::invalid_field_type);
}

bool content_writer::begin_field(std::string_view name, bool is_present,
                                 caf::span<const caf::type_id_t> types, std::size_t index) {
  if (std::exchange(next_, next_part::plain) != next_part::node)
    return value(is_present) && (!is_present || begin_field(name, types, index));
  if (is_present && types[index] != caf::type_id_v<caf::hashed_node_id>)
    return refuse(caf::make_error(caf::sec::invalid_argument, "it holds a node id with a URI"));
  return write(atom_number(is_present ? "default" : ""));
}

bool content_writer::begin_sequence(std::size_t size) {
  if (next_ != next_part::type_list)
    output_.write_length(size);
  return !output_.is_too_deep() || refuse(content_errors::too_deep());
}

bool content_writer::value(std::uint8_t number) {
  switch (std::exchange(next_, next_part::plain)) {
    case next_part::error_code:
      error_code_ = number;
      next_ = next_part::error_category;
      return true;
    case next_part::exit_reason:
      return write(compat::number_of(caf::error{static_cast<caf::exit_reason>(number)}).code);
    case next_part::system_code:
      return write(compat::number_of(caf::error{static_cast<caf::sec>(number)}).code);
    default:
      return write(number);
  }
}

bool content_writer::write_item_type(caf::type_id_t type) {
  if (type == caf::invalid_type_id)
    return write(type);
  if (caf::detail::global_meta_object_or_null(type) == nullptr)
    return refuse(caf::make_error(
        caf::sec::invalid_argument,
        "the item type of a stream is not registered; pass its id block to CAF_MAIN"));
  return write(stream_mark) && write_type_names(compat::message_layout::of({&type, 1}));
}

bool content_writer::end_typed_stream(caf::type_id_t item_type) {
  return number_at(output_.bytes(), handle_offset_) == 0 || write_item_type(item_type);
}

bool content_writer::value(std::uint16_t number) {
  if (std::exchange(expects_item_type_, false))
    return write_item_type(number);
  if (next_ == next_part::type_list)
    return nested_types_.push_back(number), true;
  if (std::exchange(next_, next_part::plain) != next_part::error_category)
    return write(number);
  const auto [code, category] = compat::number_of(compat::error_kind{error_code_, number});
  return write(code) && write(category);
}

/// The number of bits, and unless that is 0, a list of bytes with the first bit lowest.
bool content_writer::list(const std::vector<bool>& bits) {
  output_.write_length(bits.size());
  std::vector<std::uint8_t> packed((bits.size() + 7) / 8);
  for (std::size_t index = 0; index < bits.size(); ++index)
    if (bits[index])
      packed[index / 8] |= static_cast<std::uint8_t>(1U << (index % 8));
  return bits.empty() || output_.write_list(packed) || refuse(caf::sec::end_of_stream);
}

bool content_writer::take_list(detail::number_list_ptr numbers) {
  return output_.takes_whole_lists()
         && std::visit([this](const auto* whole) { return output_.write_list(*whole); }, numbers);
}

} // namespace caf_gossip
