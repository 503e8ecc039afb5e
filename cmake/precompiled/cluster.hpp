/// Precompiled for the cluster library: the headers that most of its units read.
#pragma once

#include <filesystem>
#include <future>
#include <random>
#include <sstream>

#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/common/error.hpp"
#include "actors/cluster/common/messages.hpp"
#include "actors/cluster/common/state/shared_gossiper.hpp"
#include "actors/cluster/common/type_ids.hpp"
#include "caf_gossip/member_access.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
