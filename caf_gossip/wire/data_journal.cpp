#include "caf_gossip/wire/data_journal.hpp"

#include <cstddef>
#include <cstring>
#include <optional>
#include <string>
#include <utility>

#include <flatbuffers/base.h>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/wire/data_codec.hpp"

namespace caf_gossip::wire {

namespace {

constexpr std::uint32_t journal_magic = 0x31'54'47'43;
constexpr std::size_t journal_alignment = 8;

/// The fields are little-endian.
struct journal_header {
  std::uint32_t magic;
  std::uint32_t body_bytes;
  std::uint64_t body_checksum;
  std::uint64_t checksum;
};

static_assert(sizeof(journal_header) == journal_header_bytes);

std::uint64_t journal_checksum(const void* first, std::size_t size) {
  return flatbuffers::EndianScalar(hash_bytes(first, size));
}

std::optional<journal_header> journal_header_at(std::span<const std::uint8_t> file,
                                                std::size_t offset) {
  journal_header header{};
  if (offset + sizeof header > file.size())
    return std::nullopt;
  std::memcpy(&header, file.data() + offset, sizeof header);
  if (flatbuffers::EndianScalar(header.magic) != journal_magic
      || header.checksum != journal_checksum(&header, offsetof(journal_header, checksum)))
    return std::nullopt;
  return header;
}

bool has_journal_header_from(std::span<const std::uint8_t> file, std::size_t offset) {
  for (; offset < file.size(); offset += journal_alignment)
    if (journal_header_at(file, offset))
      return true;
  return false;
}

tl::unexpected<error> journal_damage(std::size_t offset, const std::string& problem) {
  return fail(errc::store_unavailable,
              "the journal is damaged: the record at byte " + std::to_string(offset) + problem);
}

} // namespace

expected<void> append_journal_record(bytes& file, const data::journal_record& record) {
  return encode_data(record).map([&](bytes body) {
    body.resize(body.size() + (0 - body.size()) % journal_alignment);
    journal_header header{flatbuffers::EndianScalar(journal_magic),
                          flatbuffers::EndianScalar(static_cast<std::uint32_t>(body.size())),
                          journal_checksum(body.data(), body.size()), 0};
    header.checksum = journal_checksum(&header, offsetof(journal_header, checksum));
    const auto* first = reinterpret_cast<const std::uint8_t*>(&header);
    file.insert(file.end(), first, first + sizeof header);
    file.insert(file.end(), body.begin(), body.end());
  });
}

expected<std::size_t> read_journal(std::span<const std::uint8_t> file,
                                   const record_consumer& consume) {
  std::size_t offset = 0;
  while (offset == 0 || offset < file.size()) {
    const auto header = journal_header_at(file, offset);
    const std::size_t body_bytes = header ? flatbuffers::EndianScalar(header->body_bytes) : 0;
    const auto body_offset = offset + journal_header_bytes;
    const auto end = body_offset + body_bytes;
    if (!header || end > file.size()
        || header->body_checksum != journal_checksum(file.data() + body_offset, body_bytes)) {
      // The search skips a body of known length, because a value may look like a header.
      if (offset == 0 || has_journal_header_from(file, end))
        return journal_damage(offset, " is incomplete or has a wrong checksum");
      break;
    }
    const auto record = decode_data_record(file.subspan(body_offset, body_bytes));
    if (!record || record->is_snapshot != (offset == 0))
      return journal_damage(offset, " is invalid, or from a newer release");
    if (auto consumed = consume(*record); !consumed)
      return tl::unexpected{std::move(consumed.error())};
    offset = end;
  }
  return offset;
}

} // namespace caf_gossip::wire
