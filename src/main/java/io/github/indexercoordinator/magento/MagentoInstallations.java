package io.github.indexercoordinator.magento;

import io.github.indexercoordinator.config.Installation;
import io.github.indexercoordinator.config.InstallationException;
import io.github.indexercoordinator.config.Installations;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.Warning;
import io.github.indexercoordinator.config.host.FileAccess;
import io.github.indexercoordinator.config.host.FileContent;
import io.github.indexercoordinator.config.host.StateFolder;
import io.github.indexercoordinator.config.host.ThisUser;
import io.github.indexercoordinator.magento.install.BoundedProcess;
import io.github.indexercoordinator.magento.install.DeclaredIndexers;
import io.github.indexercoordinator.magento.install.EnvPhp;
import io.github.indexercoordinator.magento.install.IndexerGraph;
import io.github.indexercoordinator.magento.install.IndexerSearch;
import io.github.indexercoordinator.magento.install.LockConfiguration;
import io.github.indexercoordinator.magento.install.PhpArray;
import io.github.indexercoordinator.magento.install.PhpFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Reads the Magento installations on this host. */
public final class MagentoInstallations implements Installations {
    /**
     * The time limit for reading an installation. It exceeds the sum of the limits of the PHP processes that a read
     * starts.
     */
    private static final Duration READ_LIMIT = Duration.ofMinutes(2);

    private static final String ENV_PHP = "app/etc/env.php";
    private static final String ACCESS_ADVICE =
            "give this user the same access to Magento's files as a deployment user";

    private final Map<String, String> environment;
    private final String php;
    private final Path stateFolder;
    private final boolean asRoot;
    private final boolean insists;
    private final Set<String> mentioned;

    /**
     * Creates a reader.
     *
     * @param environment the process's variables; Magento's own among them override its files
     * @param php the program that evaluates {@code env.php}; it may be missing
     * @param stateFolder where Magento's list of indexers is cached
     * @param asRoot whether this process runs as root, in which case it executes none of the installation's code
     */
    public MagentoInstallations(Map<String, String> environment, String php, Path stateFolder, boolean asRoot) {
        this(environment, php, stateFolder, asRoot, false, Set.of());
    }

    private MagentoInstallations(
            Map<String, String> environment,
            String php,
            Path stateFolder,
            boolean asRoot,
            boolean insists,
            Set<String> mentioned) {
        this.environment = Map.copyOf(environment);
        this.php = php;
        this.stateFolder = stateFolder;
        this.asRoot = asRoot;
        this.insists = insists;
        this.mentioned = mentioned;
    }

    /**
     * {@return a reader that fails if Magento itself cannot list its indexers, instead of inferring them from its
     * files} A process that runs as root never asks Magento, so it still uses the cached list or the files.
     */
    public MagentoInstallations insisting() {
        return new MagentoInstallations(environment, php, stateFolder, asRoot, true, mentioned);
    }

    /**
     * {@return a reader that bypasses its cache if a command line names a declared indexer that the cache lacks}
     *
     * @param arguments the words of the command line
     */
    public MagentoInstallations forArguments(List<String> arguments) {
        return new MagentoInstallations(environment, php, stateFolder, asRoot, insists, Set.copyOf(arguments));
    }

    /** {@return a reader with this process's environment and user} */
    public static MagentoInstallations ofProcess() {
        Map<String, String> environment = System.getenv();
        Path home = Path.of(System.getProperty("user.home"));
        return new MagentoInstallations(
                environment, "php", StateFolder.defaultPath(environment, home), ThisUser.isRoot());
    }

    @Override
    public Installation read(Path root, boolean discover) throws InstallationException {
        Path file = root.resolve(ENV_PHP);
        return withinLimit(root, () -> read(root, file, hasDatabase -> discover));
    }

    @Override
    public Installation readDiscoveringIfDatabase(Path root) throws InstallationException {
        Path file = root.resolve(ENV_PHP);
        return withinLimit(root, () -> read(root, file, hasDatabase -> hasDatabase));
    }

    @Override
    public Installation.DatabaseReading readDatabase(Path root) throws InstallationException {
        Path file = root.resolve(ENV_PHP);
        return withinLimit(root, () -> {
            PhpFiles files = phpFiles();
            try {
                PhpArray written = files.readLiterals(file);
                PhpArray evaluated = checked(file, files.evaluateStrictly(file));
                return envPhp(evaluated, new ArrayList<>())
                        .reading(written, LockConfiguration.read(root, evaluated, files, variables()));
            } catch (IOException e) {
                throw new InstallationException(String.valueOf(e.getMessage()));
            }
        });
    }

    private PhpFiles phpFiles() {
        return new PhpFiles(php, new BoundedProcess(environment, Limits.PHP_TIME), asRoot);
    }

    private EnvPhp envPhp(PhpArray settings, List<Warning> warnings) {
        return new EnvPhp(settings, variables(), warnings);
    }

    private Map<String, String> variables() {
        return asRoot ? magentoVariablesOf(environment) : environment;
    }

    private static <T> T withinLimit(Path root, FileAccess.Work<T, InstallationException> work)
            throws InstallationException {
        Path file = root.resolve(ENV_PHP);
        try {
            // This short probe detects most hung mounts without waiting for the much longer READ_LIMIT.
            var unused = FileAccess.to(file).call(() -> Files.isReadable(file));
            return FileAccess.to("Magento in " + root).within(READ_LIMIT).call(work);
        } catch (FileAccess.NoResponseException hung) {
            throw new InstallationException(String.valueOf(hung.getMessage()));
        }
    }

    /** @param discovers decides from whether the installation names a database */
    private Installation read(Path root, Path file, Predicate<Boolean> discovers) throws InstallationException {
        PhpFiles files = phpFiles();
        List<Warning> warnings = new ArrayList<>();
        PhpArray evaluated = settings(file, files);
        EnvPhp settings = envPhp(evaluated, warnings);
        Optional<Installation.Database> database = settings.database();
        if (database.isEmpty() && isComputed(file, files)) {
            warnings.add(Warning.of(Warning.Kind.COMPUTED_DATABASE, Installation.COMPUTED_DATABASE));
        }
        Indexers indexers = indexers(root, discovers.test(database.isPresent()), files, warnings);
        return new Installation(
                file,
                database,
                settings.tablePrefix(),
                settings.redis(),
                program(root),
                indexers.groups,
                indexers.reindexes,
                indexers.views,
                LockConfiguration.read(root, evaluated, files, variables()),
                settings.secrets(),
                // Evaluated last: reading the values above may add warnings, some of them twice.
                warnings.stream().distinct().toList());
    }

    /** Whether the database settings can differ between users, because they come from variables or other files. */
    private static boolean isComputed(Path file, PhpFiles files) {
        try {
            return EnvPhp.computesDatabase(files.readLiterals(file));
        } catch (IOException unreadable) {
            return true;
        }
    }

    /**
     * Returns only the {@code MAGENTO_} variables. A user who can write {@code env.php} could otherwise have any of
     * root's variables sent to a database server of their choice.
     */
    private static Map<String, String> magentoVariablesOf(Map<String, String> environment) {
        Map<String, String> magentos = new HashMap<>(environment);
        magentos.keySet().removeIf(name -> !name.startsWith("MAGENTO_"));
        return magentos;
    }

    private PhpArray settings(Path file, PhpFiles files) throws InstallationException {
        if (!Files.isRegularFile(file) && !FileContent.isDenied(file)) {
            throw new InstallationException(file + " does not exist; specify the directory that contains bin/magento");
        }
        if (!Files.isReadable(file)) {
            throw new InstallationException(file + " cannot be read by this user; " + ACCESS_ADVICE);
        }
        try {
            return checked(file, files.evaluateLeniently(file));
        } catch (IOException e) {
            throw new InstallationException(String.valueOf(e.getMessage()));
        }
    }

    private static PhpArray checked(Path file, PhpArray settings) throws InstallationException {
        if (!settings.isComplete()) {
            throw new InstallationException(
                    file + " does not return a readable array. If it is complete and needs PHP to evaluate it,"
                            + " put php on the PATH and run as the owner of Magento's files");
        }
        return settings;
    }

    private record Indexers(
            Map<String, Optional<String>> groups, Map<String, List<String>> reindexes, Map<String, String> views) {}

    private Indexers indexers(Path root, boolean discover, PhpFiles files, List<Warning> warnings)
            throws InstallationException {
        try {
            IndexerGraph declared = DeclaredIndexers.of(root, files, warnings);
            return new Indexers(
                    discover ? discoverIndexers(root, declared, warnings) : Map.of(),
                    reindexes(declared),
                    declared.views());
        } catch (IOException e) {
            String fault = e instanceof AccessDeniedException denied
                    ? denied.getFile() + " cannot be read by this user"
                    : e.getMessage();
            if (discover) {
                throw new InstallationException(
                        fault
                                + ", so indexers cannot be discovered; fix this, or set magento.discover: false and list them under jobs");
            }
            warnings.add(Warning.of("magento.root: " + fault + ", so indexer dependencies and views are unknown"));
            return new Indexers(Map.of(), Map.of(), Map.of());
        }
    }

    private Map<String, Optional<String>> discoverIndexers(Path root, IndexerGraph graph, List<Warning> warnings)
            throws IOException {
        BoundedProcess process = new BoundedProcess(environment, Limits.MAGENTO_TIME);
        return new IndexerSearch(process, stateFolder, asRoot, insists, mentioned, warnings)
                .find(root, program(root), graph);
    }

    private static Map<String, List<String>> reindexes(IndexerGraph graph) {
        Map<String, List<String>> reindexes = new LinkedHashMap<>();
        graph.ids().forEach(id -> reindexes.put(id, graph.reindexes(id)));
        return reindexes;
    }

    /**
     * The command that starts {@code bin/magento}. Uses {@code php} if the file is not executable, as can happen after
     * a checkout.
     */
    static List<String> program(Path root) {
        return Files.isExecutable(root.resolve("bin/magento")) ? List.of("bin/magento") : List.of("php", "bin/magento");
    }
}
