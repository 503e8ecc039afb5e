#!/usr/bin/env bash
# What a new user does with the packages in /tmp. scripts/package --check runs it in a fresh Debian.
set -euo pipefail
cd /tmp
export DEBIAN_FRONTEND=noninteractive
apt-get update -qq
install_packages() { apt-get install -qq "$@" >install.log 2>&1 || { cat install.log; exit 1; }; }
purge_packages() { apt-get purge -qq "$@" >remove.log 2>&1 || { cat remove.log; exit 1; }; }

# The cluster library alone.
install_packages ./libcaf-gossip-cluster*.deb
for package in libsqlite3-0 libsqlite3-dev libpq5; do
  if dpkg --status $package >/dev/null 2>&1; then
    echo "the cluster packages must not depend on $package"
    exit 1
  fi
done
g++ cluster_program.cpp -o cluster_program $(pkg-config --cflags --libs caf_gossip-cluster)
./cluster_program
# A user's own package must find its dependency.
mkdir debian && touch debian/control
dpkg-shlibdeps -O cluster_program 2>/dev/null | grep 'libcaf-gossip-cluster[0-9.]* (>= '
purge_packages 'libcaf-gossip*'

# The rest is an upgrade. Up to 0.7.0 a library package owns the license file without a version, and
# up to 0.6.0 libcaf-gossip-dev has the files of libcaf-gossip-cluster-dev.
build_stand_in() { # <directory> <package> <version>
  install -d "$1/DEBIAN"
  printf '%s\n' "Package: $2" "Version: $3" "Architecture: $(dpkg --print-architecture)" "Maintainer: none" \
    "Description: stand-in" >"$1/DEBIAN/control"
  dpkg-deb --build "$1" >/dev/null
}
install -D -m 644 /dev/null previous/usr/share/doc/caf_gossip/LICENSE
build_stand_in previous libcaf-gossip0.6 0.6.0
dpkg-deb --extract libcaf-gossip-cluster-dev_*.deb previous-dev
ln -s libcaf_gossip_actors.so.0.6 "previous-dev/usr/lib/$(g++ -print-multiarch)/libcaf_gossip_actors.so"
build_stand_in previous-dev libcaf-gossip-dev 0.6.0~stand-in
install_packages ./previous.deb ./previous-dev.deb

install_packages ./libcaf-gossip-cluster*.deb ./libcaf-gossip[0-9]*.deb ./libcaf-gossip-dev_*.deb ./caf-gossip-tools_*.deb
if ldconfig 2>&1 | grep gossip; then
  exit 1
fi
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
# A handwritten link line, which names none of the libraries that were split off.
for name in program sqlite_program; do
  g++ -std=c++20 -I/usr/include/caf_gossip-0 $name.cpp -o handwritten -lcaf_gossip_sqlite -lcaf_gossip_actors \
    -lcaf_gossip_net -lcaf_gossip_wire -lcaf_gossip_core -lcaf_core -lcaf_io -lsqlite3
  ./handwritten
done
g++ unit_test.cpp -o unit_test $(pkg-config --cflags --libs caf_gossip-test-kit)
./unit_test
install_packages ./libcaf-gossip-postgres*.deb
g++ postgres_program.cpp -o postgres_program $(pkg-config --cflags --libs caf_gossip-postgres)
./postgres_program
gossip_store --version
for package in ./*caf-gossip*.deb; do
  test -s "/usr/share/doc/$(dpkg-deb --field "$package" Package)/copyright"
done
systemd-analyze --version >/dev/null 2>&1 && systemd-analyze verify gossipd.service

purge_packages 'libcaf-gossip*' caf-gossip-tools
left=$(find /usr /etc -name '*gossip*' -not -path '*/doc/*')
[[ -z $left ]] || { echo "left behind: $left"; exit 1; }
echo "package: installed, used and removed"
