package io.github.indexercoordinator.magento.install;

import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.config.host.UntrustedFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the directories of a shop's modules. It searches two levels below {@code app/code} and {@code vendor}, and the
 * directories that Composer registers.
 */
public record ModuleFolders(Path root) {
    private static final Pattern REGISTERED =
            Pattern.compile("(\\$vendorDir|\\$baseDir) \\. '([^']*/)registration\\.php'");
    private static final List<String> BELOW = List.of("", "src");

    /** Returns the module directories that contain this file, such as {@code etc/indexer.xml}, sorted by path. */
    public List<Path> with(String file) throws IOException {
        return with(file, denied -> {});
    }

    /**
     * Like {@link #with(String)}, and reports the modules that this user cannot enter. Other packages in {@code vendor}
     * are not reported, provided that Composer lists the modules.
     */
    List<Path> with(String file, Consumer<Path> denied) throws IOException {
        List<Path> registered = registered();
        Set<Path> modules = new LinkedHashSet<>(registered);
        modules.addAll(twoBelow(root.resolve("app/code")));
        Set<Path> folders = new LinkedHashSet<>(modules);
        folders.addAll(twoBelow(root.resolve("vendor")));
        (registered.isEmpty() ? folders : modules)
                .stream()
                        .filter(folder -> FileContent.isDenied(folder.resolve(file)))
                        .forEach(denied);
        return folders.stream()
                .flatMap(folder -> BELOW.stream().map(folder::resolve))
                .map(Path::normalize)
                .filter(folder -> Files.isRegularFile(folder.resolve(file)))
                .distinct()
                .sorted()
                .toList();
    }

    private List<Path> registered() throws IOException {
        Path list = root.resolve("vendor/composer/autoload_files.php");
        List<Path> folders = new ArrayList<>();
        if (Files.isRegularFile(list) || FileContent.isDenied(list)) {
            Matcher file = REGISTERED.matcher(UntrustedFile.read(list));
            while (file.find()) {
                Path base = file.group(1).equals("$vendorDir") ? root.resolve("vendor") : root;
                folders.add(base.resolve(file.group(2).substring(1)));
            }
        }
        return folders;
    }

    private static List<Path> twoBelow(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path vendor : below(folder)) {
            found.addAll(below(vendor));
        }
        return found;
    }

    private static List<Path> below(Path folder) throws IOException {
        if (!Files.isDirectory(folder) && !FileContent.isDenied(folder)) {
            return List.of();
        }
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(folder, entry -> Files.isDirectory(entry) || FileContent.isDenied(entry))) {
            entries.forEach(found::add);
        }
        return found;
    }
}
