# shellcheck shell=bash
# systemctl reports whether the node has started.

configure
unit web1 start
prints 1 redis-cli publish "indexer:trigger" quick
pid=$(node_pid web1)
unit web1 reload
eventually mentions 'configuration reloaded' journal web1
prints "$pid" node_pid web1
mentions "warning +nodes +this server's node, web2, is not running" coordinator web2 doctor

# A reload during the start does not kill the node.
unit web2 start --no-block
eventually prints '[1-9]\d*' node_pid web2
pid=$(node_pid web2)
unit web2 reload
prints active unit web2 is-active
prints "$pid" node_pid web2

# An invalid file fails both a reload and a start, and the journal has the reason as an error.
configure '  typo: { shedule: "@daily" }'
mentions failed exits 1 unit web1 reload
eventually mentions 'level=error msg="reload failed.*shedule' journal web1 --priority=err
prints active unit web1 is-active
mentions failed exits 1 unit web2 restart
mentions shedule journal web2 --priority=err
unit web2 stop

# Stores that are down do not prevent the start.
configure 'mysql: { uri: "mysql://coordinator@db.example.com:3307/shop" }'
on web2 sed -i s/6379/6380/ "$CONFIGURATION"
unit web2 start
eventually prints '(ts=\S+ level=warn .*\n?)+' journal web2 --priority=warning..warning
prints '(ts=\S+ level=info .*\n?)+' journal web2 --priority=info..info --grep=level=
