package io.github.indexercoordinator.magento;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MagentoCrontabTest {
    private static final String COMMAND = "/Console/Command/CronCommand.php";
    private static final String CORE = "<?php namespace Magento\\Cron\\Console\\Command; ";

    @TempDir
    Path root;

    @BeforeEach
    void installMagento() throws IOException {
        write("bin/magento", "#!/usr/bin/env php");
        Files.setPosixFilePermissions(root.resolve("bin/magento"), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"vendor/magento/module-cron", "vendor/mage-os/module-cron", "app/code/Magento/Cron"})
    void magentoWithExcludeGroupNeedsOneCrontabLine(String module) throws IOException {
        write(module + COMMAND, CORE + "const OPTION = 'exclude-group';");

        assertThat(new MagentoCrontab(root).lines()).containsExactly(line("--exclude-group=index"));
    }

    @Test
    void olderMagentoNeedsACrontabLineForEachGroupExceptIndex() throws IOException {
        write("vendor/magento/module-cron" + COMMAND, CORE);
        write("app/code/Acme/Erp" + COMMAND, "<?php namespace Acme; const OPTION = 'exclude-group';");
        write("app/code/Acme/Erp/etc/crontab.xml", "<config><group id='index'/><group id='erp 5%'/></config>");

        assertThat(new MagentoCrontab(root).lines())
                .containsExactly(line("--group=default"), line("--group=consumers"), line("--group='erp 5\\%'"));
    }

    @Test
    void unknownMagentoVersionGetsOneCrontabLinePerStandardGroup() throws IOException {
        assertThat(new MagentoCrontab(root).lines())
                .containsExactly(line("--group=default"), line("--group=consumers"));
    }

    @Test
    void unreadableModuleYieldsAnErrorInsteadOfAPartialCrontab() throws IOException {
        write("app/code/Acme/Erp/etc/crontab.xml", "<config>");

        assertThatThrownBy(new MagentoCrontab(root)::lines).hasMessageContaining("Acme/Erp/etc/crontab.xml");
    }

    @Test
    void nonExecutableBinMagentoIsStartedWithPhp() throws IOException {
        Files.setPosixFilePermissions(root.resolve("bin/magento"), PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(new MagentoCrontab(root).lines())
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).contains(" && php bin/magento cron:run "));
    }

    private String line(String option) {
        return "* * * * * cd " + root + " && bin/magento cron:run " + option;
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).resolveSibling(""));
        Files.writeString(root.resolve(name), text);
    }
}
