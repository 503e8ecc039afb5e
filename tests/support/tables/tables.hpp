/// What the tests of replicated tables share.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

#include "caf_gossip/wire/data_codec.hpp"
#include "caf_gossip/wire/data_journal.hpp"
#include "simulator/tables/table_world.hpp"

namespace caf_gossip::test {

/// An allowance for the header, envelope and encryption of the frame that carries a message.
inline constexpr std::size_t table_frame_bytes = 200;

inline wire::bytes to_file(const table_journal& records) {
  wire::bytes file;
  for (const auto& record : records)
    if (!wire::append_journal_record(file, record))
      throw std::logic_error{"a record cannot be encoded"};
  return file;
}

inline expected<table_journal> from_file(const wire::bytes& file) {
  table_journal records;
  const auto keep = [&](const data::journal_record& record) {
    records.push_back(record);
    return expected<void>{};
  };
  return wire::read_journal(file, keep).map([&](std::size_t) { return std::move(records); });
}

inline table_formats real_formats() {
  const auto transmit = [](data::message& msg) {
    const auto encoded = wire::encode_data(msg).value();
    auto decoded = wire::decode_data_message(encoded);
    if (!decoded)
      throw std::logic_error{"a message cannot be decoded"};
    msg = std::move(*decoded);
    return encoded.size() + table_frame_bytes;
  };
  const auto tear = [](const table_journal& records, std::uint64_t cut) {
    auto file = to_file(records);
    file.resize(file.size() - 1 - cut % to_file({records.back()}).size());
    auto read = from_file(file);
    if (!read || read->size() + 1 != records.size())
      throw std::logic_error{"a torn tail is not cut"};
    return std::move(*read);
  };
  return {transmit, tear};
}

inline data::table_options options_of(data::table_kind kind) {
  data::table_options options;
  options.name = "sample";
  options.kind = kind;
  return options;
}

/// Returns a key of 22 bytes.
inline std::string token_key(std::size_t number) {
  const auto digits = std::to_string(number);
  return std::string(22 - digits.size(), 't') + digits;
}

template <class T>
errc code_of(const expected<T>& result) {
  return result ? errc::none : result.error().code;
}

inline bool has_finding(table_world& world, std::size_t node, data::problem cause) {
  return std::ranges::count(world[node].findings(world.at(node)), cause, &data::finding::cause) > 0;
}

} // namespace caf_gossip::test
