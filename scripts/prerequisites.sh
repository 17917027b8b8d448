#!/usr/bin/env bash
# Lists all missing prerequisites before a build or download starts. This script must run on the Bash 3.2 of macOS.
# Usage: prerequisites.sh demo|demo-all|test
# The tests can run without the sandbox, so a missing sandbox is only a warning for them, unless TEST_REQUIRE_TOOLS is set.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
PATH=$PATH:/usr/sbin:/sbin
group=$1 problems='' missing_programs=''

has_program() { command -v "$1" >/dev/null; }

add_problem() { problems="$problems"$'\n'"$1"$'\n'; }

require_programs() {
  local program
  for program in "$@"; do has_program "$program" || missing_programs="$missing_programs $program"; done
}

check_platform() {
  case $(uname -s)/$(uname -m) in
    Linux/x86_64 | Linux/aarch64) return ;;
    Linux/*) echo "Unsupported architecture $(uname -m): the demo and the tests need amd64 or arm64." ;;
    Darwin/*)
      echo "Cannot run the demo or the tests on macOS, because they need Linux namespaces. Open this folder in its dev container."
      echo "These commands run natively: make build, out/gitops-operator init etcd/orders, out/gitops-operator validate examples/repo"
      ;;
    *)
      echo "Cannot run the demo or the tests on $(uname -s), because they need Linux namespaces. Open this folder in its dev container."
      echo "On Windows, you can also run all commands, including the CLI, in WSL 2. To install it, run: wsl --install"
      ;;
  esac >&2
  exit 1
}

check_sdk() {
  [[ $'\n'$(dotnet --list-sdks 2>/dev/null) == *$'\n'11.0.* ]] && return
  case $family in
    ubuntu | fedora | arch) missing_programs="$missing_programs dotnet-sdk-11.0" ;;
    *) add_problem "Missing the .NET 11 SDK. To install it, follow https://learn.microsoft.com/dotnet/core/install/linux" ;;
  esac
}

# Which clients and host programs are required depends on the cache, the mirror and the distribution.
check_downloads() {
  local output groups="demo $group"
  [ "$group" != test ] || groups="sandbox test"
  [[ $group != test || -n ${SHELLCHECK:-} ]] || has_program shellcheck || groups="$groups shellcheck"
  # shellcheck disable=SC2086 # Each group is an argument.
  output=$(scripts/binaries.sh --check $groups 2>&1) && return
  add_problem "$output"
  # shellcheck disable=SC2046 # Each program is an argument.
  require_programs $(sed -En 's/.*: (bwrap|ip|curl|xz|zstd|unzip|npm|busybox|strace) is not installed$/\1/p' <<<"$output" | sort -u)
}

# Also creates a mount, a network device and a nested namespace, because some systems allow a namespace but forbid these operations.
check_sandbox() {
  local error probe='mount -t tmpfs tmpfs /run'
  has_program unshare && has_program mount || return
  ! has_program ip || probe="$probe && ip link add probe type bridge"
  ! has_program bwrap || probe="$probe && bwrap --unshare-pid --ro-bind / / --proc /proc true"
  error=$(unshare --user --map-root-user --net --mount --pid --fork --mount-proc sh -c "$probe" 2>&1) && return
  error="Cannot create the sandbox's Linux namespaces: $error"$'\n'"$(describe_namespace_fixes)"
  if [[ $group == test && -z ${TEST_REQUIRE_TOOLS:-} ]]; then
    printf 'Warning: the end-to-end scenarios and the other sandbox tests will be SKIPPED.\n%s\n\n' "$error" >&2
  else
    add_problem "$error"
  fi
}

describe_namespace_fixes() {
  local settings=user.max_user_namespaces=10000
  [ "$family" != ubuntu ] || settings=kernel.apparmor_restrict_unprivileged_userns=0
  [ "$(cat /proc/sys/kernel/unprivileged_userns_clone 2>/dev/null)" != 0 ] || settings=kernel.unprivileged_userns_clone=1
  echo "  - Allow user namespaces until the next reboot. This setting affects the whole host: sudo sysctl $settings"
  echo "  - Or open this folder in its dev container. Any other container needs the option --privileged."
}

find_package() {
  case $family/$1 in
    */bwrap) echo bubblewrap ;;
    fedora/ip) echo iproute ;;
    */ip) echo iproute2 ;;
    debian/xz | ubuntu/xz) echo xz-utils ;;
    debian/mount | ubuntu/mount) echo mount ;;
    */unshare | */nsenter | */setpriv | */setsid | */flock | */mount) echo util-linux ;;
    */awk) echo gawk ;;
    */find) echo findutils ;;
    */cmp) echo diffutils ;;
    *) echo "$1" ;;
  esac
}

describe_missing_programs() {
  local program packages command
  packages=$(for program in $missing_programs; do find_package "$program"; done | sort -u | tr '\n' ' ')
  case $family in
    debian | ubuntu) command="sudo apt-get update && sudo apt-get install" ;;
    fedora) command="sudo dnf install" ;;
    arch) command="sudo pacman -S" ;;
    suse) command="sudo zypper install" ;;
    *) command="Install these packages:" ;;
  esac
  printf 'Missing programs:%s\n  %s %s\n' "$missing_programs" "$command" "${packages% }"
}

check_platform
family=$(grep -sE '^ID(_LIKE)?=' "${OS_RELEASE_FILE:-/etc/os-release}" | grep -oE 'ubuntu|debian|fedora|arch|suse' | head -n 1)
require_programs git awk find tar gzip flock unshare nsenter setpriv setsid mount
[ "$group" != test ] || require_programs cmp
check_sdk
if has_program awk; then check_downloads; else require_programs bwrap ip curl; fi
check_sandbox
[ -z "$missing_programs" ] || add_problem "$(describe_missing_programs)"
[ -n "$problems" ] || exit 0
printf 'Some prerequisites are missing.\n%s' "$problems" >&2
exit 1
