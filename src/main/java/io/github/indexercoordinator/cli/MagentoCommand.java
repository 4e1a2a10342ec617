package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.cli.client.CommandFailure;
import io.github.indexercoordinator.cli.client.ExitCode;
import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Configuration.DoorSettings;
import io.github.indexercoordinator.config.ConfigurationException;
import io.github.indexercoordinator.config.host.CallerLocale;
import io.github.indexercoordinator.config.host.JarText;
import io.github.indexercoordinator.config.host.ThisUser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code magento}: installs or removes the module that puts Magento's own locks under the coordinator. */
@Command(
        name = "magento",
        description = {
            "Installs or removes the module that shares Magento's locks across servers.",
            "It covers the locks of indexers, views, cron jobs and queue consumers."
        })
final class MagentoCommand extends Subcommand {
    static final String MODULE = "IndexerCoordinator_Locks";
    static final Path MODULE_DIRECTORY = Path.of("app", "code", "IndexerCoordinator", "Locks");
    /** The module's files, relative to its directory. */
    static final List<String> FILES = List.of(
            "Connection.php",
            "Door.php",
            "Locks.php",
            "Settings.php",
            "StatusCommand.php",
            "composer.json",
            "etc/di.xml",
            "etc/module.xml",
            "registration.php");

    private static final String USUAL_SOCKET = "/run/indexer-coordinator/door";

    MagentoCommand(CoordinatorCommand root) {
        super(root);
    }

    @Command(
            name = "install",
            description = {
                "Installs the module " + MODULE + ". Run this as the owner of Magento's files.",
                "Copies the module into app/code and runs bin/magento module:enable."
            })
    int install(@Parameters(paramLabel = "DIRECTORY", description = "Magento's root directory.") Path directory)
            throws Exception {
        check(directory, "install");
        Path moduleDirectory = directory.resolve(MODULE_DIRECTORY);
        for (String file : FILES) {
            Path target = moduleDirectory.resolve(file);
            Files.createDirectories(target.getParent());
            try (InputStream text = JarText.open("/magento-locks/" + file)) {
                Files.copy(text, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        say("copied the module to " + moduleDirectory);
        magento(directory, "module:enable");
        say("enabled the module; list its locks with: bin/magento indexer-lock:status");
        say("in production mode, run: bin/magento setup:di:compile");
        printSocketSteps(directory);
        return ExitCode.DONE.value();
    }

    /**
     * Prints the remaining setup steps. It must also work on a build server, which has neither a configuration nor an
     * env.php.
     */
    private void printSocketSteps(Path directory) throws Exception {
        Configuration configuration;
        try {
            configuration = root.configuration();
        } catch (ConfigurationException unavailable) {
            say("next: set door.socket to " + USUAL_SOCKET + " on each server (not checked: " + unavailable.getMessage()
                    + ")");
            return;
        }
        Path env = directory.resolve("app/etc/env.php");
        String socket = configuration.door().map(DoorSettings::socket).orElse("");
        if (socket.isEmpty()) {
            say("next: set door.socket to " + USUAL_SOCKET + " and restart the node");
        } else if (!socket.equals(USUAL_SOCKET)
                && !(Files.isReadable(env) && Files.readString(env).contains(socket))) {
            say("next: add to app/etc/env.php: 'indexer_coordinator' => ['socket' => '" + socket + "'],");
        }
    }

    @Command(name = "uninstall", description = "Disables the module and deletes its files.")
    int uninstall(@Parameters(paramLabel = "DIRECTORY", description = "Magento's root directory.") Path directory)
            throws Exception {
        check(directory, "uninstall");
        magento(directory, "module:disable");
        Path moduleDirectory = directory.resolve(MODULE_DIRECTORY);
        // A module that Composer installed keeps its entry in config.php. Its files remain, and setup:upgrade would
        // enable it again if it had no entry.
        boolean copied = Files.isDirectory(moduleDirectory);
        for (String file : FILES) {
            Files.deleteIfExists(moduleDirectory.resolve(file));
        }
        for (Path folder : List.of(
                moduleDirectory.resolve("etc"), moduleDirectory, directory.resolve(MODULE_DIRECTORY.getParent()))) {
            String[] others = folder.toFile().list();
            if (others != null && others.length == 0) {
                Files.delete(folder);
            }
        }
        if (copied) {
            removeFromModuleList(directory.resolve("app/etc/config.php"));
            say("deleted " + moduleDirectory + "; Magento now uses only its own lock provider");
        } else {
            say("disabled the module; Magento now uses only its own lock provider");
            say("if Composer installed the module, remove its files with Composer");
        }
        say("in production mode, run: bin/magento setup:di:compile");
        return ExitCode.DONE.value();
    }

    /** Removes the module's entry from {@code config.php}. Magento's module:disable only sets the entry to 0. */
    private static void removeFromModuleList(Path list) throws IOException {
        if (Files.isRegularFile(list)) {
            // ISO 8859-1 preserves every byte.
            String text = Files.readString(list, StandardCharsets.ISO_8859_1);
            Path target = list.toRealPath();
            Path draft = target.resolveSibling(target.getFileName() + ".indexer-coordinator");
            Files.copy(target, draft, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
            Files.writeString(
                    draft, text.replaceAll("\\s*'" + MODULE + "'\\s*=>\\s*0,?", ""), StandardCharsets.ISO_8859_1);
            Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /**
     * Checks that the directory is a Magento installation that this user owns. Files created by a different user,
     * especially root, would break the shop later.
     */
    private static void check(Path directory, String subcommand) throws CommandFailure, IOException {
        Path magento = directory.resolve("bin/magento");
        if (!Files.isRegularFile(magento)) {
            throw new CommandFailure(ExitCode.USAGE, magento + " does not exist; specify Magento's root directory");
        }
        if (!ThisUser.owns(magento)) {
            String owner = Files.getOwner(magento).getName();
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "Magento's files belong to " + owner + ", so nothing was changed. Run: sudo -u " + owner
                            + " indexer-coordinator magento " + subcommand + " " + directory);
        }
    }

    private void magento(Path directory, String subcommand) throws Exception {
        String program = directory.resolve("bin/magento").toAbsolutePath().toString();
        ProcessBuilder builder = new ProcessBuilder(program, subcommand, MODULE)
                .directory(directory.toFile())
                .inheritIO();
        CallerLocale.restore(builder.environment());
        int code = builder.start().waitFor();
        if (code != 0) {
            throw new CommandFailure(
                    ExitCode.RUN_FAILED, "bin/magento " + subcommand + " " + MODULE + " failed with exit code " + code);
        }
    }
}
