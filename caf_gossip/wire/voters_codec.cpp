#include "caf_gossip/wire/voters_codec.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/wire/fields.hpp"
#include "caf_gossip/wire/packed_list.hpp"

namespace caf_gossip::wire {

namespace {

using caf_gossip::detail::holder;
using caf_gossip::detail::holding;
using holdings_by_name = std::map<std::string, holding>;

template <class Table>
using table_list = flatbuffers::Vector<flatbuffers::Offset<Table>>;

/// Of a table or an entity type.
constexpr std::size_t holding_name_bytes_max = 255;

flatbuffers::Offset<schema::voter> pack_voter(flatbuffers::FlatBufferBuilder& out,
                                              const holder& who, std::uint64_t incarnation) {
  const auto id = out.CreateString(who.id);
  const auto ipv4 = ipv4_number(who.address.host);
  const auto host = ipv4 == 0 ? out.CreateString(who.address.host) : 0;
  return schema::Createvoter(out, id, ipv4, host, who.address.port, who.token, incarnation,
                             who.is_durable, who.is_gone);
}

bool unpack_voter(const schema::voter& from, holder& to) {
  const auto* host = from.host();
  if (from.id() == nullptr || from.id()->size() > node_id_bytes_max
      || (host == nullptr) == (from.ipv4() == 0) || (host && host->size() > host_bytes_max))
    return false;
  to = {from.id()->str(),
        {host == nullptr ? ipv4_host(from.ipv4()) : host->str(), from.port()},
        from.token(),
        from.is_durable(),
        from.is_gone()};
  return is_valid_node_id(to.id) && is_reachable(to.address);
}

/// Each holder stands in a frame once, however many entries name it.
class holder_pool {
public:
  void collect(const holdings_by_name& entries) {
    for (const auto& [name, entry] : entries)
      for (const auto* list : {&entry.holders, &entry.former})
        for (const auto& listed : *list)
          indexes_.try_emplace(listed);
  }

  /// Comes before the calls of `pack` for entries.
  auto pack(flatbuffers::FlatBufferBuilder& out) {
    std::vector<flatbuffers::Offset<schema::voter>> voters;
    for (auto& [listed, index] : indexes_) {
      index = voters.size();
      voters.push_back(pack_voter(out, listed, 0));
    }
    return out.CreateVector(voters);
  }

  auto pack(flatbuffers::FlatBufferBuilder& out, const holdings_by_name& entries) const {
    const auto pack_list = [&](const std::vector<holder>& list) {
      packed_writer<1> indexes;
      for (const auto& listed : list)
        indexes.add({indexes_.at(listed)});
      return list.empty() ? 0 : out.CreateVector(indexes.bytes().data(), indexes.bytes().size());
    };
    std::vector<flatbuffers::Offset<schema::holding>> tables;
    for (const auto& [name, entry] : entries) {
      const auto text = out.CreateString(name);
      const auto holders = pack_list(entry.holders);
      const auto former = pack_list(entry.former);
      tables.push_back(
          schema::Createholding(out, text, entry.version, entry.founded, holders, former));
    }
    return out.CreateVector(tables);
  }

private:
  std::map<holder, std::uint64_t> indexes_;
};

class holdings_reader {
public:
  bool read_pool(const table_list<schema::voter>* from) {
    if (from != nullptr)
      for (const auto* item : *from)
        if (!unpack_voter(*item, pool_.emplace_back()))
          return false;
    return std::ranges::is_sorted(pool_);
  }

  bool read(const table_list<schema::holding>* from, holdings_by_name& to) {
    if (from == nullptr)
      return true;
    for (const auto* item : *from) {
      if (item->name() == nullptr || item->name()->size() > holding_name_bytes_max)
        return false;
      const auto [entry, is_new] =
          to.try_emplace(item->name()->str(), holding{item->version(), item->founded()});
      if (!is_new || item->version() == 0 || !read(item->holders(), entry->second.holders)
          || !read(item->former(), entry->second.former))
        return false;
    }
    return true;
  }

private:
  bool read(const flatbuffers::Vector<std::uint8_t>* from, std::vector<holder>& to) {
    std::uint64_t lowest = 0;
    return from == nullptr
           || read_packed<1>({from->data(), from->size()}, [&](const packed_tuple<1>& index) {
                if (index[0] < lowest || index[0] >= pool_.size() || ++listed_ > listed_holders_max)
                  return false;
                lowest = index[0] + 1;
                to.push_back(pool_[index[0]]);
                return true;
              });
  }

  std::vector<holder> pool_;
  std::size_t listed_ = 0;
};

} // namespace

flatbuffers::Offset<schema::voters_response> pack_voters(flatbuffers::FlatBufferBuilder& out,
                                                         const voters_response& response) {
  const auto& set = response.voters;
  if (set.voters.empty())
    return schema::Createvoters_response(out);
  std::vector<flatbuffers::Offset<schema::voter>> voters;
  voters.reserve(set.voters.size());
  for (const auto& [address, seat] : set.voters)
    voters.push_back(
        pack_voter(out, {seat.id, address, seat.memory, seat.has_disk}, seat.incarnation));
  const auto seats = out.CreateVector(voters);
  holder_pool pool;
  pool.collect(set.data().tables);
  pool.collect(set.data().types);
  const auto holders = pool.pack(out);
  const auto tables = pool.pack(out, set.data().tables);
  const auto types = pool.pack(out, set.data().types);
  return schema::Createvoters_response(out, set.digest, set.origin, set.base, seats, holders,
                                       tables, types);
}

bool unpack_voters(const schema::voters_response& from, voters_response& to) {
  if (from.seats() == nullptr || from.seats()->size() == 0)
    return true;
  auto& set = to.voters;
  for (const auto* item : *from.seats()) {
    holder who;
    if (!unpack_voter(*item, who)
        || !set.voters
                .try_emplace(who.address,
                             caf_gossip::detail::voter_seat{who.id, who.token, item->incarnation(),
                                                            who.is_durable})
                .second)
      return false;
  }
  auto held = std::make_shared<caf_gossip::detail::holdings>();
  if (holdings_reader reader; !reader.read_pool(from.holders())
                              || !reader.read(from.tables(), held->tables)
                              || !reader.read(from.types(), held->types))
    return false;
  set.digest = from.digest();
  set.seats = set.voters.size();
  set.origin = from.origin();
  set.base = from.base();
  set.held = std::move(held);
  set.content = content_digest(set);
  return true;
}

} // namespace caf_gossip::wire
