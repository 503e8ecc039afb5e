#!/usr/bin/env bash
# What a new user does with the packages in /tmp. scripts/package --check runs it in a fresh Debian.
set -euo pipefail
cd /tmp
export DEBIAN_FRONTEND=noninteractive
apt-get update -qq
install_packages() { apt-get install -qq "$@" >install.log 2>&1 || { cat install.log; exit 1; }; }

# The library package of the previous minor version owns the same license file.
IFS=. read -r major minor _ <<<"$(dpkg-deb --field libcaf-gossip[0-9]*.deb Version)"
previous=$major.$((minor - 1))
install -D -m 644 /dev/null previous/usr/share/doc/caf_gossip/LICENSE
install -d previous/DEBIAN
printf '%s\n' "Package: libcaf-gossip$previous" "Version: $previous.0" "Architecture: all" "Maintainer: none" \
  "Description: stand-in" >previous/DEBIAN/control
dpkg-deb --build previous >/dev/null
install_packages ./previous.deb

install_packages ./libcaf-gossip[0-9]*.deb ./libcaf-gossip-dev_*.deb ./caf-gossip-tools_*.deb
if dpkg --status libpq5 >/dev/null 2>&1; then
  echo "only the PostgreSQL packages may depend on libpq"
  exit 1
fi

# Three nodes, of which the last one is killed.
gossipd --gossip.node-id=a --gossip.port=4711 >a.log 2>&1 &
for id in b c; do
  gossipd --gossip.node-id=$id --gossip.port=0 --gossip.seeds='["127.0.0.1:4711"]' \
    --gossip.admin-address=127.0.0.1:0 >$id.log 2>&1 &
done
last=$!
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
gossipctl wait --members 3 --converged || { cat ./?.log; exit 1; }
gossipctl members
kill -9 $last
timeout 30 sh -c "until gossipctl member c | grep 'c is dead'; do sleep 0.1; done"
kill $(jobs -p) 2>/dev/null || true
wait || true

# A program of the user's own.
g++ program.cpp -o program $(pkg-config --cflags --libs caf_gossip)
./program
g++ unit_test.cpp -o unit_test $(pkg-config --cflags --libs caf_gossip-test-kit)
./unit_test
install_packages ./libcaf-gossip-postgres*.deb
g++ postgres_program.cpp -o postgres_program $(pkg-config --cflags --libs caf_gossip-postgres)
./postgres_program
gossip_store --version
systemd-analyze --version >/dev/null 2>&1 && systemd-analyze verify gossipd.service

apt-get purge -qq 'libcaf-gossip*' caf-gossip-tools >remove.log 2>&1 || { cat remove.log; exit 1; }
left=$(find /usr /etc -name '*gossip*' -not -path '*/doc/*')
[[ -z $left ]] || { echo "left behind: $left"; exit 1; }
echo "package: installed, used and removed"
