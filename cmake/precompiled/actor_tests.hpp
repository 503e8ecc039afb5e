/// Precompiled for the actor tests.
#pragma once

#include "tests/support/shown_values.hpp"
// The header above must precede every assertion.
#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"
