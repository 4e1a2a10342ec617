package io.github.indexercoordinator.config;

import io.github.indexercoordinator.config.RedisSettings.Topology;
import io.github.indexercoordinator.config.yaml.JavaValues;
import io.github.indexercoordinator.config.yaml.Place;
import io.github.indexercoordinator.config.yaml.RawValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.Node;

/**
 * The settings that an application gives in Java code. They override the files, and environment variables override
 * them. They are validated like a file's values, but their text is literal: it is not parsed as YAML, and references to
 * variables are not replaced. Immutable.
 */
public final class CodeSettings {
    /**
     * The {@link Configuration#file} of a configuration that has no file. Its relative paths are resolved against the
     * working directory.
     */
    public static final Path NO_FILE = Path.of("EmbeddedNode.builder()");

    public static final CodeSettings NONE = new CodeSettings(List.of(), List.of());

    /**
     * The location that messages show for settings given in code. These settings count as environment variables: they
     * have no line number and take precedence over a file.
     */
    private static final Place PLACE = Place.variable(NO_FILE.toString());

    /**
     * Splits a job's key into section, job name and setting. A job name may contain dots, but a setting's name does
     * not.
     */
    private static final Pattern JOB_KEY = Pattern.compile("(?is)(jobs|indexers)\\.(.*)\\.([^.]*)");

    private final List<Node> assignments;
    private final List<String> handlers;

    private CodeSettings(List<Node> assignments, List<String> handlers) {
        this.assignments = assignments;
        this.handlers = handlers;
    }

    /**
     * Returns a copy with this value, which replaces any earlier value of the key.
     *
     * @throws IllegalArgumentException if no setting takes a value of this Java type
     */
    public CodeSettings with(String key, Object value) {
        Matcher job = JOB_KEY.matcher(key);
        List<String> names =
                job.matches() ? List.of(job.group(1), job.group(2), job.group(3)) : List.of(key.split("\\.", -1));
        return new CodeSettings(append(assignments, JavaValues.at(names, value)), handlers);
    }

    /** Returns a copy that declares a job for a Java handler. The job inherits no command. */
    public CodeSettings withHandler(String job) {
        Node declaration = JavaValues.at(List.of(Schema.JOBS, job), Map.of());
        return new CodeSettings(append(assignments, declaration), append(handlers, job));
    }

    private static <T> List<T> append(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    /** Returns a copy of the loader that applies these settings. */
    public ConfigurationLoader appliedBy(ConfigurationLoader loader) {
        return new ConfigurationLoader(loader, this);
    }

    /** Whether {@code http.host} or {@code http.port} is set in code, in a file or by an environment variable. */
    public static boolean asksForHttp(Configuration configuration) {
        return Stream.of(Schema.HTTP_HOST, Schema.HTTP_PORT).anyMatch(configuration.settings()::isGiven);
    }

    Document read(Faults faults) {
        Document own = Document.empty(PLACE);
        YamlSource source = new YamlSource(own, new Substitution(Map.of()), faults, Purpose.NODE);
        assignments.forEach(source::readFromCode);
        return own;
    }

    /**
     * Overrides the files' values with {@code own}, the result of {@link #read}. A handler's job gets an empty command
     * unless it sets a command itself.
     */
    void overlay(Document own, Document files) {
        own.indexers().forEach(files.indexers()::putIfAbsent);
        files.values().putAll(own.values());
        files.inherited().removeAll(own.values().keySet());
        for (String job : handlers) {
            String command = Schema.COMMAND.of(job);
            if (files.inherited().remove(command) || !files.values().containsKey(command)) {
                files.values().put(command, new RawValue.Items(PLACE, List.of()));
            }
        }
    }

    /**
     * Rejects a job that is declared only in code and has nothing to run. Otherwise a misspelled name in a key would
     * define a job with the built-in Magento command.
     */
    static void checkJobs(Document document, Values values) {
        document.indexers().forEach((job, place) -> {
            if (place.equals(PLACE)
                    && !values.has(values.origin(job, Schema.COMMAND))
                    && !values.has(Schema.MAGENTO_ROOT.path())) {
                values.fault(
                        Schema.INDEXERS + "." + job,
                        "has settings but nothing to run; correct the name, add it with job(), or set its command");
            }
        });
    }

    /** Makes a node without a file use Redis only if it is given an address. It needs some lock store. */
    static void useOnlyGivenStores(Document document, Values values) {
        if (values.has(Schema.REDIS_URIS.path())) {
            return;
        }
        if (values.has(Schema.REDIS_TOPOLOGY.path())) {
            if (values.get(Schema.REDIS_TOPOLOGY, Topology.NONE) != Topology.NONE) {
                values.fault(Schema.REDIS_TOPOLOGY.path(), "needs an address; call redis(uri), or set redis.uris");
            }
            return;
        }
        document.values().put(Schema.REDIS_TOPOLOGY.path(), new RawValue.Scalar(PLACE, "none"));
        if (values.get(Schema.MYSQL_URI).isEmpty() && values.areValid(Schema.MYSQL_URI.path())) {
            values.fault(
                    "",
                    "no lock store; call redis(uri), mysql(uri) or file(path), or set redis.topology to none for a single node");
        }
    }
}
