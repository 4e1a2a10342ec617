package io.github.indexercoordinator.magento.opcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PhpOptionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"php", "bin/php8.3 -d memory_limit=4G", "ea-php83 -c cli.ini -q", "php8.2-cli"})
    void plainPhpAcceptsTheOpcacheOptions(String command) {
        assertThat(PhpOptions.obstacle(List.of(command.split(" ")), "/missing")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker exec shop php", "nice php", "bin/php-wrapper", "php.sh", "php wrapper.php"})
    void wrapperCommandGetsNoOpcacheOptions(String command) {
        assertThat(PhpOptions.obstacle(List.of(command.split(" ")), "/missing"))
                .contains("starts PHP through a wrapper");
    }

    @ParameterizedTest
    @ValueSource(strings = {"php -dopcache.enable_cli=0", "php -d opcache.file_cache=/var/cache/php"})
    void commandWithItsOwnOpcacheOptionsStaysUnchanged(String command) {
        assertThat(PhpOptions.obstacle(List.of(command.split(" ")), "/missing"))
                .contains("has its own opcache options");
    }

    @Test
    void scriptNamedPhpIsAWrapper(@TempDir Path shop) throws Exception {
        Files.writeString(shop.resolve("php"), "#!/bin/sh\n");

        assertThat(PhpOptions.obstacle(List.of("./php"), shop.toString())).contains("starts PHP through a wrapper");
    }
}
