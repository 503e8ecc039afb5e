#include "tools/gossipctl/members.hpp"

#include <algorithm>
#include <iostream>
#include <stdexcept>

#include <nlohmann/json.hpp>

#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

json labels_in(const json& member) {
  return member.value("labels", json::object());
}

bool passes_filter(const json& member, const member_filter& filter) {
  const auto has = [](const json& texts, const std::string& text) {
    return std::find(texts.begin(), texts.end(), json(text)) != texts.end();
  };
  const auto labels = label_texts(labels_in(member));
  return (filter.role.empty() || has(member.value("roles", json::array()), filter.role))
         && std::ranges::all_of(filter.labels, [&](const auto& text) { return has(labels, text); });
}

/// The same order as `member_access::oldest`. The list is empty if no member is up or suspect.
json keep_oldest(const json& members) {
  json result = json::array();
  for (const auto& member : members)
    if ((member.at("status") == "up" || member.at("status") == "suspect")
        && (result.empty() || member.at("incarnation") < result[0].at("incarnation")))
      result[0] = member;
  return result;
}

} // namespace

void list_members(const node& at, const member_filter& filter) {
  json selected = json::array();
  // Programs count the members. People also want to know who is missing.
  for (const auto& member : at.get(at.as_json ? "/v1/members" : "/v1/members?dead=true"))
    if (passes_filter(member, filter))
      selected.push_back(member);
  if (filter.only_oldest)
    selected = keep_oldest(selected);
  if (at.as_json) {
    std::cout << selected.dump(2) << '\n';
  } else {
    for (auto& member : selected)
      member["oldest"] = member.value("oldest", false) ? "yes" : "";
    std::cout << table(for_people(selected), {"id", "status", "address", "incarnation", "cause",
                                              "zone", "roles", "oldest", "labels"});
  }
  if (const auto why_not = why_not_ready(at.get("/v1/node")); !why_not.empty())
    std::cerr << "gossipctl: " << why_not << '\n';
}

void show_labels(const node& at) {
  const auto self = at.get("/v1/node");
  for (const auto& member : at.get("/v1/members")) {
    if (member.at("id") != self.at("id"))
      continue;
    if (at.as_json)
      std::cout << labels_in(member).dump(2) << '\n';
    else
      for (const auto& text : label_texts(labels_in(member)))
        std::cout << text_of(text) << '\n';
    return;
  }
  throw std::runtime_error{"this node is not a member, so it has published no labels"};
}

void change_labels(const node& at, const std::string& action,
                   const std::vector<std::string>& arguments) {
  std::string form;
  for (const auto& argument : arguments)
    form.append(action).append("=").append(encode_url(argument)).append("&");
  const auto response = at.connect().ask("POST", "/v1/labels", form);
  if (response.status == 404)
    throw std::runtime_error{"the node is too old for labels; upgrade it"};
  at.require(response);
}

} // namespace caf_gossip::tools
