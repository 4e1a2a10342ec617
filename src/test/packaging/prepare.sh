#!/usr/bin/env bash
# usage: prepare.sh DIRECTORY [PROCEDURE...]
# The part of scripts/test-packages that needs the network. Creates $WORK/root, $WORK/dist and $WORK/previous.
set -euo pipefail
last_release=558bfb43 # 1.2.0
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

needs_last_release() {
  local procedure
  for procedure in "${procedures[@]}"; do
    ! grep -qF /previous/ "$PROJECT/src/test/packaging/procedures/$procedure.sh" || return 0
  done
  [ "${#procedures[@]}" = 0 ]
}

provide_last_release() {
  local cached=$cache/$last_release.deb source=$WORK/source
  mkdir "$WORK/previous"
  needs_last_release || return 0
  if [ ! -f "$cached" ]; then
    mkdir "$source"
    git -C "$PROJECT" archive "$last_release" | tar --extract --directory "$source"
    # Static analysis takes most of the build time and does not change the classes.
    sed -i '/-Xplugin:ErrorProne/d; /-Werror/d' "$source/pom.xml"
    MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" "$source/scripts/package"
    install -D -m 644 "$source"/target/dist/*.deb "$cached.${WORK##*.}"
    mv "$cached.${WORK##*.}" "$cached"
  fi
  install -m 644 "$cached" "$WORK/previous/last.deb"
}

export TMPDIR=$WORK
chmod 711 "$WORK" # apt downloads as its own user
declare -A steps
for step in bootstrap_root provide_current_release provide_last_release; do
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
