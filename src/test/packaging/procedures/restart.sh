# shellcheck shell=bash
# A restart hands a running job off.

configure
start_long_job
unit web1 restart
eventually prints 'web1\nweb[12]' cat long
finish_long_job
mentions 'web1 .* interrupted' coordinator web1 runs long
prints 'OK.*' coordinator web1 status --check
