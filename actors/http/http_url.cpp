#include "actors/http/http_url.hpp"

#include <locale>
#include <memory>

#include <boost/algorithm/string/case_conv.hpp>
#include <curl/curl.h>

#include "caf_gossip/base/authority.hpp"

namespace caf_gossip::detail {

std::optional<http_url> parse_http_url(const std::string& text) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url{curl_url(), curl_url_cleanup};
  if (curl_url_set(url.get(), CURLUPART_URL, text.c_str(), CURLU_DISALLOW_USER) != CURLUE_OK)
    return std::nullopt;
  // Returns "" for a missing part.
  const auto part = [&url](CURLUPart name, const std::string& prefix = {}) {
    char* value = nullptr;
    curl_url_get(url.get(), name, &value, CURLU_DEFAULT_PORT);
    const std::unique_ptr<char, decltype(&curl_free)> owner{value, curl_free};
    return owner ? prefix + value : std::string{};
  };
  const auto scheme = part(CURLUPART_SCHEME);
  auto host = boost::algorithm::to_lower_copy(part(CURLUPART_HOST), std::locale::classic());
  if (host.ends_with(']'))
    host.insert(host.size() - 1, part(CURLUPART_ZONEID, "%"));
  const auto address = host + part(CURLUPART_PORT, ":");
  const auto server = parse_authority(address);
  if ((scheme != "http" && scheme != "https") || !part(CURLUPART_FRAGMENT).empty() || !server
      || !is_reachable(*server))
    return std::nullopt;
  return http_url{{address, scheme == "https"}, part(CURLUPART_PATH) + part(CURLUPART_QUERY, "?")};
}

std::string origin_text(const http_origin& origin) {
  return (origin.is_https ? "https://" : "http://") + origin.address;
}

} // namespace caf_gossip::detail
