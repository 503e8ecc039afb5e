/// `leave_on_return` and `wait_for_signal`, together with the whole facade.
#pragma once

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/program_end.hpp"
