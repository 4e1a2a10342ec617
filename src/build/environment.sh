# shellcheck shell=bash
# Separates the tests and tools from the caller's shell settings. The POM removes the variables that Maven still needs.

# In other locales, a JVM cannot open every path or print every character, and system errors are translated.
export LC_ALL=C.UTF-8
unset LANGUAGE

# These would point the nodes and commands at the caller's own fleet.
unset "${!COORDINATOR_@}" "${!INDEXER_@}" NOTIFY_SOCKET

# A node warns about files that other users can write, and some tests read files as another user.
umask 022
