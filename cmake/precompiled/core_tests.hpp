/// Precompiled for the tests of the core.
#pragma once

#include "tests/support/shown_values.hpp"
// The header above must precede every assertion.
#include "tests/support/membership/coordinator_fixture.hpp"
#include "tests/support/state/gossiper_fixture.hpp"
