#include "caf_gossip/wire/data_codec.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <flatbuffers/flatbuffers.h>

#include "caf_gossip/wire/packed_list.hpp"
#include "data_generated.h"

namespace caf_gossip::wire {

namespace {

namespace tables = schema::tables;

using byte_vector = flatbuffers::Vector<std::uint8_t>;

// The schema's union starts with NONE.
static_assert(std::variant_size_v<data::payload> == static_cast<std::size_t>(tables::payload::MAX));

class data_packer {
public:
  explicit data_packer(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  expected<bytes> finish(const data::message& msg) {
    const auto& header = msg.header;
    const auto body = std::visit([this](const auto& item) { return pack(item).Union(); }, msg.body);
    const auto name = out_.CreateString(header.table);
    return finish(tables::Createmessage(
        out_, name, static_cast<std::uint8_t>(header.kind), static_cast<std::uint8_t>(header.phase),
        header.is_durable, header.replicas, header.sent_at.time_since_epoch().count(),
        static_cast<tables::payload>(msg.body.index() + 1), body, header.writer, header.version,
        header.synced_version, header.is_forced));
  }

  expected<bytes> finish(const data::journal_record& record) {
    const auto content = pack(record.content);
    return finish(tables::Createrecord(out_, static_cast<std::uint8_t>(record.kind),
                                       record.is_snapshot, record.replicas, content,
                                       record.lineage));
  }

private:
  template <class Root>
  expected<bytes> finish(flatbuffers::Offset<Root> root) {
    out_.Finish(root);
    if (is_too_large_ || out_.GetSize() > bytes_max_)
      return fail(errc::limit_reached,
                  "the rows exceed the encoded size of " + std::to_string(bytes_max_) + " bytes");
    return bytes{out_.GetBufferPointer(), out_.GetBufferPointer() + out_.GetSize()};
  }

  flatbuffers::Offset<byte_vector> add(std::span<const std::uint8_t> list) {
    is_too_large_ |= out_.GetSize() + list.size() > bytes_max_;
    return list.empty() || is_too_large_ ? 0 : out_.CreateVector(list.data(), list.size());
  }

  flatbuffers::Offset<byte_vector> add(std::string_view text) {
    return add(std::span{reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
  }

  flatbuffers::Offset<byte_vector> add(const data::row_list& rows) {
    packed_writer<7> list;
    for (const auto item : rows)
      list.add({item.id.writer, item.id.number, static_cast<std::uint64_t>(item.form), item.stamp,
                item.tag, item.key.size(), item.value.size()});
    return add(list.bytes());
  }

  flatbuffers::Offset<byte_vector> add(const std::vector<data::dot>& dots) {
    packed_writer<2> list;
    for (const auto& id : dots)
      list.add({id.writer, id.number});
    return add(list.bytes());
  }

  flatbuffers::Offset<byte_vector> add(const std::vector<data::dot_range>& ranges) {
    packed_writer<3> list;
    for (const auto& range : ranges)
      list.add({range.writer, range.after, range.through - range.after});
    return add(list.bytes());
  }

  flatbuffers::Offset<tables::changes> pack(const data::delta& content) {
    const auto rows = add(content.rows);
    const auto contents = add(content.rows.contents());
    const auto removed = add(content.removed);
    const auto vector = add(content.vector);
    const auto behind = add(content.behind);
    return tables::Createchanges(out_, rows, contents, removed, vector, content.highest_version,
                                 content.expired_through, content.pruned_through, behind);
  }

  flatbuffers::Offset<tables::status> pack(const data::status& msg) {
    return tables::Createstatus(out_, msg.digest, msg.wants_reply);
  }

  flatbuffers::Offset<tables::push> pack(const data::push& msg) {
    const auto rows = add(msg.rows);
    const auto contents = add(msg.rows.contents());
    const auto dependencies = add(msg.dependencies);
    return tables::Createpush(out_, msg.range.writer, msg.range.after, msg.range.through, rows,
                              contents, dependencies);
  }

  flatbuffers::Offset<tables::pull_request> pack(const data::pull_request& msg) {
    packed_writer<4> ranges;
    for (const auto& [range, digest] : msg.audit)
      ranges.add({range.writer, range.after, range.through - range.after, digest});
    const auto vector = add(msg.vector);
    const auto audit = add(ranges.bytes());
    packed_writer<1> digests;
    for (const auto digest : msg.unlisted)
      digests.add({digest});
    const auto unlisted = add(digests.bytes());
    return tables::Createpull_request(out_, msg.pull, vector, audit, unlisted);
  }

  flatbuffers::Offset<tables::page_request> pack(const data::page_request& msg) {
    return tables::Createpage_request(out_, msg.pull);
  }

  flatbuffers::Offset<tables::page> pack(const data::page& msg) {
    const auto content = pack(msg.content);
    return tables::Createpage(out_, msg.pull, msg.index, msg.is_last, content);
  }

  flatbuffers::Offset<tables::pull_refusal> pack(const data::pull_refusal& msg) {
    return tables::Createpull_refusal(out_, msg.pull);
  }

  flatbuffers::Offset<tables::store_request> pack(const data::store_request& msg) {
    return tables::Createstore_request(out_, msg.through.writer, msg.through.number);
  }

  flatbuffers::Offset<tables::store_ack> pack(const data::store_ack& msg) {
    return tables::Createstore_ack(out_, msg.through.writer, msg.through.number);
  }

  flatbuffers::FlatBufferBuilder out_;
  std::size_t bytes_max_;
  bool is_too_large_ = false;
};

/// Its results have a meaning only if `is_valid()` holds afterwards.
class data_unpacker {
public:
  explicit data_unpacker(std::uint8_t kind)
      : kind_(static_cast<data::table_kind>(kind)),
        is_valid_(kind_ <= data::table_kind::counters) {}

  data::message unpack(const tables::message& msg) {
    const auto phase = static_cast<data::replica_phase>(msg.phase());
    auto name = msg.name() == nullptr ? std::string{} : msg.name()->str();
    is_valid_ &= phase <= data::replica_phase::loaded && data::is_valid_table_name(name);
    return {{std::move(name), kind_, phase, msg.is_durable(), msg.replicas(),
             unix_time{std::chrono::milliseconds{msg.sent_at()}}, msg.writer(), msg.version(),
             msg.synced_version(), msg.is_forced()},
            unpack_body(msg)};
  }

  data::journal_record unpack(const tables::record& record) {
    return {kind_, record.is_snapshot(), record.replicas(), unpack(record.content()),
            record.lineage()};
  }

  [[nodiscard]] bool is_valid() const { return is_valid_; }

private:
  static std::span<const std::uint8_t> view(const byte_vector* list) {
    return list == nullptr ? std::span<const std::uint8_t>{}
                           : std::span{list->data(), list->size()};
  }

  template <std::size_t Fields, class Take>
  void read(const byte_vector* list, const Take& take) {
    is_valid_ = is_valid_ && read_packed<Fields>(view(list), take);
  }

  data::dot checked_dot(std::uint64_t writer, std::uint64_t number) {
    is_valid_ &= number > 0 && number <= data::row_number_max;
    return {writer, number};
  }

  /// `end` is the last dot of the previous range of the list.
  data::dot_range checked_range(std::uint64_t writer, std::uint64_t after, std::uint64_t length,
                                data::dot& end) {
    is_valid_ &= after < after + length && end <= data::dot{writer, after};
    end = checked_dot(writer, after + length);
    return {writer, after, end.number};
  }

  std::vector<data::dot> unpack_dots(const byte_vector* list) {
    std::vector<data::dot> result;
    read<2>(list, [&](const packed_tuple<2>& tuple) {
      is_valid_ &= result.empty() || result.back().writer < tuple[0];
      result.push_back(checked_dot(tuple[0], tuple[1]));
      return is_valid_;
    });
    return result;
  }

  std::vector<data::dot_range> unpack_ranges(const byte_vector* list) {
    std::vector<data::dot_range> result;
    data::dot end;
    read<3>(list, [&](const packed_tuple<3>& tuple) {
      result.push_back(checked_range(tuple[0], tuple[1], tuple[2], end));
      return is_valid_;
    });
    return result;
  }

  data::row_list unpack_rows(const byte_vector* heads, const byte_vector* contents) {
    data::row_list result;
    std::string_view rest{reinterpret_cast<const char*>(view(contents).data()),
                          view(contents).size()};
    // A row has at least one byte for each field, and one in its key.
    result.reserve(std::min(view(heads).size() / 7, rest.size()), rest.size());
    data::dot previous;
    read<7>(heads, [&](const packed_tuple<7>& tuple) {
      const auto [writer, number, form, stamp, tag, key_bytes, value_bytes] = tuple;
      if (form > static_cast<std::uint64_t>(data::row_form::base) || key_bytes > rest.size()
          || value_bytes > rest.size() - key_bytes)
        return false;
      const data::row item{
          {writer, number},          static_cast<data::row_form>(form),  stamp, tag,
          rest.substr(0, key_bytes), rest.substr(key_bytes, value_bytes)};
      if (!data::is_valid(item, kind_) || item.id <= std::exchange(previous, item.id))
        return false;
      rest.remove_prefix(key_bytes + value_bytes);
      result.add(item);
      return true;
    });
    is_valid_ &= rest.empty();
    return result;
  }

  data::delta unpack(const tables::changes* content) {
    if (content == nullptr)
      return {};
    data::delta result{unpack_rows(content->rows(), content->contents()),
                       unpack_ranges(content->removed()),
                       unpack_dots(content->vector()),
                       content->highest_version(),
                       content->expired_through(),
                       content->pruned_through(),
                       unpack_ranges(content->behind())};
    is_valid_ &=
        std::max(result.highest_version, result.pruned_through) <= data::row_number_max
        && result.expired_through <= (kind_ == data::table_kind::map ? 0 : data::row_number_max);
    return result;
  }

  data::push unpack(const tables::push& msg) {
    data::dot end;
    data::push result{checked_range(msg.writer(), msg.after(), msg.through() - msg.after(), end),
                      unpack_rows(msg.rows(), msg.contents()), unpack_dots(msg.dependencies())};
    const auto& rows = result.rows;
    is_valid_ &=
        rows.empty()
        || (rows[0].id > data::dot{msg.writer(), msg.after()} && rows[rows.size() - 1].id <= end);
    return result;
  }

  data::pull_request unpack(const tables::pull_request& msg) {
    data::pull_request result{msg.pull(), unpack_dots(msg.vector()), {}};
    data::dot end;
    read<4>(msg.audit(), [&](const packed_tuple<4>& tuple) {
      result.audit.push_back({checked_range(tuple[0], tuple[1], tuple[2], end), tuple[3]});
      return is_valid_;
    });
    read<1>(msg.unlisted(), [&](const packed_tuple<1>& tuple) {
      result.unlisted.push_back(tuple[0]);
      return true;
    });
    return result;
  }

  data::payload unpack_body(const tables::message& msg) {
    if (const auto* body = msg.body_as_status())
      return data::status{body->digest(), body->wants_reply()};
    if (const auto* body = msg.body_as_push())
      return unpack(*body);
    if (const auto* body = msg.body_as_pull_request())
      return unpack(*body);
    if (const auto* body = msg.body_as_page_request())
      return data::page_request{body->pull()};
    if (const auto* body = msg.body_as_page())
      return data::page{body->pull(), body->index(), body->is_last(), unpack(body->content())};
    if (const auto* body = msg.body_as_pull_refusal())
      return data::pull_refusal{body->pull()};
    if (const auto* body = msg.body_as_store_request())
      return data::store_request{checked_dot(body->writer(), body->number())};
    if (const auto* body = msg.body_as_store_ack())
      return data::store_ack{checked_dot(body->writer(), body->number())};
    is_valid_ = false;
    return {};
  }

  data::table_kind kind_;
  bool is_valid_;
};

template <class Root, class Result>
tl::expected<Result, decode_error> decode_data(std::span<const std::uint8_t> input,
                                               std::size_t bytes_max) {
  if (input.size() > bytes_max)
    return tl::unexpected{decode_error::too_large};
  bytes aligned;
  if (reinterpret_cast<std::uintptr_t>(input.data()) % alignof(std::uint64_t) != 0) {
    aligned.assign(input.begin(), input.end());
    input = aligned;
  }
  flatbuffers::Verifier verifier{input.data(), input.size()};
  if (!verifier.VerifyBuffer<Root>(nullptr))
    return tl::unexpected{decode_error::malformed};
  const auto& root = *flatbuffers::GetRoot<Root>(input.data());
  data_unpacker unpacker{root.kind()};
  auto result = unpacker.unpack(root);
  if (!unpacker.is_valid())
    return tl::unexpected{decode_error::invalid};
  return result;
}

} // namespace

expected<bytes> encode_data(const data::message& msg) {
  return data_packer{data_message_bytes_max}.finish(msg);
}

expected<bytes> encode_data(const data::journal_record& record) {
  return data_packer{data_record_bytes_max}.finish(record);
}

tl::expected<data::message, decode_error> decode_data_message(std::span<const std::uint8_t> input) {
  return decode_data<tables::message, data::message>(input, data_message_bytes_max);
}

tl::expected<data::journal_record, decode_error>
decode_data_record(std::span<const std::uint8_t> input) {
  return decode_data<tables::record, data::journal_record>(input, data_record_bytes_max);
}

} // namespace caf_gossip::wire
