#include "tools/gossipctl/completion.hpp"

#include <algorithm>
#include <sstream>
#include <string_view>
#include <vector>

namespace caf_gossip::tools {

namespace {

using words = std::vector<std::string>;

std::string joined(const words& all, std::string_view separator) {
  std::string result;
  for (const auto& one : all)
    result.append(result.empty() ? "" : separator).append(one);
  return result;
}

std::vector<const CLI::App*> commands_of(const CLI::App& of) {
  return of.get_subcommands([](const CLI::App*) { return true; });
}

words names_of(const CLI::App& of) {
  words result;
  for (const auto* one : commands_of(of))
    result.push_back(one->get_name());
  return result;
}

/// Commands behind which a member stands.
words commands_with_member(const CLI::App& of) {
  words result;
  for (const auto* one : commands_of(of))
    if (one->get_option_no_throw("ID") != nullptr)
      result.push_back(one->get_name());
  return result;
}

/// Returns the options behind which a value stands, as "-a".
words options_with_value(const CLI::App& of) {
  words result;
  for (const auto* one : of.get_options()) {
    if (one->get_positional() || one->get_items_expected_min() == 0)
      continue;
    for (const auto& name : one->get_snames())
      result.push_back("-" + name);
    for (const auto& name : one->get_lnames())
      result.push_back("--" + name);
  }
  return result;
}

/// The same as patterns of "--address=VALUE".
words options_with_equals(const CLI::App& of) {
  words result;
  for (const auto& one : options_with_value(of))
    if (one.starts_with("--"))
      result.push_back(one + "=*");
  return result;
}

/// Returns the options of all commands behind which a value stands.
words options_of_commands(const CLI::App& of) {
  words result;
  for (const auto* one : commands_of(of))
    for (auto& option : options_with_value(*one))
      if (std::find(result.begin(), result.end(), option) == result.end())
        result.push_back(std::move(option));
  return result;
}

/// Prints the members that the node at the options before it knows. Shells would run what they find
/// in a name, so only plain ones are offered, and no part of another one. A label with the key
/// "id" is indented further.
constexpr std::string_view print_member_ids =
    R"sh( --json members 2>/dev/null | sed -nE 's/^ {4}"id": "([A-Za-z0-9._:-]+)",?$/\1/p')sh";

/// The words on the line are read as the program does: options may stand everywhere, and those that
/// say which node is meant also hold for the question who its members are.
std::string for_bash(const CLI::App& program) {
  std::ostringstream out;
  out << R"(_gossipctl() {
  local line=${COMP_LINE:0:COMP_POINT} all=() node=() command= offered= i
  read -ra all <<< "$line"
  [[ $line == *[[:space:]] ]] && all+=('')
  local last=$((${#all[@]} - 1))
  for ((i = 1; i < last; ++i)); do
    case ${all[i]} in
      )"
      << joined(options_with_value(program), "|") << R"()
        node+=("${all[i]}" "${all[i + 1]/#\~/$HOME}"); ((++i)) ;;
      )"
      << joined(options_of_commands(program), "|") << R"() ((++i)) ;;
      )"
      << joined(options_with_equals(program), "|") << R"() node+=("${all[i]}") ;;
      -*) ;;
      *) command+=" ${all[i]}" ;;
    esac
  done
  COMPREPLY=()
  ((i > last)) && return # the value of an option
  case $command in
    '') offered=')"
      << joined(names_of(program), " ") << "' ;;\n";
  for (const auto* one : commands_of(program))
    if (const auto nested = names_of(*one); !nested.empty())
      out << "    ' " << one->get_name() << "') offered='" << joined(nested, " ") << "' ;;\n";
  out << "    ' " << joined(commands_with_member(program), "'|' ")
      << "') offered=$(\"$1\" \"${node[@]}\"" << print_member_ids << R"() ;;
  esac
  COMPREPLY=($(compgen -W "$offered" -- "${all[last]}"))
  # Bash replaces only what stands behind the last colon.
  [[ $COMP_WORDBREAKS == *:* ]] && COMPREPLY=("${COMPREPLY[@]#"${all[last]%"${all[last]##*:}"}"}")
}
complete -F _gossipctl gossipctl
)";
  return out.str();
}

/// Returns the commands as "'name:help' 'name:help'".
std::string described(const CLI::App& of) {
  std::string result;
  for (const auto* one : commands_of(of))
    result += " '" + one->get_name() + ":" + one->get_description() + "'";
  return result;
}

std::string for_zsh(const CLI::App& program) {
  std::ostringstream out;
  out << R"(#compdef gossipctl
local -a node offered
local command= i
for ((i = 2; i < CURRENT; ++i)); do
  case $words[i] in
    )" << joined(options_with_value(program), "|")
      << R"() node+=($words[i] ${(Q)words[i + 1]/#\~/$HOME}); ((++i)) ;;
    )" << joined(options_of_commands(program), "|")
      << R"() ((++i)) ;;
    )" << joined(options_with_equals(program), "|")
      << R"() node+=($words[i]) ;;
    -*) ;;
    *) command+=" $words[i]" ;;
  esac
done
((i > CURRENT)) && { _files; return }
case $command in
  '') offered=()"
      << described(program) << " ); _describe command offered ;;\n";
  for (const auto* one : commands_of(program))
    if (!commands_of(*one).empty())
      out << "  ' " << one->get_name() << "') offered=(" << described(*one)
          << " ); _describe command offered ;;\n";
  out << "  ' " << joined(commands_with_member(program), "'|' ")
      << "') offered=(${(f)\"$($words[1] $node" << print_member_ids
      << ")\"}); compadd -a offered ;;\nesac\n";
  return out.str();
}

std::string for_fish(const CLI::App& program) {
  std::ostringstream out;
  out << R"(# Prints the commands on the line, or with "node" the options that say which node is meant.
function __gossipctl_read
  set -l all (commandline -opc)
  set -l node
  set -l command
  set -e all[1]
  while set -q all[1]
    switch $all[1]
      case )"
      << joined(options_with_value(program), " ") << R"(
        set -a node $all[1..2]
        set -e all[1]
      case )"
      << joined(options_of_commands(program), " ") << R"(
        set -e all[1]
      case ')"
      << joined(options_with_equals(program), "' '") << R"('
        set -a node $all[1]
      case '-*'
      case '*'
        set -a command $all[1]
    end
    set -e all[1]
  end
  test "$argv" = node; and printf '%s\n' $node; or echo "$command"
end
function __gossipctl_members
  gossipctl (__gossipctl_read node))"
      << print_member_ids << "\nend\ncomplete -c gossipctl -f\n";
  for (const auto& option : options_with_value(program))
    out << "complete -c gossipctl -r -" << (option.starts_with("--") ? "l " : "s ")
        << option.substr(option.find_first_not_of('-')) << '\n';
  const auto add = [&](const std::string& before, const CLI::App& of) {
    for (const auto* one : commands_of(of))
      out << "complete -c gossipctl -f -n 'test (__gossipctl_read) = \"" << before << "\"' -a "
          << one->get_name() << " -d '" << one->get_description() << "'\n";
  };
  add("", program);
  for (const auto* one : commands_of(program))
    add(one->get_name(), *one);
  out << "complete -c gossipctl -f -n 'contains -- (__gossipctl_read) "
      << joined(commands_with_member(program), " ") << "' -a '(__gossipctl_members)'\n";
  return out.str();
}

} // namespace

std::string completion(const CLI::App& program, const std::string& shell) {
  return shell == "bash"  ? for_bash(program)
         : shell == "zsh" ? for_zsh(program)
                          : for_fish(program);
}

} // namespace caf_gossip::tools
