#!/usr/bin/env bash
# scripts/format refuses a clang-format that would format differently.
set -euo pipefail
programs=$(mktemp -d)
trap 'rm -rf "$programs"' EXIT
printf '#!/bin/sh\necho "clang-format version 19.1.7"\n' >"$programs/clang-format-14"
chmod +x "$programs/clang-format-14"
if said=$(PATH=$programs:$PATH "$(dirname "$0")/../../scripts/format" --check 2>&1); then
  echo "version 19 was taken"
  exit 1
fi
grep "formatted by version 14" <<<"$said"
