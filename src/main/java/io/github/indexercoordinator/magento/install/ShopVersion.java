package io.github.indexercoordinator.magento.install;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The edition and version of a shop, from Composer's files. */
public record ShopVersion(String edition, String version) {
    /** The tested releases of Magento Open Source. Their patch levels count as tested too. */
    public static final List<String> TESTED = List.of("2.4.6", "2.4.7", "2.4.8");

    private static final String OPEN_SOURCE = "Magento Open Source";

    /**
     * Each edition's Composer package and name. The first match counts, because Adobe Commerce also installs the open
     * source edition.
     */
    private static final List<Map.Entry<String, String>> EDITIONS = List.of(
            Map.entry("magento/product-enterprise-edition", "Adobe Commerce"),
            Map.entry("mage-os/product-community-edition", "Mage-OS"),
            Map.entry("magento/product-community-edition", OPEN_SOURCE));

    /** Empty if {@code composer.lock} is unreadable or names no edition. Blocks. */
    public static Optional<ShopVersion> of(Path root) {
        try {
            JsonArray packages = new JsonObject(Files.readString(root.resolve("composer.lock")))
                    .getJsonArray("packages", JsonArray.of());
            return EDITIONS.stream()
                    .flatMap(edition -> packages.stream()
                            .filter(JsonObject.class::isInstance)
                            .map(JsonObject.class::cast)
                            .filter(installed -> edition.getKey().equals(installed.getString("name")))
                            .map(installed -> new ShopVersion(edition.getValue(), installed.getString("version", ""))))
                    .findFirst();
        } catch (IOException | DecodeException | ClassCastException unreadable) {
            return Optional.empty();
        }
    }

    public boolean isTested() {
        return edition.equals(OPEN_SOURCE) && TESTED.contains(version.replaceFirst("-p\\d+$", ""));
    }
}
