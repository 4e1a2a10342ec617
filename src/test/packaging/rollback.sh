# shellcheck shell=bash
# The steps of the rollback procedures.

# usage: switch_package SERVER PACKAGE VERSION
switch_package() {
  on "$1" sh -c "dpkg --force-confold --install $2" >/dev/null 2>&1
  unit "$1" restart
  eventually mentions "$1 +\\Q$3\\E " coordinator "$1" status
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

# usage: install_old_package SERVER VERSION
install_old_package() {
  purge_package "$1"
  on "$1" dpkg --install "/previous/$2.deb" >/dev/null
}

# usage: upgrade_and_roll_back VERSION
# A fleet goes from VERSION to this release and back, one node at a time, with its configuration, pause and history.
upgrade_and_roll_back() {
  local server
  each_server install_old_package "$1"
  configure
  cp "$WORK/web1$CONFIGURATION" configuration
  start_long_job
  finish_long_job
  coordinator web1 pause long >/dev/null

  for server in web1 web2; do
    switch_package "$server" '/dist/*.deb' "$(dpkg-deb --field "$WORK"/dist/*.deb Version)"
    check_fleet
  done
  for server in web1 web2; do
    switch_package "$server" "/previous/$1.deb" "$1"
    check_fleet
  done
  prints web1 cat long
  prints 8 grep -c . quick
  each_server purge_package
}
