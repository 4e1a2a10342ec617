# shellcheck shell=bash
# A fleet goes from the last release to this one and back, one node at a time, with its configuration, pause and history.

# usage: switch_package SERVER PACKAGE
switch_package() {
  local version
  version=$(on "$1" sh -c "dpkg-deb --field $2 Version")
  on "$1" sh -c "dpkg --force-confold --install $2" >/dev/null 2>&1
  unit "$1" restart
  eventually mentions "$1 +\\Q$version\\E " coordinator "$1" status
}

check_fleet() {
  local server
  for server in web1 web2; do
    cmp configuration "$WORK/$server$CONFIGURATION"
    coordinator "$server" trigger -q --wait quick
    mentions 'long +paused' coordinator "$server" status
    mentions succeeded coordinator "$server" runs long
  done
}

each_server purge_package
for server in web1 web2; do
  on "$server" dpkg --install /previous/last.deb >/dev/null
done
configure
cp "$WORK/web1$CONFIGURATION" configuration
start_long_job
finish_long_job
coordinator web1 pause long >/dev/null

for package in '/dist/*.deb' /previous/last.deb; do
  for server in web1 web2; do
    switch_package "$server" "$package"
    check_fleet
  done
done
prints web1 cat long
prints 8 grep -c . quick
each_server purge_package
