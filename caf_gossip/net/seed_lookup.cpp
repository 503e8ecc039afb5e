#include "caf_gossip/net/seed_lookup.hpp"

#include <algorithm>
#include <compare>
#include <limits>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <system_error>
#include <thread>
#include <utility>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/net/asio/addresses.hpp"
#include "caf_gossip/net/text_file.hpp"

namespace caf_gossip::net {

namespace {

/// More are never needed to find a cluster. Whoever looks for one asks them one after the other.
constexpr std::size_t addresses_max = 4096;

/// Look-ups at the same time: one slow name does not hold up the others.
constexpr std::size_t lookups_at_once = 16;

/// What a name, a file or the function lists. A host has addresses without ports.
struct listing {
  std::vector<service_host> hosts;
  /// Names the first entry that is no address.
  std::optional<error> bad_entry{};
};

/// A list of nothing but bad entries is a failure.
expected<listing> require_usable(listing list) {
  if (list.hosts.empty() && list.bad_entry)
    return tl::unexpected{*list.bad_entry};
  return list;
}

expected<listing> read_seeds(const std::string& path) {
  const auto text = read_text_file(path);
  if (!text)
    return fail(errc::invalid_config, "the seed file '" + path + "' " + text.error().text);
  listing result;
  for (const auto& [number, line] : lines_of(*text)) {
    auto where = parse_authority(without_comment(line));
    if (where && is_reachable(*where))
      result.hosts.push_back({0, std::move(*where)});
    else if (!result.bad_entry)
      result.bad_entry = error{errc::invalid_config,
                               "line " + std::to_string(number) + " of '" + path + "': "
                                   + (where ? "'" + line + "' has no port" : where.error().text)};
  }
  if (result.hosts.size() > addresses_max)
    return fail(errc::invalid_config,
                "the seed file '" + path + "' has " + std::to_string(result.hosts.size())
                    + " addresses; the limit is " + std::to_string(addresses_max));
  return require_usable(std::move(result));
}

/// What is asked of the name servers.
struct question {
  bool is_service = false;
  std::string name;

  friend auto operator<=>(const question&, const question&) = default;
};

using name_answer = expected<listing>;

/// The function of the program is a service with this name, which no setting can have.
constexpr const char* function_name = "the seed function";

name_answer call(const seed_function& function) {
  const auto refuse = [](const std::string& reason) {
    return fail(errc::network_error, std::string{function_name} + " " + reason);
  };
  expected<std::vector<std::string>> seeds;
  if (const auto thrown = thrown_by([&] { seeds = function(); }))
    return refuse("threw an exception: " + printable(*thrown));
  if (!seeds)
    return refuse("failed: " + printable(seeds.error().text));
  if (seeds->empty())
    return fail(errc::unknown_authority, std::string{function_name} + " returned no address");
  if (seeds->size() > addresses_max)
    return refuse("returned " + std::to_string(seeds->size()) + " addresses; the limit is "
                  + std::to_string(addresses_max));
  listing result;
  for (const auto& seed : *seeds) {
    const auto address = parse_authority(seed);
    if (address && is_reachable(*address))
      result.hosts.push_back({0, *address});
    else if (!result.bad_entry)
      result.bad_entry = refuse("returned " + in_quotes(seed) + "; expected HOST:PORT").value();
  }
  return require_usable(std::move(result));
}

name_answer ask(const question& what, const host_lookup& look_up) {
  if (what.is_service)
    return hosts_of_service(what.name).map([](const auto& hosts) { return listing{hosts}; });
  listing result;
  const auto add = [&](const std::string& address) { result.hosts.push_back({0, {address, 0}}); };
  if (look_up)
    return look_up(what.name).map([&](const auto& found) {
      std::for_each(found.begin(), found.end(), add);
      return result;
    });
  return ask_system_for_seed(what.name).map([&](const addresses& found) {
    for (const auto& one : found)
      add(one.to_string());
    return result;
  });
}

missing_seed missing(const authority& seed, const error& why) {
  if (why.code == errc::unknown_authority)
    return {missing_seed::kind::nobody, seed, errc::network_error, why.text};
  return {missing_seed::kind::unknown, seed, why.code, why.text};
}

/// A bad entry counts like a name without addresses. An inventory can list a stopped machine for
/// weeks, and that must not prevent a cold start of the other machines.
std::vector<service_host> usable_hosts(const listing& list, const authority& seed,
                                       std::vector<missing_seed>& without) {
  if (list.bad_entry)
    without.push_back(
        {missing_seed::kind::nobody, seed, list.bad_entry->code, list.bad_entry->text});
  return list.hosts;
}

} // namespace

/// Owned by the object and by its threads, which may outlive it.
struct seed_lookup::shared : std::enable_shared_from_this<shared> {
  struct name {
    /// The last answer. A failure does not replace one that has brought something.
    std::optional<name_answer> answer;
    bool is_sought = false;
    /// The last turn in which it was looked up, and in which somebody needed it.
    unsigned sought_in = 0;
    unsigned needed_in = 0;
  };

  struct file {
    /// The last usable list.
    listing lines;
    /// Why the last read has failed.
    std::optional<error> failure;
  };

  found_seeds collect();
  std::vector<found_seed> behind(const seed_source& from, std::vector<missing_seed>& without);
  std::vector<service_host> targets_of(const seed_source& from, std::vector<missing_seed>& without);
  std::vector<service_host> known(const question& what, const authority& seed,
                                  std::vector<missing_seed>& without);
  void begin(const question& what, name& to);
  void answered(const question& what, name_answer answer);
  name_answer call_function();

  std::mutex mutex;
  std::vector<seed_source> sources;
  std::function<void()> told;
  host_lookup look_up;
  /// Held while `function` runs or changes. Never taken with `mutex`.
  std::mutex function_mutex;
  seed_function function;
  std::map<std::string, file> files;
  std::map<question, name> names;
  std::size_t threads = 0;
  unsigned turn = 0;
};

/// Also begins to look up what nobody has looked up in this turn.
found_seeds seed_lookup::shared::collect() {
  found_seeds result;
  std::set<authority> known;
  for (const auto& source : sources)
    for (auto& one : behind(source, result.missing))
      if (result.found.size() < addresses_max && known.insert(one.where).second)
        result.found.push_back(std::move(one));
  return result;
}

/// While the first answer for a host is still to come, those of a later priority are left out.
std::vector<found_seed> seed_lookup::shared::behind(const seed_source& from,
                                                    std::vector<missing_seed>& without) {
  std::vector<std::pair<std::uint16_t, found_seed>> found;
  std::uint16_t last_priority = std::numeric_limits<std::uint16_t>::max();
  for (const auto& [priority, where] : targets_of(from, without)) {
    if (numeric(where.host)) {
      found.push_back({priority, {where, {}}});
      continue;
    }
    for (const auto& address : known({false, where.host}, where, without))
      found.push_back({priority, {{address.where.host, where.port}, where.host}});
    if (!names[{false, where.host}].answer)
      last_priority = std::min(last_priority, priority);
  }
  std::sort(found.begin(), found.end());
  std::vector<found_seed> result;
  for (auto& [priority, one] : found)
    if (priority <= last_priority)
      result.push_back(std::move(one));
  return result;
}

std::vector<service_host> seed_lookup::shared::targets_of(const seed_source& from,
                                                          std::vector<missing_seed>& without) {
  const authority seed{from.name, from.port};
  if (from.from == seed_source::kind::dns)
    return {{0, seed}};
  if (from.from == seed_source::kind::srv)
    return known({true, from.name}, seed, without);
  const auto& read = files[from.name];
  if (read.failure)
    without.push_back(missing(seed, *read.failure));
  else if (read.lines.hosts.empty())
    without.push_back(
        missing(seed, {errc::unknown_authority, "no addresses in '" + from.name + "'"}));
  return usable_hosts(read.lines, seed, without);
}

std::vector<service_host> seed_lookup::shared::known(const question& what, const authority& seed,
                                                     std::vector<missing_seed>& without) {
  auto& one = names[what];
  one.needed_in = turn;
  if (!one.is_sought && one.sought_in != turn && threads < lookups_at_once)
    begin(what, one);
  if (!one.answer)
    without.push_back({missing_seed::kind::awaited, seed, errc::timeout,
                       what.name == function_name ? what.name + " has not returned yet"
                                                  : "no DNS response yet for '" + what.name + "'"});
  else if (!*one.answer)
    without.push_back(missing(seed, one.answer->error()));
  else
    return usable_hosts(**one.answer, seed, without);
  return {};
}

void seed_lookup::shared::begin(const question& what, name& to) {
  to.sought_in = turn;
  try {
    std::thread{[self = shared_from_this(), what] {
      self->answered(what,
                     what.name == function_name ? self->call_function() : ask(what, self->look_up));
    }}.detach();
    to.is_sought = true;
    ++threads;
  } catch (const std::system_error& failure) {
    if (!to.answer)
      to.answer = fail(errc::network_error,
                       "cannot resolve '" + what.name + "': no thread: " + failure.what());
  }
}

name_answer seed_lookup::shared::call_function() {
  const std::lock_guard guard{function_mutex};
  return function ? call(function) : name_answer{};
}

void seed_lookup::shared::answered(const question& what, name_answer answer) {
  const std::lock_guard guard{mutex};
  --threads;
  auto& known = names[what];
  known.is_sought = false;
  known.sought_in = turn;
  const bool is_failure = !answer && answer.error().code != errc::unknown_authority;
  if (!is_failure || !known.answer || !*known.answer)
    known.answer = std::move(answer);
  if (!told)
    return;
  (void)collect(); // A service has led to hosts, or others have waited for a thread.
  told();
}

seed_lookup::seed_lookup(std::vector<seed_source> sources, std::function<void()> told,
                         host_lookup look_up, seed_function function)
    : shared_(std::make_shared<shared>()) {
  if (function)
    sources.push_back({seed_source::kind::srv, function_name, 0});
  shared_->function = std::move(function);
  shared_->sources = std::move(sources);
  shared_->told = std::move(told);
  shared_->look_up = std::move(look_up);
}

expected<void> seed_lookup::begin() {
  expected<void> result;
  const std::lock_guard guard{shared_->mutex};
  auto& all = *shared_;
  for (const auto& source : all.sources) {
    if (source.from != seed_source::kind::file)
      continue;
    auto& file = all.files[source.name];
    auto lines = read_seeds(source.name);
    if (lines) {
      file = {std::move(*lines), std::nullopt};
    } else {
      file.failure = lines.error();
      result = tl::unexpected{lines.error()};
    }
  }
  std::erase_if(all.names, [&](const auto& item) {
    return !item.second.is_sought && item.second.needed_in != all.turn;
  });
  ++all.turn;
  (void)all.collect();
  return result;
}

found_seeds seed_lookup::known() const {
  const std::lock_guard guard{shared_->mutex};
  return shared_->collect();
}

void seed_lookup::stop() {
  std::unique_lock guard{shared_->mutex};
  shared_->told = nullptr;
  guard.unlock();
  const std::lock_guard calling{shared_->function_mutex};
  shared_->function = nullptr;
}

} // namespace caf_gossip::net
