# Remembers for which inputs a step has passed. .ci/run sources this file.
#
# A pass is the file build/ci/passes/<step>/<digest of the step's inputs>. It has the commit, and a line for each
# seed. The inputs are:
# - the files that the step lists, as they are in the working tree: with untracked files, without ignored ones;
# - each file that no step lists, so that a forgotten path costs time and hides no fault;
# - the output of each function that the step lists as @function;
# - the step's function and all functions that it calls, the settings of all steps, and the toolchain.
# shellcheck shell=bash disable=SC2154  # .ci/run sets logs, inputs_of and step_functions, and steps.sh common_settings

passes=$logs/passes
snapshot=$logs/snapshot.$$ # of this process, because a dry run may start beside a real one
trap 'rm -f "$snapshot"' EXIT

# Records the working tree in an index of our own, which changes neither the user's index nor the object store.
# Sets digest_of_tree, which stays empty outside a git repository.
take_snapshot() {
  local previous=$digest_of_tree inputs
  git rev-parse --git-dir &>/dev/null || return 0
  rm -f "$snapshot"
  git ls-files -z --cached --others --exclude-standard \
    | GIT_INDEX_FILE=$snapshot git update-index -z --add --remove --info-only --stdin
  tools=$(toolchain)
  digest_of_tree=$(files_in_snapshot . | digest)
  if [[ $digest_of_tree != "$previous" ]]; then
    unlisted_files=$(comm -23 <(files_in_snapshot . | sort) <(printf '%s\n' "${inputs_of[@]}" | sort -u \
      | while read -ra inputs; do files_in_snapshot "${inputs[@]}"; done | sort -u))
  fi
}

files_in_snapshot() { # <input>...; prints the mode, hash and name of each file
  local input pathspecs=()
  for input in "$@"; do [[ $input == @* ]] || pathspecs+=("$input"); done
  if ((${#pathspecs[@]})); then GIT_INDEX_FILE=$snapshot git ls-files --stage -- "${pathspecs[@]}"; fi
}

definition_of() { # <function>
  local pending=("$1") name text
  local -A seen=()
  while ((${#pending[@]})); do
    name=${pending[-1]}
    unset 'pending[-1]'
    if [[ -z ${seen[$name]:-} && $step_functions == *" $name "* ]]; then
      seen[$name]=1
      text=$(declare -f "$name")
      echo "$text"
      read -ra pending <<<"${pending[*]} ${text//[^a-zA-Z0-9_]/ }"
    fi
  done
}

toolchain() {
  printf '%s\n' "${CXX:-}" "${CXXFLAGS:-}" "${LDFLAGS:-}" "${CMAKE_PREFIX_PATH:-}" "${CAF_GOSSIP_POSTGRES_BIN:-}"
  type -P "${CXX:-c++}" clang++ g++ cmake | xargs -r stat -L -c '%n %s %Y' || true
}

digest() {
  sha256sum | cut -d ' ' -f 1
}

digest_of_inputs() { # <step>; after take_snapshot
  local inputs input
  read -ra inputs <<<"${inputs_of[$1]}"
  {
    files_in_snapshot "${inputs[@]}"
    printf '%s\n' "$unlisted_files" "$tools" "${common_settings:-}"
    for input in "${inputs[@]}"; do [[ $input != @* ]] || "${input#@}"; done
    definition_of "$(function_of "$1")"
  } | digest
}

keep_pass() { # <step> <digest>
  mkdir -p "$passes/$1"
  {
    echo "at $(git rev-parse --short HEAD)$([[ -z $(git status --porcelain) ]] || echo ' with uncommitted changes')"
    sed -n '/^seed: /s/^/  | /p' "$logs/$1.log"
  } >"$passes/$1/$2"
}

find_pass() { # <step> <digest>; prints the pass
  cat "$passes/$1/$2" 2>/dev/null
}

forget_passes() { # <step> [<digest>]
  rm -rf "${passes:?}/$1/${2:-}"
}
