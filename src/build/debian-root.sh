# shellcheck shell=bash
# Creates disposable Debian systems, and contains the processes that use them.

# usage: create_debian_root DIRECTORY CACHE PACKAGE,… [MMDEBSTRAP-OPTION…]
# Creates DIRECTORY/root with the host's Debian release and these packages, and keeps an archive of it in CACHE.
create_debian_root() {
  local directory=$1 archives=$2 packages=$3 suite mirror cached
  # shellcheck source=/dev/null
  suite=$(. /etc/os-release && echo "$VERSION_CODENAME")
  cached=$archives/debian-$suite-$(sha256sum <<<"${*:3}" | cut -c1-8).tar
  if [ -f "$cached" ]; then
    tar --extract --numeric-owner --file "$cached" --directory "$directory"
    return
  fi
  # shellcheck disable=SC2016 # apt expands the field
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' "Release: $suite" | sed -n 1p)
  mmdebstrap --variant=apt --dpkgopt=force-unsafe-io "--include=$packages" "${@:4}" "$suite" "$directory/root" \
    "deb $mirror $suite main"
  mkdir -p "$archives"
  tar --create --numeric-owner --file "$cached.${directory##*.}" --directory "$directory" root
  mv "$cached.${directory##*.}" "$cached"
}

# usage: isolated [UNSHARE-OPTION…] COMMAND…
# Everything that the command starts or mounts disappears with its namespaces.
isolated() {
  unshare --pid --mount-proc --kill-child "$@" &
  wait $!
}

# Kills the isolated command, if it still runs. Signals are ignored from then on, so that the cleanup completes.
stop_isolated() {
  local job
  trap '' INT TERM HUP
  for job in $(jobs -pr); do
    # If its child is killed, unshare exits only after all processes in the namespace are gone.
    kill -KILL "$(pgrep --parent "$job" || echo "$job")" 2>/dev/null || true
  done
  wait 2>/dev/null
}
