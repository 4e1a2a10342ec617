# shellcheck shell=bash
# The manual's commands put the packaged nginx file, unchanged, in front of a node.

# usage: code_blocks LANGUAGE
code_blocks() {
  awk -v fence="\`\`\`$1" '
    /^## / { in_section = $0 == "## The dashboard" }
    /^```/ { in_code = $0 == fence; next }
    in_section && in_code' "$PROJECT/docs/team-access.md"
}

# usage: request PATH [CURL_OPTION...]
# Prints the status code.
request() {
  on web1 curl --silent --output /shared/body --write-out '%{http_code}' --cacert /shared/nginx.crt \
    --resolve jobs.example.com:443:127.0.0.1 "${@:2}" "https://jobs.example.com$1"
}

configure "$(code_blocks yaml)"
unit web1 start
eventually is_ready web1

# htpasswd would ask for the password on a terminal.
mentions 'Adding password for user alice' \
  on web1 bash -ec "$(code_blocks bash | sed 's/-cB \(.* alice\)/-cbB \1 secret/')"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 -subj /CN=jobs.example.com \
  -keyout nginx.key -out nginx.crt 2>/dev/null
cat >"$WORK/web1/etc/nginx/conf.d/coordinator.conf" <<NGINX
server {
    listen 127.0.0.1:443 ssl;
    server_name jobs.example.com;
    ssl_certificate /shared/nginx.crt;
    ssl_certificate_key /shared/nginx.key;
    $(code_blocks nginx)
}
NGINX
on web1 systemctl start nginx

pause=(/api/pauses/quick --request PUT --header 'Origin: https://jobs.example.com')
prints 401 request /
prints 401 request "${pause[@]}" --user alice:wrong
prints 200 request / --user alice:secret
prints 200 request "${pause[@]}" --user alice:secret --header 'Coordinator-User: bob'
mentions 'quick +paused.*alice' coordinator web1 status

on web1 systemctl stop nginx
on web1 sh -c 'rm /etc/nginx/coordinator* /etc/nginx/conf.d/coordinator.conf'
