#include "actors/cluster/admin/log/loss_output.hpp"

#include "actors/cluster/admin/log/event_writer.hpp"
#include "actors/cluster/admin/log/line_output.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

void write_loss(const config& cfg, const std::string& text) {
  if (auto log = line_output::open(cfg.log_file, cfg.log_format == "json"))
    write_log_line(*log, "input_refused", text);
  else
    line_output::open("stderr")->write("caf_gossip: node " + in_quotes(cfg.node_id) + ": "
                                       + without_controls(text));
}

} // namespace caf_gossip::detail
