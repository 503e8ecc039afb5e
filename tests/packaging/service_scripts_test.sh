#!/usr/bin/env bash
# What the scripts of the Debian package let systemd do, and what is left. A stand-in for systemd
# writes down its orders. All happens in a namespace with folders of its own.
set -euo pipefail
scripts=$(cd "$(dirname "$0")/../../packaging/debian" && pwd)
if [[ ${1:-} != inside ]]; then
  namespaces=(--mount)
  unshare --mount true 2>/dev/null || namespaces+=(--map-root-user)
  if ! failure=$(unshare "${namespaces[@]}" true 2>&1); then
    echo "skipped: ${0##*/}: it needs unshare (Debian package util-linux), and root or user namespaces; $failure"
    exit 77
  fi
  exec unshare "${namespaces[@]}" "$0" inside
fi
for folder in /run /var/lib /var/log; do mount -t tmpfs none "$folder"; done
mkdir -p /run/systemd/system /run/programs /var/lib/gossipd /var/log/gossipd
for program in systemctl deb-systemd-invoke deb-systemd-helper useradd getent; do
  printf '#!/bin/sh\necho "%s $*" >>/run/orders\n' "$program" >"/run/programs/$program"
  chmod +x "/run/programs/$program"
done
export PATH=/run/programs:$PATH

# expect SCRIPT ARGUMENT... -- ORDER: the script gives the last order; "no ORDER": it does not.
expect() {
  local order=${*: -1}
  : >/run/orders
  sh "$scripts/$1" "${@:2:$#-3}"
  if [[ $order == no\ * ]]; then
    ! grep -qF "${order#no }" /run/orders
  else
    grep -qxF "$order" /run/orders
  fi || { echo "$*: $(cat /run/orders)"; exit 1; }
}

expect postinst configure "" -- "no deb-systemd-invoke"
expect prerm upgrade 2 -- "no deb-systemd-invoke"
expect postinst configure 1 -- "deb-systemd-invoke restart gossipd.service"
expect prerm remove -- "deb-systemd-invoke stop gossipd.service"
expect postrm remove -- "deb-systemd-helper mask gossipd.service"
[[ -d /var/lib/gossipd ]] || { echo "remove has taken the state"; exit 1; }
expect postrm purge -- "deb-systemd-helper purge gossipd.service"
[[ ! -e /var/lib/gossipd && ! -e /var/log/gossipd ]] || { echo "purge has left folders"; exit 1; }
for line in {Runtime,Logs,State}Directory=gossipd; do
  grep -qx "$line" "$scripts/../gossipd.service" || { echo "the unit lacks $line"; exit 1; }
done
echo "the service is restarted, stopped and purged"
