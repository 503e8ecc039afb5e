#include "actors/entities/messages/untraced_message.hpp"

#include <string>

#include "actors/entities/messages/type_ids.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"

namespace caf_gossip {

caf::message without_trace_context(const caf::mailbox_element& message) {
  const auto& content = message.content();
  if (content.size() > 1 && content.match_element<traced_header>(0))
    return compat::concat_copies(caf::make_message(content.get_as<traced_header>(0).header),
                                 compat::without_first(compat::copy_content(message)));
  if (content.match_elements<keyed_request, std::string>())
    return caf::make_message(content.get_as<keyed_request>(0));
  if (content.match_elements<keyed_request, call_origin, std::string>())
    return caf::make_message(content.get_as<keyed_request>(0), content.get_as<call_origin>(1));
  if (content.match_elements<keyed_request, std::string, bool>())
    return caf::make_message(content.get_as<keyed_request>(0), content.get_as<bool>(2));
  if (content.match_elements<keyed_request, call_origin, std::string, bool>())
    return caf::make_message(content.get_as<keyed_request>(0), content.get_as<call_origin>(1),
                             content.get_as<bool>(3));
  return {};
}

} // namespace caf_gossip
