package io.github.indexercoordinator.monitor.fleet.members;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.monitor.fleet.JsonFields;
import io.github.indexercoordinator.store.records.SharedRecord;
import io.github.indexercoordinator.store.records.SharedRecords;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Publishes a node's {@link SettingDigests}, and fetches those of nodes with a different configuration. Confined to one
 * context.
 */
public final class SettingsExchange {
    public static final String KIND = "settings";
    private static final int PART_LENGTH = 14_000;
    private static final int MAX_PARTS = 200;

    private final SharedRecords records;
    private final Map<String, SettingDigests> byHash = new HashMap<>();

    public SettingsExchange(SharedRecords records) {
        this.records = records;
        records.validate(
                KIND, part -> part.getValue("hash") instanceof String && part.getValue("text") instanceof String);
    }

    /**
     * Stores the digests in as many records as needed. The records are named after the node, so a new configuration
     * overwrites them instead of adding more.
     */
    public Future<?> publish(Configuration configuration) {
        String text = SettingDigests.of(configuration).encode();
        Future<?> written = Future.succeededFuture();
        for (int part = 0; part * PART_LENGTH < text.length(); part++) {
            int end = Math.min(text.length(), (part + 1) * PART_LENGTH);
            String name = configuration.node() + ":" + part;
            JsonObject value = new JsonObject()
                    .put("hash", configuration.hash())
                    .put("text", text.substring(part * PART_LENGTH, end))
                    .put("more", end < text.length());
            written = written.compose(previous -> records.put(KIND, name, value, Membership.REMEMBERED));
        }
        return written;
    }

    /** Adds the available digests to the membership if the nodes' configurations differ. Never fails. */
    public Future<Membership> addTo(Membership nodes, Configuration own) {
        Set<String> hashes = new HashSet<>(Set.of(own.hash()));
        nodes.live().forEach(node -> hashes.add(node.configuration()));
        // Keeps the digests of nodes whose heartbeat is late after a store outage. A draining node needs them to keep
        // leaving work to such a node (see Succession).
        nodes.uncertain().stream()
                .map(Member::configuration)
                .filter(byHash::containsKey)
                .forEach(hashes::add);
        if (hashes.size() == 1) {
            byHash.clear();
            return Future.succeededFuture(nodes);
        }
        byHash.keySet().retainAll(hashes);
        byHash.computeIfAbsent(own.hash(), hash -> SettingDigests.of(own));
        Future<?> fetched = Future.succeededFuture();
        for (Member node : nodes.live()) {
            fetched = fetched.transform(previous -> byHash.containsKey(node.configuration())
                    ? Future.succeededFuture()
                    : fetch(node, 0, new StringBuilder()));
        }
        return fetched.transform(done -> Future.succeededFuture(nodes.withSettings(byHash)));
    }

    private Future<Void> fetch(Member node, int part, StringBuilder text) {
        return records.read(KIND, node.name() + ":" + part).compose(record -> {
            JsonFields fields = new JsonFields(record.map(SharedRecord::value).orElseGet(JsonObject::new));
            if (!fields.text("hash").equals(node.configuration())) {
                return Future.succeededFuture();
            }
            text.append(fields.text("text"));
            if (fields.flag("more") && part < MAX_PARTS) {
                return fetch(node, part + 1, text);
            }
            SettingDigests.decode(text.toString()).ifPresent(digests -> byHash.put(node.configuration(), digests));
            return Future.succeededFuture();
        });
    }
}
