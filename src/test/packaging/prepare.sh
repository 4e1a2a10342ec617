#!/usr/bin/env bash
# usage: prepare.sh DIRECTORY [PROCEDURE...]
# The part of scripts/test-packages that needs the network. Creates $WORK/root, $WORK/dist and $WORK/previous.
set -euo pipefail
procedures=("${@:2}")
cache=${RELEASE_CACHE:-$PROJECT/target/releases}
# shellcheck source=src/build/debian-root.sh
. "$PROJECT/src/build/debian-root.sh"

bootstrap_root() {
  local packages=apache2-utils,ca-certificates,cron,curl,dbus,jq,needrestart,nginx-light,php-cli,procps
  packages+=,sudo,systemd-sysv,tzdata
  create_debian_root "$WORK" "$cache" "$packages"
}

provide_current_release() {
  if [ -z "$1" ]; then
    git clone --quiet "$PROJECT" "$WORK/clone"
    "$WORK/clone/scripts/package"
  fi
  cp -R "${1:-$WORK/clone/target/dist}/." "$WORK/dist"
  rm -rf "$WORK/clone"
  (cd "$WORK/dist" && sha256sum --check --quiet SHA256SUMS)
  lintian --allow-root --fail-on error "$WORK"/dist/*.deb
}

# usage: provide_release VERSION COMMIT
provide_release() {
  local cached=$cache/$2.deb source=$WORK/source-$1
  if [ ! -f "$cached" ]; then
    mkdir "$source"
    git -C "$PROJECT" archive "$2" | tar --extract --directory "$source"
    # Static analysis takes most of the build time and does not change the classes.
    sed -i '/-Xplugin:ErrorProne/d; /-Werror/d' "$source/pom.xml"
    MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" "$source/scripts/package"
    install -D -m 644 "$source"/target/dist/*.deb "$cached.${WORK##*.}"
    mv "$cached.${WORK##*.}" "$cached"
  fi
  install -D -m 644 "$cached" "$WORK/previous/$1.deb"
}

# usage: is_needed VERSION
is_needed() {
  local procedure
  for procedure in "${procedures[@]}"; do
    ! grep -qF "$1" "$PROJECT/src/test/packaging/procedures/$procedure.sh" || return 0
  done
  [ "${#procedures[@]}" = 0 ]
}

provide_previous_releases() {
  mkdir "$WORK/previous"
  ! is_needed 0.3.0 || provide_release 0.3.0 27bf61d7
  ! is_needed 1.0.0 || provide_release 1.0.0 ac0e0866
  ! is_needed 1.1.0 || provide_release 1.1.0 9f80b0a9
}

export TMPDIR=$WORK
chmod 711 "$WORK" # apt downloads as its own user
declare -A steps
for step in bootstrap_root provide_current_release provide_previous_releases; do
  "$step" "${1:-}" >"$WORK/$step.log" 2>&1 &
  steps[$step]=$!
done
for step in "${!steps[@]}"; do
  if ! wait "${steps[$step]}"; then
    tail -n 50 "$WORK/$step.log"
    echo "FAILED: $step" >&2
    exit 1
  fi
done
chmod 700 "$WORK"
